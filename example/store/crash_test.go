package store

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/internal/test/testsize"
)

// The test in this file runs a bank in a child process, and kills it. The child ships its log to the test's standby
// on its standard output. It reports events on its standard error, where any other line is a failure.

var firstSeed = flag.Uint64("seed", 1, "the seed of the first round of TestKill")

const (
	bankLogEnv  = "STORE_TEST_BANK_LOG"
	bankSeedEnv = "STORE_TEST_BANK_SEED"
	tellers     = 200
	accounts    = 300
)

// These are the events of the child.
const (
	committed = iota // Two more numbers name the teller, and count its commits.
	timedOut
	rolledBack
	backedUp
	checkpointed
	eventKinds
)

func TestMain(m *testing.M) {
	if path := os.Getenv(bankLogEnv); path != "" {
		runBank(path)
	}
	m.Run()
}

func TestKill(t *testing.T) { killRounds(t, 2) }

func TestKillOften(t *testing.T) {
	testsize.Slow(t)
	killRounds(t, testsize.Pick(30, 300))
}

func killRounds(t *testing.T, rounds int) {
	f := newFixture(t)
	f.fill(accounts, "0")
	standby := NewStandby()
	var counts [tellers]int
	for round := range rounds {
		seed := *firstSeed + uint64(round)
		t.Log("seed", seed)
		f.must(f.Close())
		runAndKill(f, seed, standby, &counts)

		f.open()
		r := f.Read(t.Context())
		f.must(audit(r))
		for teller, acknowledged := range counts {
			found, err := number(r.Get(tellerKey(teller)))
			f.must(err)
			if found != acknowledged && found != acknowledged+1 { // One more commit may have been under way.
				t.Fatalf("teller %d has %d commits, but %d were acknowledged", teller, found, acknowledged)
			}
			counts[teller] = found
		}
		r.Close()
		if position := standby.applied.Load().position; position > f.Position() || len(f.files()) != 1 {
			t.Fatalf("the standby is at %d, the store at %d, and the files are %v", position, f.Position(), f.files())
		}
	}
}

// runAndKill kills the child some commits after it has had every kind of event. It updates counts.
func runAndKill(f *fixture, seed uint64, standby *Standby, counts *[tellers]int) {
	self, err := os.Executable()
	f.must(err)
	child := exec.CommandContext(f.t.Context(), self)
	child.Env = append(os.Environ(), bankLogEnv+"="+f.path, fmt.Sprint(bankSeedEnv, "=", seed))
	_, stdinErr := child.StdinPipe()
	stream, streamErr := child.StdoutPipe()
	events, eventsErr := child.StderrPipe()
	f.must(stdinErr, streamErr, eventsErr, child.Start())

	ctx, stop := context.WithCancel(f.t.Context())
	var helpers sync.WaitGroup
	var audited atomic.Bool
	position := f.Position() + 1
	helpers.Go(func() {
		defer stop()
		defer child.Process.Kill()
		if err := standby.Follow(stream); err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
			f.t.Error(err)
		}
	})
	helpers.Go(func() {
		defer child.Process.Kill()
		for ctx.Err() == nil {
			r, err := standby.Read(ctx, position)
			if err == nil {
				standby.Vacuum()
				err = audit(r)
				r.Close()
			}
			if err != nil && !errors.Is(err, context.Canceled) {
				f.t.Error("on the standby:", err)
				return
			}
			audited.Store(true)
			position = standby.applied.Load().position + 1
		}
	})

	seen := map[int]bool{}
	left := 1 + rand.New(rand.NewPCG(seed, 0)).IntN(2000)
	for lines := bufio.NewScanner(events); lines.Scan(); {
		var event, teller, count int
		if _, err := fmt.Sscanf(lines.Text(), "event %d %d %d", &event, &teller, &count); err != nil {
			f.t.Error("the child says:", lines.Text())
			continue
		}
		seen[event] = true
		if event != committed {
			continue
		}
		counts[teller] = count
		if len(seen) == eventKinds && audited.Load() {
			left--
		}
		if left == 0 {
			child.Process.Kill()
		}
	}
	helpers.Wait()
	if err := child.Wait(); left > 0 || f.t.Failed() {
		f.t.Fatalf("the child has failed, and ended with: %v", err)
	}
}

func tellerKey(teller int) string { return fmt.Sprint("teller ", teller) }

// number converts the results of a Get. A missing key counts as 0.
func number(value string, ok bool, err error) (int, error) {
	if !ok {
		return 0, err
	}
	return strconv.Atoi(value)
}

// audit checks that r sees every account, and that their sum is 0.
func audit(r *Reader) error {
	found, sum := 0, 0
	err := r.Scan(func(key, value string) error {
		if strings.HasPrefix(key, "teller") {
			return nil
		}
		balance, err := strconv.Atoi(value)
		found++
		sum += balance
		return err
	})
	if err == nil && (found != accounts || sum != 0) {
		return fmt.Errorf("%d accounts have the sum %d", found, sum)
	}
	return err
}

func report(event, teller, count int) { fmt.Fprintln(os.Stderr, "event", event, teller, count) }

// tolerate ends the child unless err is nil or one of the expected errors.
func tolerate(err error, expected ...error) {
	for _, e := range expected {
		if errors.Is(err, e) {
			return
		}
	}
	if err != nil {
		log.Fatal(err)
	}
}

// runBank is the child. It ends by itself only if the test has gone.
func runBank(path string) {
	seed, err := strconv.ParseUint(os.Getenv(bankSeedEnv), 10, 64)
	tolerate(err)
	s, err := Open(path)
	tolerate(err)
	ctx := context.Background()
	for teller := range tellers {
		go runTeller(s, teller, rand.New(rand.NewPCG(seed, uint64(teller))))
	}
	go func() { tolerate(s.Ship(ctx, os.Stdout)) }()
	repeat := func(pause time.Duration, job func()) {
		go func() {
			for range time.Tick(pause) {
				job()
			}
		}()
	}
	repeat(time.Millisecond, s.Vacuum)
	repeat(10*time.Millisecond, func() {
		err := s.Checkpoint()
		tolerate(err, ErrEnded)
		if err == nil {
			report(checkpointed, 0, 0)
		}
	})
	history := s.KeepHistory(ctx, 20*time.Millisecond, 5*time.Millisecond)
	repeat(time.Millisecond, func() {
		r, err := history.ReadAsOf(ctx, time.Now().Add(-10*time.Millisecond))
		if err == nil {
			err = audit(r)
			r.Close()
		}
		tolerate(err, core.ErrTooOld)
		if err == nil {
			report(backedUp, 0, 0)
		}
	})
	operator := rand.New(rand.NewPCG(seed, tellers))
	repeat(2*time.Millisecond, func() {
		if holders := s.Holders(); len(holders) > 0 {
			tolerate(holders[operator.IntN(len(holders))].End(), core.ErrNotActive, core.ErrTooOld)
		}
	})
	io.Copy(io.Discard, os.Stdin)
	os.Exit(1)
}

func runTeller(s *Store, teller int, random *rand.Rand) {
	count := -1
	patience := time.Millisecond // It grows with each timeout, so the teller also commits on a slow machine.
	for {
		ctx, cancel := context.WithTimeout(context.Background(), time.Duration(random.Int64N(int64(patience))))
		txn := s.BeginContext(ctx)
		rollback := make(chan error, 1)
		if random.IntN(10) == 0 {
			time.AfterFunc(time.Duration(random.Int64N(int64(time.Millisecond))), func() { rollback <- txn.Rollback() })
		} else {
			rollback <- core.ErrNotActive
		}
		found, err := number(txn.Get(tellerKey(teller)))
		if err == nil && count >= 0 && found != count {
			log.Fatalf("teller %d finds %d commits after %d", teller, found, count)
		}
		if err == nil {
			err = transfer(txn, random, tellerKey(teller))
		}
		stopped := <-rollback == nil
		cancel()
		switch {
		case err == nil && stopped:
			log.Fatal("both Commit and Rollback have succeeded")
		case err == nil:
			count = found + 1
			patience = max(patience/2, time.Millisecond)
			report(committed, teller, count)
		case stopped:
			report(rolledBack, 0, 0)
		case errors.Is(err, context.DeadlineExceeded):
			patience *= 2
			report(timedOut, 0, 0)
		}
		tolerate(err, ErrConflict, context.DeadlineExceeded, errRolledBack, ErrEnded)
	}
}

// transfer moves an amount between two accounts, and counts that in the row counter.
func transfer(txn *Txn, random *rand.Rand, counter string) error {
	amount := 1 + random.IntN(100)
	from, to := strconv.Itoa(random.IntN(accounts)), strconv.Itoa(random.IntN(accounts))
	add := func(key string, amount int) error {
		balance, err := number(txn.Get(key))
		if err != nil {
			return err
		}
		return txn.Put(key, strconv.Itoa(balance+amount))
	}
	if err := errors.Join(add(from, -amount), add(to, amount), add(counter, 1)); err != nil {
		return err
	}
	return txn.Commit()
}

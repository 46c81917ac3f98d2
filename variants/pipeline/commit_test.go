package pipeline

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

var errConflict, errBadRow = errors.New("a conflict"), errors.New("a bad row")

// panicOf returns the error with which f panics. Any other panic continues.
func panicOf(f func()) (err error) {
	defer func() {
		p := recover()
		if err, _ = p.(error); err == nil && p != nil {
			panic(p)
		}
	}()
	f()
	return nil
}

func accept(uint64) error { return nil }

// The first apply ends only after all later ones, so the applies must run in parallel with the steps and each other.
func TestStepsAreOrdered(t *testing.T) {
	const recovered, later = 100, 30
	e := With(Options{Recovered: recovered})
	var log []uint64
	var ended, returned sync.WaitGroup
	step := func(ts uint64) error {
		if log = append(log, ts); ts%3 == 0 {
			ended.Done()
			return errConflict
		}
		return nil
	}
	ended.Add(later)
	err := e.CommitOrdered(step, func(uint64) {
		for range later {
			returned.Go(func() {
				var own uint64
				applied := false
				err := e.CommitOrdered(
					func(ts uint64) error { own = ts; return step(ts) },
					func(ts uint64) { applied = ts == own; ended.Done() })
				if visible := e.StartRead(); applied != (err == nil) || applied == (own%3 == 0) || visible < own {
					t.Errorf("commit %d returns %v while %d is visible; applied: %v", own, err, visible, applied)
				}
			})
		}
		ended.Wait()
	})
	returned.Wait()
	if err != nil || !slices.IsSorted(log) || log[0] != recovered+1 || e.StartRead() != recovered+1+later {
		t.Errorf("the log is %v, and the first commit returns %v", log, err)
	}
}

func TestFailureStopsLaterCommits(t *testing.T) {
	const waiting = 5
	for _, c := range []struct {
		cause string
		fail  func()
		own   string // what the failed commit's caller recovers
	}{
		{"panicked: a bad row", func() { panic(errBadRow) }, "*errors.errorString a bad row"},
		{"panicked: 42", func() { panic(42) }, "int 42"},
		{"called runtime.Goexit", runtime.Goexit, "<nil> <nil>"},
	} {
		for _, inStep := range []bool{false, true} {
			e := With(Options{Recovered: 6})
			mustFail := func(call func()) {
				err := panicOf(call)
				if err == nil || !strings.Contains(err.Error(), "the commit at 7 "+c.cause) {
					t.Errorf("%s: a later commit panics with %v", c.cause, err)
				}
			}
			var all sync.WaitGroup
			fail := func(uint64) {
				for range waiting {
					all.Go(func() { mustFail(func() { commit(e) }) })
				}
				for e.sleepers.Load() < waiting {
					runtime.Gosched()
				}
				c.fail()
			}
			all.Add(1)
			go func() {
				defer all.Done()
				defer func() {
					if p := recover(); fmt.Sprintf("%T %v", p, p) != c.own {
						t.Errorf("%s: the commit's own panic is %v", c.cause, p)
					}
				}()
				if inStep {
					_ = e.CommitOrdered(func(ts uint64) error { fail(ts); return nil }, nil)
				} else {
					_ = e.CommitOrdered(accept, fail)
				}
				t.Errorf("%s: the failed commit returns", c.cause)
			}()
			all.Wait()
			mustFail(func() { e.Commit(nil) })
			mustFail(func() { _ = e.CommitOrdered(nil, nil) })
			if ts := e.StartRead(); ts != 6 || e.Discardable() != 6 {
				t.Errorf("%s: a reader has %d", c.cause, ts)
			}
		}
	}
}

func TestRecoveredTooHigh(t *testing.T) {
	defer func() {
		if text, _ := recover().(string); !strings.Contains(text, "Options.Recovered") {
			t.Errorf("With panics with %q", text)
		}
	}()
	With(Options{Recovered: 1 << 62})
}

func TestCommitsAllocateNothing(t *testing.T) {
	e := New()
	commits := func() {
		rows := 0
		apply := func(uint64) { rows++ }
		e.Commit(apply)
		_ = e.CommitOrdered(accept, apply)
		_ = e.CommitOrdered(func(uint64) error { return errConflict }, apply)
	}
	if n := testing.AllocsPerRun(10, commits); n != 0 {
		t.Errorf("three commits allocate %v times", n)
	}
}

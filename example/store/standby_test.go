package store

import (
	"bytes"
	"context"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
)

// A link connects a standby to its primary. It passes nothing on while the test holds its gate.
type link struct {
	pipe    *io.PipeWriter
	gate    chan struct{}
	sent    bytes.Buffer
	shipped <-chan error
}

func (l *link) Write(data []byte) (int, error) {
	l.gate <- struct{}{}
	defer func() { <-l.gate }()
	l.sent.Write(data)
	return l.pipe.Write(data)
}

// copies returns how many whole logs were sent.
func (l *link) copies() int { return strings.Count(l.sent.String(), magic) }

// connect must be called in a bubble. It returns once the standby has caught up.
func (f *fixture) connect(standby *Standby) *link {
	r, w := io.Pipe()
	l := &link{pipe: w, gate: make(chan struct{}, 1)}
	primary := f.Store
	l.shipped = start(func() error {
		defer w.Close()
		return primary.Ship(f.t.Context(), l)
	})
	followed := make(chan struct{})
	go func() {
		defer close(followed)
		if err := standby.Follow(r); err != nil {
			f.t.Error(err)
		}
		r.Close()
	}()
	f.t.Cleanup(func() { <-followed }) // The end of the test's context ends the stream.
	synctest.Wait()
	return l
}

// mirrors checks that the standby has want, once it has nothing more to do.
func (f *fixture) mirrors(standby *Standby, want state) {
	f.t.Helper()
	synctest.Wait()
	ended, cancel := context.WithCancel(f.t.Context())
	cancel()
	probe, err := standby.Read(ended, f.Position())
	if err != nil {
		f.t.Fatalf("the standby has not reached the position %d", f.Position())
	}
	probe.Close()
	r, err := standby.Read(f.t.Context(), f.Position())
	f.must(err)
	defer r.Close()
	f.reads(r, want)
}

func TestStandbyReaderKeepsItsSnapshot(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		f.fill(2, "100")
		standby := NewStandby()
		f.connect(standby)
		transfer, other := f.inOrder()
		f.must(other.Put("other", ""), other.Commit()) // The log has the higher xid first.
		r, err := standby.Read(t.Context(), f.Position())
		f.must(err, transfer.Put("0", "70"), transfer.Put("1", "130"), transfer.Commit())
		synctest.Wait()
		standby.Vacuum()
		f.reads(r, state{"0": "100", "1": "100", "other": ""})
		f.mirrors(standby, state{"0": "70", "1": "130", "other": ""})

		f.must(standby.Holders()[0].End())
		standby.Vacuum()
		if row := standby.versions()["0"]; len(row) != 1 {
			t.Errorf("the vacuum left the versions %v", row)
		}
	})
}

func TestStandbyGetsOnlyDurableCommits(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		standby := NewStandby()
		l := f.connect(standby)
		l.gate <- struct{}{}
		f.put("first", "value")
		synctest.Wait()
		f.put("second", "value") // Ship turns to this commit while the file already has the third.
		reached, resume := f.stallNextSync()
		commit := start(f.writer("third", "value").Commit)
		<-reached
		<-l.gate
		f.mirrors(standby, state{"first": "value", "second": "value"})
		resume()
		f.must(<-commit)
		f.mirrors(standby, state{"first": "value", "second": "value", "third": "value"})
	})
}

// A commit can rewrite the file's header after Ship has opened the file, and before it reads. No call of Ship can be
// stalled there, so the test takes back the progress of that commit instead.
func TestFirstCopyIgnoresALaterHeader(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		f.put("first", "value")
		before := *f.log.progress.Load()
		f.put("second", "value")
		after := *f.log.progress.Load()
		f.log.publish(before)
		standby := NewStandby()
		f.connect(standby)
		f.mirrors(standby, state{"first": "value"})
		f.log.publish(after)
		f.mirrors(standby, state{"first": "value", "second": "value"})
	})
}

func TestSlowStandbyBesideCheckpoints(t *testing.T) {
	for checkpoints, wantCopies := range []int{1, 1, 2, 2} {
		bubble(t, func(t *testing.T, f *fixture) {
			want := f.fill(5, "old")
			f.must(f.Checkpoint())
			standby := NewStandby()
			l := f.connect(standby)
			old, err := standby.Read(t.Context(), 0)
			f.must(err)
			before := maps.Clone(want)

			l.gate <- struct{}{}
			f.put("stalls", "Ship")
			want["stalls"] = "Ship"
			synctest.Wait()
			for i := range checkpoints {
				key, txn := strconv.Itoa(i), f.Begin()
				f.must(txn.Delete(key), txn.Put("4", key), txn.Commit(), f.Checkpoint())
				delete(want, key)
				want["4"] = key
			}
			f.put("last", "value")
			want["last"] = "value"
			f.vacuumsTo(want) // The stalled standby holds nothing back.
			<-l.gate

			f.mirrors(standby, want)
			f.reads(old, before)
			if l.copies() != wantCopies {
				t.Errorf("%d checkpoints caused %d copies, want %d", checkpoints, l.copies(), wantCopies)
			}
		})
	}
}

func TestStandbyReconnectsAfterRestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, standby := withLog(t, version1(1, "key", "old")), NewStandby()
		read := start(func() error {
			r, err := standby.Read(t.Context(), 0)
			if err == nil {
				r.Close()
			}
			return err
		})
		synctest.Wait()
		if len(read) > 0 {
			t.Fatal("Read returned before the first copy")
		}
		l := f.connect(standby)
		f.must(<-read)
		f.fails(standby.Follow(strings.NewReader("")), errFollowing)
		f.put("key", "new")
		f.restart()
		f.fails(<-l.shipped, fs.ErrClosed)
		f.mirrors(standby, state{"key": "new"})
		f.put("key", "newest")
		f.connect(standby)
		f.mirrors(standby, state{"key": "newest"})
	})
}

func TestShipEndsWithItsConnection(t *testing.T) {
	f := newFixture(t)
	r, w := io.Pipe()
	f.must(r.Close())
	f.fails(f.Ship(t.Context(), w), io.ErrClosedPipe)
}

func TestBrokenStream(t *testing.T) {
	bubble(t, func(t *testing.T, f *fixture) {
		f.fill(2, "1")
		f.must(f.Checkpoint())
		f.fill(2, "2")
		l := f.connect(NewStandby())
		first := l.sent.Len()
		f.fill(2, "3")
		synctest.Wait()
		stream := l.sent.Bytes()

		for i := 1; i < len(stream); i++ {
			flipped := slices.Clone(stream)
			flipped[i] ^= 1
			zeroed := slices.Clone(stream)
			clear(zeroed[i:max(first, i+1)])
			for _, broken := range [][]byte{stream[:i], flipped, zeroed} {
				standby := NewStandby()
				if err := standby.Follow(bytes.NewReader(broken)); (err == nil) != (len(broken) == first) {
					t.Fatalf("Follow returned %v for the stream %q", err, broken)
				}
				want := state{}
				if i >= first {
					want = state{"0": "2", "1": "2"}
				}
				r := standby.read(t.Context(), KindReader)
				f.reads(r, want)
				r.Close()
			}
		}

		standby := NewStandby()
		f.fails(standby.Follow(bytes.NewReader(stream[first:])), errNoStream)
		f.must(standby.Follow(bytes.NewReader(stream)))
		f.fails(standby.Follow(bytes.NewReader(stream[:first])), errAhead)
		f.mirrors(standby, state{"0": "3", "1": "3"})
		if x, ok := standby.m.OldestActive(); ok {
			t.Errorf("the xid %d is still active", x)
		}
	})
}

func TestStandbyRefusesAnotherStore(t *testing.T) {
	standby, primary, other := NewStandby(), newFixture(t), newFixture(t)
	other.put("key", "other")
	other.put("key", "other")
	follow := func(f *fixture) error { return standby.Follow(strings.NewReader(f.readLog())) }
	primary.must(follow(primary))
	other.fails(follow(other), errOtherStore)

	primary.put("key", "value")
	primary.must(primary.Checkpoint())
	primary.restart()
	primary.must(follow(primary))
}

package mvcc_test

import (
	"errors"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
	"xidlab/variants/epoch"
	"xidlab/variants/hekaton"
)

var tuned = mvcc.Options{Stripes: 2, Hints: true, Intervals: true, Unlatched: true}

// listers returns every design that lists its guards, and an engine whose timestamps are too large for hints.
func listers(t *testing.T) map[string]func() core.Manager {
	all := map[string]func() core.Manager{"engine": enginetest.Options{Lists: true, Offset: 1 << 58}.New}
	for _, v := range slices.Concat(variants.All, variants.SessionsOnly) {
		if m := v.New(); core.GuardListerOf(m) != nil {
			all[v.Name] = v.New
		} else if core.SequencerOf(m) != nil || v.Name == "hekaton" {
			t.Errorf("%s has CSNs, but does not list its guards", v.Name)
		}
	}
	return all
}

// A timeline writes through a connection, so that every design gives hints.
type timeline struct {
	*testing.T
	*store
	conn *mvcc.Conn[int]
}

func newTimeline(t *testing.T, m core.Manager, opt mvcc.Options) timeline {
	s := mvcc.Open[int](m, opt)
	return timeline{t, s, s.Connect()}
}

// set commits each value to a row; 0 deletes it.
func (l timeline) set(id uint64, values ...int) {
	for _, v := range values {
		x, err := l.conn.Begin(mvcc.Snapshot)
		if err == nil && v == 0 {
			_, err = x.Delete(row(id))
		} else if err == nil {
			_, err = x.Put(row(id), v)
		}
		if err != nil {
			l.Fatal(err)
		}
		commit(l.T, x)
	}
}

func (l timeline) reader() *txn { return begin(l.T, l.store, mvcc.Snapshot) }

func (l timeline) sees(x *txn, id uint64, want int) {
	l.Helper()
	if got, _, err := x.Value(new(row(id))); got != want || err != nil {
		l.Errorf("row %d is %d, %v; want %d", id, got, err, want)
	}
}

// keeps vacuums so often, and then counts the versions.
func (l timeline) keeps(vacuums, want int) {
	l.Helper()
	for range vacuums {
		l.Vacuum()
	}
	if got := l.Versions(); got != want {
		l.Errorf("%d versions are left, want %d", got, want)
	}
}

func TestIntervalsKeepOneVersionForEachReader(t *testing.T) {
	for name, open := range listers(t) {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, open(), tuned)
			var readers []*txn
			for i := range 4 {
				l.set(1, 100, 101, 1+i)
				readers = append(readers, l.reader())
			}
			l.set(1, 100, 5)
			l.keeps(1, 5)
			l.keeps(5, 5) // parks the chain
			for i, x := range readers {
				l.sees(x, 1, 1+i)
			}
			for n, i := range []int{1, 3, 0, 2} {
				l.sees(readers[i], 1, 1+i)
				commit(t, readers[i])
				l.keeps(1, 4-n)
			}
		})
	}
}

// Readers end in any order, above rows that were last written at different times. After each change, the store must
// keep exactly the versions that some reader sees.
//
//ci:skip sim,race -- It runs one goroutine.
func TestIntervalsAreExact(t *testing.T) {
	type reader struct {
		*txn
		rows [4]int
	}
	for name, open := range listers(t) {
		l := newTimeline(t, open(), mvcc.Options{Stripes: 1, Hints: true, Intervals: true})
		rng := rand.New(rand.NewPCG(1, 0))
		var now reader
		var readers []reader
		for step := 1; step <= 400 && !t.Failed(); step++ {
			switch n := rng.IntN(12); {
			case n < 3:
				readers = append(readers, reader{l.reader(), now.rows})
			case n < 3+len(readers):
				commit(t, readers[n-3].txn)
				readers = slices.Delete(readers, n-3, n-2)
			default:
				id := rng.IntN(len(now.rows))
				now.rows[id] = step
				l.set(uint64(id), step)
			}
			seen := map[int]bool{0: true} // a value is written once, and 0 is no version
			for _, r := range append(readers[:len(readers):len(readers)], now) {
				for id, value := range r.rows {
					if seen[value] = true; r.txn != nil {
						l.sees(r.txn, uint64(id), value)
					}
				}
			}
			if l.keeps(3, len(seen)-1); t.Failed() {
				t.Errorf("%s fails at step %d", name, step)
			}
		}
	}
}

// The end of the youngest reader wakes only row 2. That of the next one must still wake row 1.
func TestIntervalsWakeRowsInTurn(t *testing.T) {
	l := newTimeline(t, epoch.New(), mvcc.Options{Stripes: 1, Hints: true, Intervals: true})
	l.set(1, 1)
	l.set(2, 1)
	oldest := l.reader()
	l.set(1, 2)
	middle := l.reader()
	l.set(1, 3)
	l.set(2, 2)
	youngest := l.reader()
	l.set(2, 3)
	l.keeps(3, 6)
	for i, x := range []*txn{youngest, middle, oldest} {
		commit(t, x)
		l.keeps(3, []int{5, 4, 2}[i])
	}
}

// A row is parked beside a pin, and keeps the versions of two readers. An older reader holds the horizon throughout.
func TestIntervalsAfterAPin(t *testing.T) {
	for name, open := range listers(t) {
		m := open()
		pinner, ok := m.(core.Pinner)
		if !ok {
			continue // a design with only sessions
		}
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, m, tuned)
			l.set(1, 1)
			oldest := l.reader()
			l.keeps(1, 1)
			refused(t, pinner.Pin(1), nil)
			var readers []*txn
			for value := 2; value <= 3; value++ {
				l.set(1, 100, value)
				readers = append(readers, l.reader())
			}
			l.set(1, 100, 4)
			l.keeps(5, 7)
			pinner.Unpin(1)
			l.keeps(1, 4)
			for i, x := range readers {
				l.sees(x, 1, 2+i)
				commit(t, x)
				l.keeps(1, 3-i)
			}
			l.sees(oldest, 1, 1)
		})
	}
}

func TestIntervalsAmongManyReaders(t *testing.T) {
	const readers = 40
	for name, open := range listers(t) {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, open(), tuned)
			l.set(1, 1)
			for range 3 {
				l.Vacuum()
			}
			for range readers {
				l.reader()
				l.set(1, 2, 3)
			}
			for range 5 { // the row is never parked
				l.set(1, 4, 5)
				l.Vacuum()
			}
			l.keeps(0, readers+1)
		})
	}
}

func TestIntervalsKeepDeletionsAndConflicts(t *testing.T) {
	for name, open := range listers(t) {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, open(), tuned)
			l.set(1, 1)
			old := l.reader()
			l.set(1, 0)
			between := l.reader()
			l.set(1, 2, 3)
			l.set(2, 1, 2, 0)
			l.keeps(3, 3) // the values 1 and 3, and the deleted version of row 2
			l.sees(old, 1, 1)
			l.sees(between, 1, 0)
			l.sees(l.reader(), 1, 3)
			if _, err := old.Put(row(2), 9); !errors.Is(err, mvcc.ErrConflict) {
				t.Errorf("an old writer of the deleted row gets %v", err)
			}
		})
	}
}

// A later writer has an older xid than the marks by which the row was parked.
func TestIntervalsWakeARewrittenRow(t *testing.T) {
	m := epoch.With(epoch.Options{Block: 1})
	l := newTimeline(t, m, tuned)
	l.set(1, 1)
	early := begin(t, l.store, mvcc.ReadCommitted)
	_, err := early.Put(row(3), 1)
	holder := m.Begin() // holds the horizon between the two writers
	old := l.reader()
	l.set(1, 2)
	l.keeps(3, 3)
	if _, failure := early.Delete(row(1)); errors.Join(err, failure) != nil {
		t.Fatal(err, failure)
	}
	commit(t, early)
	l.keeps(3, 3)
	commit(t, old)
	l.keeps(1, 1)
	if err := m.Commit(holder); err != nil {
		t.Fatal(err)
	}
}

func TestIntervalsAndBeginAt(t *testing.T) {
	for _, c := range []struct {
		intervals, pinned bool
		versions          int
	}{{true, false, 2}, {true, true, 4}, {false, false, 4}} {
		m := epoch.New()
		l := newTimeline(t, m, mvcc.Options{Hints: true, Intervals: c.intervals})
		l.set(1, 1)
		old := l.reader()
		l.set(1, 2)
		unguarded := m.Snapshot(core.None)
		if l.set(1, 3, 4); c.pinned && m.Pin(1) != nil {
			t.Fatal("no pin")
		}
		l.keeps(1, c.versions)
		if _, err := m.RetainSnapshot(unguarded); err != nil { // too late, although the next list has it
			t.Fatal(err)
		}
		l.keeps(1, c.versions)
		if x, err := l.BeginAt(unguarded); err == nil && c.versions == 4 {
			l.sees(x, 1, 2)
		} else if c.versions == 4 || !errors.Is(err, core.ErrTooOld) {
			t.Errorf("%+v: BeginAt of an unguarded snapshot returns %v", c, err)
		}
		shared, err := l.BeginAt(old.Snapshot())
		if err != nil {
			t.Fatal(err)
		}
		l.sees(shared, 1, 1)
	}
}

type embedsEpoch struct{ *epoch.Manager }

func (m embedsEpoch) Sequences(outer core.Sequencer) bool { return outer == m }

type embedsHekaton struct{ *hekaton.Manager }

// Such types were written before they could inherit a list, and may have guards of their own.
func TestIntervalsIgnoreAnInheritedList(t *testing.T) {
	for _, m := range []core.Manager{
		embedsEpoch{epoch.New()}, core.SessionsOnly{Design: embedsHekaton{hekaton.New()}}, enginetest.Options{}.New(),
	} {
		l := newTimeline(t, m, tuned)
		l.set(1, 1)
		l.reader()
		l.set(1, 2, 3, 4)
		l.keeps(3, 4)
	}
}

// Readers of many ages sum the accounts, beside transfers and two vacuums.
func TestSumsBesideVacuums(t *testing.T) {
	const rows, balance = 4, 1000
	all := listers(t)
	all["rwmutex"] = variants.All[0].New
	for name, open := range all {
		l := newTimeline(t, open(), tuned)
		if err := l.Fill("c", rows, balance); err != nil {
			t.Fatal(err)
		}
		check := func(x *txn) {
			sum := 0
			for id := range uint64(rows) {
				value, _, _ := x.Value(new(row(id)))
				sum += value
			}
			if sum != rows*balance {
				t.Errorf("%s: the sum is %d", name, sum)
			}
		}
		var wg sync.WaitGroup
		repeat := func(step func(x *txn)) {
			wg.Go(func() {
				c := l.Connect()
				for i := testsize.Pick(1000, 100_000); i > 0 && !t.Failed(); i-- {
					x, _ := c.Begin(mvcc.Snapshot)
					step(x)
					_ = x.Commit() // a conflict rolls it back
					runtime.Gosched()
				}
			})
		}
		old := l.reader()
		for range 2 {
			repeat(func(x *txn) { l.Vacuum(); check(x) })
			repeat(func(x *txn) {
				for _, d := range []int{1, -1} {
					_, _ = x.Update(row(rand.Uint64N(rows)), func(v *int) int { return *v + d })
				}
			})
			repeat(func(x *txn) { check(x); runtime.Gosched(); check(x) })
		}
		wg.Wait()
		check(old)
	}
}

func TestIntervalsAfterASlowWriter(t *testing.T) {
	for name, open := range listers(t) {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, open(), tuned)
			reader := l.reader()
			l.set(1, 1)
			writer, err := l.conn.Begin(mvcc.Snapshot)
			if err == nil {
				_, err = writer.Put(row(1), 2)
			}
			if err != nil {
				t.Fatal(err)
			}
			l.keeps(5, 2) // parks the chain
			commit(t, writer)
			l.keeps(5, 1)
			l.sees(reader, 1, 0)
		})
	}
}

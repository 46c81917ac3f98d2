package mvcc

import (
	"errors"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/variants/rwmutex"
)

// A spy records the calls that a store makes of its manager. It marks a call with "!" if a latch
// is held. Lookups through a snapshot are not calls of the manager's interfaces.
type spy struct {
	core.Manager // only its methods, so that the store can use no capability that is not recorded
	m            *rwmutex.Manager
	store        *Store[int]
	calls        []string
}

func latched[V any](t *table[V]) bool {
	for i := range t.stripes {
		if !t.stripes[i].latch.TryLock() {
			return true
		}
		t.stripes[i].latch.Unlock()
	}
	return false
}

func (s *spy) note(call string) *rwmutex.Manager {
	for _, sc := range s.store.scopes.Load().all {
		if latched(&sc.rows) || latched(&sc.claims) {
			call += "!"
		}
	}
	s.calls = append(s.calls, call)
	return s.m
}

func (s *spy) Begin() core.Xid                   { return s.note("Begin").Begin() }
func (s *spy) Snapshot(x core.Xid) core.Snapshot { return s.note("Snapshot").Snapshot(x) }
func (s *spy) Commit(x core.Xid) error           { return s.note("Commit").Commit(x) }
func (s *spy) Rollback(x core.Xid) error         { return s.note("Rollback").Rollback(x) }
func (s *spy) Status(x core.Xid) core.Status     { return s.note("Status").Status(x) }
func (s *spy) OldestActive() (core.Xid, bool)    { return s.note("OldestActive").OldestActive() }
func (s *spy) PeekNext() core.Xid                { return s.note("PeekNext").PeekNext() }
func (s *spy) OldestRequired() (core.Xid, bool)  { return s.note("OldestRequired").OldestRequired() }
func (s *spy) PruneAborted(x core.Xid) int       { return s.note("PruneAborted").PruneAborted(x) }
func (s *spy) CommitGroup(xs ...core.Xid) error  { return s.note("CommitGroup").CommitGroup(xs...) }

func (s *spy) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	return s.note("ReservesUniqueKey").ReservesUniqueKey(xmin, xmax, own)
}

func (s *spy) RetainSnapshot(snap core.Snapshot) (core.Guard, error) {
	return s.note("RetainSnapshot").RetainSnapshot(snap)
}

func (s *spy) Retain(x core.Xid) core.Guard {
	g := s.note("Retain").Retain(x)
	return core.NewGuard(g.Snapshot, spiedGuard{s, g}, 0)
}

type spiedGuard struct {
	spy   *spy
	guard core.Guard
}

func (g spiedGuard) Release(uint64) bool {
	g.spy.note("Release")
	return g.guard.Release()
}

// A spied is a store on a spy.
type spied struct {
	*testing.T
	*spy
}

func newSpied(t *testing.T) spied {
	m := rwmutex.New()
	s := &spy{Manager: m, m: m}
	s.store = Open[int](s, Options{Stripes: 2})
	return spied{t, s}
}

func (s spied) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func rowKey(id int) Key { return Row(core.RowKey{Collection: "rows", ID: uint64(id)}) }

// writing returns an open transaction that has written the rows from 0 to n-1.
func (s spied) writing(level Level, n int) *Txn[int] {
	s.Helper()
	txn, err := s.store.Begin(level)
	s.must(err)
	for id := range n {
		_, err = txn.Put(rowKey(id), id)
		s.must(err)
	}
	return txn
}

// expect checks the calls that f makes.
func (s spied) expect(what, want string, f func()) {
	s.Helper()
	s.calls = nil
	f()
	if got := strings.Join(s.calls, " "); got != want {
		s.Errorf("%s calls %q, want %q", what, got, want)
	}
}

func TestCallsOfATransaction(t *testing.T) {
	for _, n := range []int{1, 50} {
		s := newSpied(t)
		s.must(s.writing(Snapshot, n).Commit())
		s.expect("a reader", "Retain Release", func() {
			txn := s.writing(Snapshot, 0)
			_, err := txn.Get(rowKey(0))
			s.must(err)
			_, err = txn.Scan(Collection("rows"))
			s.must(errors.Join(err, txn.Commit()))
		})
		s.expect("a writer that rolls back", "Retain Begin Rollback Release", func() { s.must(s.writing(Snapshot, n).Rollback()) })
		s.expect("the next writer", "Retain Begin Commit Release", func() { s.must(s.writing(Snapshot, n).Commit()) })

		s.store.Vacuum() // gives the abort filter its snapshot
		early, late, other := s.writing(Snapshot, 0), s.writing(Snapshot, 0), s.writing(Snapshot, n)
		conflict := func(txn *Txn[int]) func() {
			return func() {
				if _, err := txn.Put(rowKey(0), 0); !errors.Is(err, ErrConflict) {
					t.Errorf("got %v, want a conflict", err)
				}
				s.must(txn.Rollback())
			}
		}
		s.expect("a conflict with an active writer", "Begin Rollback Release", conflict(early))
		s.expect("the same at read committed", "Retain Begin Status Rollback Release",
			conflict(s.writing(ReadCommitted, 0)))
		s.must(other.Commit())
		s.expect("a conflict with a committed writer", "Begin Rollback Release", conflict(late))

		s.expect("a writer at read committed", "Retain Begin Status Rollback Release", func() {
			s.must(s.writing(ReadCommitted, 1).Rollback())
		})
		s.expect("the next, which finds hints", "Retain Begin Commit Release", func() {
			s.must(s.writing(ReadCommitted, 1).Commit())
		})
	}
}

// A sequencingSpy also has CSNs, a list of guards and pins. Its CSNs are 0, which allows the store nothing.
type sequencingSpy struct {
	*spy
	core.Pinner
}

func (s sequencingSpy) Sequences(core.Sequencer) bool           { return true }
func (s sequencingSpy) Lists(core.GuardLister) bool             { return true }
func (s sequencingSpy) CommitCSN(core.Session, core.Xid) uint64 { s.note("CommitCSN"); return 0 }
func (s sequencingSpy) OldestCSN() uint64                       { s.note("OldestCSN"); return 0 }
func (s sequencingSpy) GuardCSNs() ([]uint64, uint64)           { s.note("GuardCSNs"); return nil, 0 }
func (s sequencingSpy) OldestPinned() (core.Xid, bool)          { return s.note("OldestPinned").OldestPinned() }

func TestCallsWithHints(t *testing.T) {
	for intervals, guards := range map[bool]string{false: "OldestCSN", true: "OldestCSN GuardCSNs"} {
		s := newSpied(t)
		s.store = Open[int](sequencingSpy{s.spy, s.m}, Options{Stripes: 2, Hints: true, Intervals: intervals})
		s.expect("a reader", "Retain Release", func() { s.must(s.writing(Snapshot, 0).Commit()) })
		s.expect("a rollback", "Retain Begin Rollback Release", func() { s.must(s.writing(Snapshot, 50).Rollback()) })
		for pass := range 9 {
			s.expect("a writer", "Retain Begin Commit CommitCSN Release",
				func() { s.must(s.writing(Snapshot, 50).Commit()) })
			want := "OldestRequired Retain " + guards + " OldestPinned Release"
			if pass%8 == 0 {
				want += " PruneAborted"
			}
			s.expect("a vacuum", want, func() { s.store.Vacuum() })
		}
	}
}

// An opener is a spy with sessions. It records a session's call as "s.Begin", and so on.
type opener struct{ *spy }

func (o opener) Open() core.Session { return spiedSession{core.Open(o.m), o.spy} }

type spiedSession struct {
	session core.Session
	spy     *spy
}

func (s spiedSession) note(call string) core.Session {
	s.spy.note("s." + call)
	return s.session
}

func (s spiedSession) Begin() (core.Xid, error)       { return s.note("Begin").Begin() }
func (s spiedSession) Commit() error                  { return s.note("Commit").Commit() }
func (s spiedSession) Rollback() error                { return s.note("Rollback").Rollback() }
func (s spiedSession) Retain() (core.Snapshot, error) { return s.note("Retain").Retain() }
func (s spiedSession) Release() error                 { return s.note("Release").Release() }
func (s spiedSession) Close()                         { s.note("Close").Close() }

func TestCallsOfAConnection(t *testing.T) {
	s := newSpied(t)
	s.store = Open[int](opener{s.spy}, Options{Stripes: 2})
	c := s.store.Connect()
	writing := func(level Level) *Txn[int] {
		txn, err := c.Begin(level)
		s.must(err)
		_, err = txn.Put(rowKey(0), 1)
		s.must(err)
		if f, err := txn.Get(rowKey(0)); err != nil || f.Value != 1 {
			t.Errorf("at %v, a transaction reads %+v, %v, and not its own write", level, f, err)
		}
		return txn
	}
	refuses := func(level Level, want error) {
		t.Helper()
		if _, err := c.Begin(level); !errors.Is(err, want) {
			t.Errorf("Begin: %v, want %v", err, want)
		}
	}
	s.expect("a writer at read committed", "Retain s.Begin s.Retain s.Release s.Rollback Release", func() {
		s.must(writing(ReadCommitted).Rollback())
	})
	refuses(Serializable, errors.ErrUnsupported)
	s.expect("a writer", "s.Retain s.Begin s.Commit s.Release", func() { s.must(writing(Snapshot).Commit()) })
	s.expect("a savepoint", "s.Retain s.Begin Begin CommitGroup s.Release", func() {
		txn := writing(Snapshot)
		_, err := txn.Savepoint()
		s.must(errors.Join(err, txn.Commit()))
	})
	writing(Snapshot)
	refuses(Snapshot, core.ErrBusy)
	s.expect("closing twice", "s.Rollback s.Release s.Close", func() { s.must(errors.Join(c.Close(), c.Close())) })
	refuses(Snapshot, core.ErrClosed)
	s.expect("a writer that finds the hints of Close", "Retain Begin Commit Release", func() {
		s.must(s.writing(Snapshot, 1).Commit())
	})
}

func TestOnlyUniqueKeysCallUnderALatch(t *testing.T) {
	s := newSpied(t)
	put := func(name string) func() {
		return func() {
			txn := s.writing(Snapshot, 0)
			_, err := txn.PutUnique(rowKey(0), 0, name)
			s.must(errors.Join(err, txn.Commit()))
		}
	}
	s.expect("a new key", "Retain Begin Commit Release", put("a"))
	s.expect("freeing it", "Retain Begin Commit Release", put("b"))
	s.expect("taking it again", "Retain Begin ReservesUniqueKey! Commit Release", put("a"))
}

func TestCallsOfAVacuum(t *testing.T) {
	for _, n := range []int{1, 50} {
		s := newSpied(t)
		vacuum := func(when string, removed, unsettled int) {
			t.Helper()
			got, dirty := 0, 0
			s.expect("a vacuum after "+when, "OldestRequired Retain Release PruneAborted", func() { got = s.store.Vacuum() })
			for i, stripes := 0, s.store.scope(new(rowKey(0)), true).rows.stripes; i < len(stripes); i++ {
				dirty += len(stripes[i].data.Read().dirty)
			}
			if got != removed || dirty != unsettled {
				t.Errorf("%s: %d versions removed and %d rows left to revisit, want %d and %d", when, got, dirty, removed, unsettled)
			}
		}
		vacuum("nothing", 0, 0) // gives the abort filter its snapshot
		txn := s.writing(Snapshot, n)
		vacuum("an active creator", 0, n)
		reader := s.m.Retain(core.None)
		s.must(s.m.Commit(s.m.Begin()))
		s.must(txn.Rollback())
		vacuum("an aborted creator", n, 0)
		txn = s.writing(Snapshot, n)
		s.must(txn.Rollback())
		vacuum("an aborted creator above the horizon", n, 0)
		reader.Release()
		s.must(s.writing(Snapshot, n).Commit())
		vacuum("a committed creator", 0, 0)
		reader = s.m.Retain(core.None)
		s.must(s.writing(Snapshot, n).Commit())
		vacuum("an update beside a reader", 0, n)
		reader.Release()
		vacuum("the reader", n, 0)
		s.writing(Snapshot, n)
		vacuum("an active updater", 0, n)
	}
}

func TestCallsBeforeTheAbortFilterHasASnapshot(t *testing.T) {
	s := newSpied(t)
	s.writing(Snapshot, 50)
	s.expect("a conflict", "Retain Begin Status", func() {
		if _, err := s.writing(Snapshot, 0).Put(rowKey(0), 0); !errors.Is(err, ErrConflict) {
			t.Errorf("got %v, want a conflict", err)
		}
	})
	s.expect("a vacuum", "OldestRequired Retain Status Release PruneAborted", func() { s.store.Vacuum() })
}

package mvcc

import (
	"errors"
	"maps"
	"strconv"
	"testing"

	"xidlab/core"
	"xidlab/variants/epoch"
	"xidlab/variants/hekaton"
	"xidlab/variants/osic"
	"xidlab/variants/rwmutex"
)

// A backlogSize counts the backlog of the rows. due is the number of versions that the next vacuum
// reads if nothing happens until then.
type backlogSize struct{ due, parked, writers, byCSN int }

func backlogOf(s *Store[int]) backlogSize {
	return backlogIn(s.scope(new(rowKey(0)), true).rows.stripes)
}

func backlogIn[V int | struct{}](stripes []stripe[V]) (n backlogSize) {
	for i := range stripes {
		d := stripes[i].data.Read()
		n.parked, n.writers = n.parked+len(d.horizon.waiters), n.writers+len(d.writers)
		if d.byCSN != nil {
			n.byCSN += len(d.byCSN.ahead.waiters)
			for _, r := range d.byCSN.readers {
				n.byCSN += len(r.waiting.waiters)
			}
		}
		for _, e := range d.dirty {
			n.due += len(e.versions) - int(e.settled)
		}
	}
	return n
}

func putAlone(s *Store[int], id int) error {
	txn, err := s.Begin(Snapshot)
	if err != nil {
		return err
	}
	_, err = txn.Put(rowKey(id), id)
	return errors.Join(err, txn.Commit())
}

func putInSavepoint(long *Txn[int], id int, name string) error {
	p, err := long.Savepoint()
	if err == nil {
		_, err = long.PutUnique(rowKey(id), id, name)
	}
	return errors.Join(err, long.Release(p))
}

func TestVacuumWatchesFewSavepoints(t *testing.T) {
	const savepoints, watched = 100, 32
	s := newSpied(t)
	long := s.writing(ReadCommitted, 0)
	for id := range savepoints {
		s.must(putInSavepoint(long, id, strconv.Itoa(id)))
	}
	for range visitsPerWrite {
		s.store.Vacuum()
	}
	sc := s.store.scope(new(rowKey(0)), true)
	want := backlogSize{parked: savepoints, writers: watched + s.store.opt.Stripes}
	if rows, claims := backlogIn(sc.rows.stripes), backlogIn(sc.claims.stripes); rows != want || claims != want {
		t.Errorf("the backlog has the rows %+v and the claims %+v, want %+v of each", rows, claims, want)
	}
	for _, xids := range [][]core.Xid{{long.subs[watched-1]}, {long.subs[watched], long.xid}, {long.subs[watched+1]}} {
		for _, x := range xids {
			s.must(s.m.Rollback(x))
		}
		if n := s.store.Vacuum(); n != 1 {
			t.Errorf("after the abort of %v, the vacuum removes %d versions, want 1", xids, n)
		}
	}
	if left := backlogOf(s.store); left.writers != left.parked { // or each vacuum would visit all their rows
		t.Errorf("the backlog %+v does not watch the savepoints of a finished parent", left)
	}
}

// besideLong has the kinds of work whose versions pile up while the transaction long is open.
var besideLong = map[string]func(s *Store[int], long *Txn[int], i int) error{
	"inserts":    func(s *Store[int], _ *Txn[int], i int) error { return putAlone(s, i) },
	"updates":    func(s *Store[int], _ *Txn[int], i int) error { return putAlone(s, i/2) },
	"one-row":    func(s *Store[int], _ *Txn[int], _ int) error { return putAlone(s, 0) },
	"own-writes": func(_ *Store[int], long *Txn[int], i int) error { _, err := long.Put(rowKey(i), i); return err },
}

func TestVacuumFollowsChanges(t *testing.T) {
	for name, work := range besideLong {
		for i, m := range []core.Manager{epoch.New(), struct{ core.Manager }{rwmutex.New()},
			core.SessionsOnly{Design: hekaton.New()}, core.SessionsOnly{Design: osic.New()}} {
			s := Open[int](m, Options{Stripes: 2})
			s.limits.reread = visitsPerWrite
			long, err := s.Begin(Snapshot)
			for n := 0; n < 100 && err == nil; n++ {
				err = work(s, long, n)
				if due := backlogOf(s).due; due > 2*visitsPerWrite {
					t.Fatalf("%s, manager %d: after write %d, the vacuum reads %d versions", name, i, n, due)
				}
				s.Vacuum()
			}
			if err != nil {
				t.Fatal(err)
			}
		}
	}
}

// BenchmarkVacuumBesideLong vacuums after every 1000 writes. The time per write should not depend on -benchtime.
func BenchmarkVacuumBesideLong(b *testing.B) {
	kinds := maps.Clone(besideLong)
	kinds["savepoints"] = func(_ *Store[int], long *Txn[int], i int) error { return putInSavepoint(long, i, "") }
	for name, work := range kinds {
		b.Run(name, func(b *testing.B) {
			s := Open[int](epoch.New(), Options{})
			long, err := s.Begin(Snapshot)
			for i := 0; err == nil && b.Loop(); i++ {
				if err = work(s, long, i); i%1000 == 0 {
					s.Vacuum()
				}
			}
			if err != nil {
				b.Fatal(err)
			}
		})
	}
}

// BenchmarkEndAfterRewrites ends a transaction that has written one row many times. The time per write should
// hardly depend on -benchtime.
func BenchmarkEndAfterRewrites(b *testing.B) {
	ends := map[string]func(*Txn[int]) error{"commit": (*Txn[int]).Commit, "rollback": (*Txn[int]).Rollback}
	for name, end := range ends {
		b.Run(name, func(b *testing.B) {
			txn, err := Open[int](core.SessionsOnly{Design: hekaton.New()}, Options{}).Begin(Snapshot)
			for i := 0; err == nil && i < b.N; i++ {
				_, err = txn.Put(rowKey(0), i)
			}
			if err = errors.Join(err, end(txn)); err != nil {
				b.Fatal(err)
			}
		})
	}
}

//go:build sim

package mvcc_test

import (
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/harness/mvcc"
	"xidlab/internal/mutation/fault"
	"xidlab/internal/sched"
	"xidlab/internal/test/mutationtest"
	"xidlab/variants/hekaton"
	"xidlab/variants/osic"
)

// value reads row 1 without a latch if it can. It notes an answer that differs from that of the chain.
func (f *failure) value(x *txn, want ...int) {
	got, ok, err := x.Value(new(row(1)))
	if f.check(err); got != f.read(x, want...) || ok != (got != 0) {
		f.note("Value returns %d, %v, which differs from Get", got, ok)
	}
}

// copyPrograms need no plain calls of the manager.
var copyPrograms = []program{
	{name: "an unlatched read, a write", tuned: true, threads: func(s *store, f *failure) []func() {
		reader, writer := f.begin(s, mvcc.Snapshot), f.begin(s, mvcc.Snapshot)
		return []func(){func() { f.value(reader, 1) }, func() { f.set(writer, 2) }}
	}, faults: []fault.Fault{"store/copy-unvalidated", "store/value-after-validation"}},

	{name: "an unlatched read, a rollback", tuned: true, threads: func(s *store, f *failure) []func() {
		reader, writer := f.begin(s, mvcc.Snapshot), f.update(s, 2)
		return []func(){func() { f.value(reader, 1) }, func() { f.check(writer.Rollback()) }}
	}, faults: []fault.Fault{"store/copy-never-odd"}},

	{name: "an unlatched read, a commit", tuned: true, threads: func(s *store, f *failure) []func() {
		conn, writer := s.Connect(), f.update(s, 2)
		return []func(){
			func() { x, err := conn.Begin(mvcc.Snapshot); f.check(err); f.value(x, 1, 2) },
			func() { f.check(writer.Commit()) },
		}
	}},

	{name: "an unlatched read, a deletion", tuned: true, threads: func(s *store, f *failure) []func() {
		conn, writer := s.Connect(), f.begin(s, mvcc.Snapshot)
		return []func(){
			func() { x, err := conn.Begin(mvcc.Snapshot); f.check(err); f.value(x, 1, 0) },
			func() { f.set(writer, 0); f.check(writer.Commit()) },
		}
	}},

	{name: "an unlatched read, a rollback and the session's next commit", tuned: true,
		threads: func(s *store, f *failure) []func() {
			reader, conn := s.Connect(), s.Connect()
			first, err := conn.Begin(mvcc.Snapshot)
			f.check(err)
			f.set(first, 2)
			return []func(){
				func() { x, err := reader.Begin(mvcc.Snapshot); f.check(err); f.value(x, 1) },
				func() {
					f.check(first.Rollback())
					second, err := conn.Begin(mvcc.Snapshot)
					f.check(err)
					_, err = second.Put(row(0), 3)
					f.check(err)
					f.check(second.Commit())
				},
			}
		}},
}

// writerPrograms let each change of a row's copy meet another one. The last thread compares the copy with the chain.
func writerPrograms() (all []program) {
	write := func(s *store, f *failure) { _, _ = f.begin(s, mvcc.ReadCommitted).Put(row(1), 3) } // may conflict
	others := []struct {
		name string
		run  func(*store, *failure)
	}{
		{"a write", write},
		{"a deletion", func(s *store, f *failure) { _, _ = f.begin(s, mvcc.ReadCommitted).Delete(row(1)) }},
		{"a write and its rollback", func(s *store, f *failure) {
			x := f.begin(s, mvcc.ReadCommitted)
			_, _ = x.Put(row(1), 3)
			f.check(x.Rollback())
		}},
		{"a vacuum", func(s *store, _ *failure) { s.Vacuum() }},
	}
	for _, first := range []struct {
		name  string
		end   func(*txn) error
		value int
	}{{"a commit", (*txn).Commit, 2}, {"a rollback", (*txn).Rollback, 1}} {
		for _, other := range others {
			all = append(all, program{name: "the copy after " + first.name + " beside " + other.name, tuned: true,
				threads: func(s *store, f *failure) []func() {
					x, running := f.update(s, 2), 2
					compare := func() {
						if running--; running == 0 {
							f.value(f.begin(s, mvcc.Snapshot), first.value)
						}
					}
					return []func(){func() { f.check(first.end(x)); compare() }, func() { other.run(s, f); compare() }}
				}})
		}
	}
	all[0].faults = []fault.Fault{"store/rename-after-unlock"}
	return all
}

var unlatchedPrograms = append(slices.Concat(copyPrograms, writerPrograms()),
	program{name: "an unlatched read, a rollback, a prune from outside", tuned: true,
		threads: func(s *store, f *failure) []func() {
			writer := f.update(s, 2)
			return []func(){
				func() { f.value(f.begin(s, mvcc.Snapshot), 1) },
				func() { f.check(writer.Rollback()); f.manager.(core.Pruner).PruneAborted(core.MaxXid) },
			}
		}, faults: []fault.Fault{"store/copy-keeps-rollback"}},

	program{name: "an unlatched read, a rollback in the manager, the vacuum prunes", tuned: true, keeps: true,
		threads: func(s *store, f *failure) []func() {
			f.update(s, 2)
			xid, _ := f.manager.OldestActive()
			f.check(f.manager.Rollback(xid))
			return []func(){func() { f.value(f.begin(s, mvcc.Snapshot), 1) }, func() { s.Vacuum() }}
		}, faults: []fault.Fault{"store/copy-keeps-pruned-mark"}},
)

// A strictDesign keeps the first rules of a core.SessionManager: it panics at the lookup of a finished xid.
type strictDesign struct {
	core.SessionManager
	open map[core.Xid]bool
}

type strictSession struct {
	core.Session
	core.View
	d   strictDesign
	xid core.Xid
}

func (d strictDesign) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return &strictSession{Session: d.SessionManager.Open(writeBack), d: d}
}

func (s *strictSession) Begin() (x core.Xid, err error) {
	s.xid, err = s.Session.Begin()
	s.d.open[s.xid] = true
	return s.xid, err
}

func (s *strictSession) Commit() error {
	defer func() { s.d.open[s.xid] = false }()
	return s.Session.Commit()
}

func (s *strictSession) Rollback() error { s.d.open[s.xid] = false; return s.Session.Rollback() }

func (s *strictSession) Retain() (core.Snapshot, error) {
	snap, err := s.Session.Retain()
	view, owner, low, high, at := snap.Parts()
	s.View = view
	return core.NewSnapshot(s, owner, low, high, at), err
}

func (s *strictSession) Lookup(x core.Xid, at uint64) (bool, error) {
	visible, err := s.View.Lookup(x, at)
	if open, isXid := s.d.open[x]; isXid && !open {
		panic("a lookup of a stale mark")
	}
	return visible, err
}

var sessionDesigns = map[string]func() core.SessionManager{
	"hekaton": func() core.SessionManager { return hekaton.New() },
	"osic":    func() core.SessionManager { return osic.New() },
	"strict":  func() core.SessionManager { return strictDesign{hekaton.New(), map[core.Xid]bool{}} },
}

// exploreSessions returns the first finding of the programs on a design with only sessions.
func exploreSessions(t *testing.T, design string) string {
	open := func() core.Manager { return core.SessionsOnly{Design: sessionDesigns[design]()} }
	for _, p := range slices.Concat(intervalPrograms[:2], copyPrograms, writerPrograms()) {
		found, stats := explore(p, open, sched.Config{Strategy: sched.DPOR})
		if found != "" {
			return p.name + ": " + found
		} else if !stats.Complete {
			t.Errorf("%s, %s: not all interleavings were seen", design, p.name)
		}
		t.Logf("%s, %s: %d interleavings", design, p.name, stats.Executions)
	}
	return ""
}

func TestExploreSessionsOnly(t *testing.T) {
	for design := range sessionDesigns {
		if found := exploreSessions(t, design); found != "" {
			t.Errorf("%s: %s", design, found)
		}
	}
}

func TestExploreSessionsOnlyFaults(t *testing.T) {
	if !mutationtest.Inside(t, ".", "mvcc.mutants") {
		return
	}
	for name, design := range map[fault.Fault]string{
		"store/stamp-keeps-sequence": "hekaton", "store/stamp-after-sequence": "hekaton",
		"store/stamp-after-unlock": "hekaton", "store/copy-keeps-rollback": "osic", "store/asks-any-session": "strict",
	} {
		off := fault.Switch(name)
		found := exploreSessions(t, design)
		if off(); found == "" {
			t.Errorf("%s survives on %s", name, design)
		}
	}
}

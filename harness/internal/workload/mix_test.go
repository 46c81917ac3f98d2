package workload

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"xidlab/core"
	"xidlab/internal/format"
	"xidlab/internal/test/spectest"
	"xidlab/internal/test/testsize"
)

// drive runs l on m with two workers at once, and returns what Finish says.
func drive(t *testing.T, l Load, m core.Manager, steps int, sampled bool) ([]Metric, error) {
	t.Helper()
	const workers = 2
	r, err := l.Start(m, workers, 1)
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	for i := range workers {
		wg.Go(func() {
			var s *Sampler
			if sampled {
				now := int64(0)
				s = NewSampler(3, func() int64 { now += 10; return now }, 0)
			}
			w := r.Worker(i)
			for range steps {
				if n := w.Step(s); n <= 0 {
					t.Errorf("a step did %d units of work", n)
				}
			}
			if sampled {
				recorded := int64(0)
				for op := range NumOps {
					recorded += s.Histogram(op).TotalCount()
				}
				if recorded == 0 {
					t.Error("the sampler recorded nothing")
				}
			}
		})
	}
	wg.Wait()
	return r.Finish()
}

// quick shortens the history of old-rows, which takes the specification most of a second.
// TestOldRowsSpanTheHistory runs the full one.
func quick(l Load) Load {
	if l.Name() == "old-rows" && !testsize.Long() {
		return oldRowsOver(40_000)
	}
	return l
}

func TestMixesOnTheSpecification(t *testing.T) {
	for _, l := range slices.Concat(All(), Operations()) {
		t.Run(l.Name(), func(t *testing.T) {
			t.Parallel()
			for _, sampled := range []bool{false, true} {
				if _, err := drive(t, quick(l), spectest.New(), 20, sampled); err != nil {
					t.Errorf("sampled=%v: %v", sampled, err)
				}
			}
			if l.Summary() == "" || strings.Contains(l.Summary(), "\n") || l.Unit() == "" {
				t.Errorf("summary %q, unit %q: want one line each", l.Summary(), l.Unit())
			}
		})
	}
}

// wrongCommit refuses nothing and commits nothing.
type wrongCommit struct{ spectest.Full }

func (m wrongCommit) Commit(x core.Xid) error { return nil }

func (m wrongCommit) CommitSerializable(core.Xid, core.Writes, ...core.Xid) error { return nil }

// wrongSnapshot has no owner, so that a transaction misses its own writes.
type wrongSnapshot struct{ spectest.Full }

func (m wrongSnapshot) Snapshot(core.Xid) core.Snapshot { return m.Full.Snapshot(core.None) }

// wrongBegin hands out every Xid several times.
type wrongBegin struct{ spectest.Full }

func (m wrongBegin) AllocateCommitted() core.Xid { return 1 }

// wrongHorizon collects by the oldest active transaction.
type wrongHorizon struct{ spectest.Full }

func (m wrongHorizon) OldestRequired() (core.Xid, bool) {
	if x, ok := m.OldestActive(); ok {
		return x, true
	}
	return m.PeekNext(), false
}

// wrongPrune forgets nothing.
type wrongPrune struct{ spectest.Full }

func (m wrongPrune) PruneAborted(core.Xid) int { return 0 }

// lateGuard retains a snapshot that follows what happens.
type lateGuard struct{ spectest.Full }

func (m lateGuard) Retain(self core.Xid) core.Guard {
	return core.NewGuard(core.NewSnapshot(now(m), core.None, 1, core.MaxXid, 0), m, 0)
}
func (m lateGuard) Release(uint64) bool { return true }

type now struct{ spectest.Full }

func (v now) Lookup(x core.Xid, _ uint64) (bool, error) { return v.Status(x) == core.Committed, nil }
func (v now) RolledBack(core.Xid, uint64) (bool, error) { return false, nil }
func (v now) InProgress(_, _ core.Xid, _ uint64) (core.XidSet, error) {
	return nil, nil
}

// wrongView includes everything.
type wrongView struct{ spectest.Full }

func (m wrongView) Snapshot(core.Xid) core.Snapshot {
	return core.NewSnapshot(nil, core.None, core.MaxXid, core.MaxXid, 0)
}

// wrongStatus knows no rollback.
type wrongStatus struct{ spectest.Full }

func (m wrongStatus) Status(core.Xid) core.Status { return core.Committed }

// wrongOldest names the largest.
type wrongOldest struct{ spectest.Full }

func (m wrongOldest) OldestActive() (core.Xid, bool) { return m.PeekNext() - 1, true }

// wrongRelease ends each guard before its owner does.
type wrongRelease struct{ spectest.Full }

func (m wrongRelease) Retain(self core.Xid) core.Guard {
	g := m.Full.Retain(self)
	g.Release()
	return g
}

// fallingHorizon answers a lower horizon each time.
type fallingHorizon struct {
	spectest.Full
	calls atomic.Uint64
}

func (m *fallingHorizon) OldestRequired() (core.Xid, bool) {
	return core.MaxXid - core.Xid(m.calls.Add(1)), true
}

// noHorizon overlooks active transactions.
type noHorizon struct{ spectest.Full }

func (m noHorizon) OldestRequired() (core.Xid, bool) { return m.PeekNext(), false }
func (m noHorizon) OldestActive() (core.Xid, bool)   { return core.None, false }

// stalledHorizon stays at the first transaction.
type stalledHorizon struct{ spectest.Full }

func (m stalledHorizon) OldestRequired() (core.Xid, bool) { return 1, true }
func (m stalledHorizon) OldestActive() (core.Xid, bool)   { return 1, true }

func TestOneWorkerNoticesAStalledHorizon(t *testing.T) {
	for _, l := range []*Mix{txnOldestRequired(), txnOldestActive()} {
		for _, c := range []struct {
			m       core.Manager
			stalled bool
		}{{spectest.New(), false}, {stalledHorizon{spectest.New()}, true}} {
			r, err := l.Start(c.m, 1, 1)
			if err != nil {
				t.Fatal(err)
			}
			r.Worker(0).Step(nil)
			if _, err := r.Finish(); (err != nil) != c.stalled || c.stalled && !strings.Contains(err.Error(), "xid 1 has committed") {
				t.Errorf("%s on %T: %v", l.Name(), c.m, err)
			}
		}
	}
}

//ci:skip race -- It runs one goroutine at a time.
func TestOldRowsSpanTheHistory(t *testing.T) {
	t.Parallel()
	m := spectest.New()
	r, err := oldRows().Start(m, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	next, excluded := m.CheckpointExcluded()
	if _, open := m.OldestActive(); open || next != 1_000_001 || len(excluded) != 10_000 {
		t.Errorf("%d transactions, %d not committed, some open: %v", next-1, len(excluded), open)
	}
	stretches := map[core.Xid]bool{}
	for _, p := range r.Worker(0).(*mixWorker).table.pages {
		for _, row := range p.rows {
			stretches[(row.Xmin-1)/1000] = true
		}
	}
	if len(stretches) != 1000 {
		t.Errorf("the rows come from %d of 1000 stretches of the history", len(stretches))
	}
}

// recorded is a PerWorker, as the manager of xbench check is.
type recorded struct{ spectest.Full }

func (m recorded) Worker(int) core.Manager { return m.Full }

func TestRecordedOldRowsHaveAShortHistory(t *testing.T) {
	m := recorded{spectest.New()}
	if _, err := drive(t, oldRows(), m, 2, false); err != nil || m.PeekNext() != 40_001 {
		t.Errorf("%d transactions, error %v", m.PeekNext()-1, err)
	}
}

// horizonAhead passes the next xid.
type horizonAhead struct{ spectest.Full }

func (m horizonAhead) OldestRequired() (core.Xid, bool) { return m.PeekNext() + 1, false }

func TestMixesNoticeBrokenPromises(t *testing.T) {
	for _, c := range []struct {
		mix  string
		m    core.Manager
		want string
	}{
		{"txn", wrongCommit{spectest.New()}, "which committed"},
		{"serializable", wrongCommit{spectest.New()}, "which committed"},
		{"txn-snapshot/active=16", wrongSnapshot{spectest.New()}, "own write"},
		{"autocommit", wrongBegin{spectest.New()}, "allocated twice"},
		{"retain", wrongHorizon{spectest.New()}, "is invisible to a live guard"},
		{"rollback", wrongPrune{spectest.New()}, "but PruneAborted pruned"},
		{"long-readers", lateGuard{spectest.New()}, "which committed after it"},
		{"read-mostly", wrongCommit{spectest.New()}, "a snapshot includes"},
		{"mixed", wrongCommit{spectest.New()}, "does not include itself"},
		{"includes-log", wrongCommit{spectest.New()}, "of 256 xids, a snapshot includes 0"},
		{"includes-old", wrongCommit{spectest.New()}, "of 256 xids, a snapshot includes 0"},
		{"includes-active", wrongView{spectest.New()}, "of 256 xids, a snapshot includes 256, but 0"},
		{"scan", wrongView{spectest.New()}, "visible is"},
		{"visible/active=256", wrongView{spectest.New()}, "visible is true, want false"},
		{"visible-batch/active=256", wrongView{spectest.New()}, "visible is true, want false"},
		{"old-rows", wrongView{spectest.New()}, "visible is true, want false"},
		{"txn-horizon/oldest=required", &fallingHorizon{Full: spectest.New()}, "went back"},
		{"txn-horizon/oldest=required", noHorizon{spectest.New()}, "too high"},
		{"txn-horizon/oldest=active", noHorizon{spectest.New()}, "though only xid"},
		{"session-txn", wrongCommit{spectest.New()}, "which committed"},
		{"session-guarded", wrongCommit{spectest.New()}, "does not include itself"},
		{"session-guarded", stalledHorizon{spectest.New()}, "too low"},
		{"session-horizon", stalledHorizon{spectest.New()}, "too low"},
		{"session-horizon", horizonAhead{spectest.New()}, "too high"},
		{"status", wrongStatus{spectest.New()}, "as committed, want"},
		{"fresh-snapshot/active=4096", wrongView{spectest.New()}, "which is active"},
		{"oldest-active", wrongOldest{spectest.New()}, "OldestActive is 4096, true; xid 1 is active"},
		{"guard", wrongRelease{spectest.New()}, "reports that it was already released"},
		{"writer-reader", wrongCommit{spectest.New()}, "which committed"},
		{"reader-writer", wrongView{spectest.New()}, "finished before the run"},
	} {
		found, err := Find(c.mix)
		if err != nil {
			t.Fatal(err)
		}
		_, err = drive(t, quick(found[0]), c.m, 20, false)
		if err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s on %T: got %v, want an error with %q", c.mix, c.m, err, c.want)
		} else if n := strings.Count(err.Error(), "\n"); n > 3 {
			t.Errorf("%s on %T: the error has %d lines, want the first few mistakes", c.mix, c.m, n+1)
		}
	}
}

// alwaysTooOld answers ErrTooOld for every xid.
type alwaysTooOld struct {
	spectest.Full
	core.View
	collapses bool
}

func (m alwaysTooOld) Collapses() bool                       { return m.collapses }
func (m alwaysTooOld) Lookup(core.Xid, uint64) (bool, error) { return false, core.ErrTooOld }
func (m alwaysTooOld) Snapshot(core.Xid) core.Snapshot {
	return core.NewSnapshot(m, core.None, 1, core.MaxXid, 0)
}

// Only a manager that compacts its log may refuse an unguarded read, which then does not count.
func TestRefusedReadIsNotCounted(t *testing.T) {
	step := func(collapses bool) (units int, panicked bool) {
		r, err := readMostly().Start(alwaysTooOld{Full: spectest.New(), collapses: collapses}, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { panicked = recover() != nil }()
		return r.Worker(0).Step(nil), false
	}
	if units, panicked := step(true); units != 1 || panicked {
		t.Errorf("a step did %d transactions (panic: %v), want only the write", units, panicked)
	}
	if _, panicked := step(false); !panicked {
		t.Error("a manager that does not compact its log may refuse a read")
	}
}

func TestRefusedScanIsNotCounted(t *testing.T) {
	for _, collapses := range []bool{true, false} {
		r, err := scan().Start(alwaysTooOld{Full: spectest.New(), collapses: collapses}, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		w := r.Worker(0).(*mixWorker)
		if rows := w.Step(nil); (w.err == nil) != collapses || collapses && rows != 0 {
			t.Errorf("collapses %v: %d rows, %v", collapses, rows, w.err)
		}
	}
}

// A bareProxy wraps no optional interface.
type bareProxy struct{ core.Manager }

func (p bareProxy) Proxied() (manager, wrapper core.Manager) { return p.Manager, p }

// A worker that has lost its CPU may find its unguarded snapshot too old, also while its calls are recorded.
func TestRefusedReadBehindAProxy(t *testing.T) {
	for _, mix := range []*Mix{readMostly(), txnSnapshot(16)} {
		for _, collapses := range []bool{true, false} {
			r, err := mix.Start(bareProxy{alwaysTooOld{Full: spectest.New(), collapses: collapses}}, 1, 1)
			if err != nil {
				t.Fatal(err)
			}
			func() {
				defer func() {
					if p := recover(); (p == nil) != collapses {
						t.Errorf("%s, collapses %v: panic %v", mix.Name(), collapses, p)
					}
				}()
				for range 64 {
					r.Worker(0).Step(nil)
				}
			}()
		}
	}
}

// poor has no capabilities.
type poor struct{ core.Manager }

//ci:skip race -- It runs one goroutine at a time.
func TestMixesSayWhatTheyNeed(t *testing.T) {
	for _, l := range slices.Concat(All(), Operations()) {
		_, err := quick(l).Start(poor{spectest.New()}, 1, 1)
		if err != nil && !errors.Is(err, ErrUnsupported) {
			t.Errorf("%s: %v", l.Name(), err)
		}
		if needs := slices.Contains([]string{"retain", "rollback", "mixed", "long-readers", "guard", "serializable", "txn-horizon/oldest=required", "session-guarded", "session-horizon"}, l.Name()); needs != (err != nil) {
			t.Errorf("%s: got %v", l.Name(), err)
		}
	}
	if _, err := drive(t, autocommit(), poor{spectest.New()}, 5, true); err != nil {
		t.Errorf("autocommit on a manager without AllocateCommitted: %v", err)
	}
}

func TestTapesComeFromTheSeed(t *testing.T) {
	tape := func(seed uint64) []probe {
		r, err := readMostly().Start(spectest.New(), 2, seed)
		if err != nil {
			t.Fatal(err)
		}
		if a, b := r.Worker(0).(*mixWorker).probes, r.Worker(1).(*mixWorker).probes; a[0] == b[0] {
			t.Error("two workers have the same tape")
		}
		return r.Worker(1).(*mixWorker).probes
	}
	if a, b := tape(1), tape(1); a[7] != b[7] {
		t.Error("the same seed gave different tapes")
	}
	if a, b := tape(1), tape(2); a[7] == b[7] {
		t.Error("different seeds gave the same tape")
	}
}

func TestFind(t *testing.T) {
	for _, c := range []struct {
		name string
		n    int    // how many are found
		want string // in the error
	}{
		{"txn", 1, ""},
		{"txn-snapshot", 4, ""},
		{"txn-horizon", 2, ""},
		{"txn-snapshot/active=7", 1, ""},
		{"txn-snapshot/active=-1", 0, "between 0 and"},
		{"txn-snapshot/active=x", 0, "between 0 and"},
		{"tnx", 0, `did you mean "txn"?`},
		{"rolback", 0, `did you mean "rollback"?`},
		{"long", 0, `did you mean "long-readers"?`},
		{"zzzzzzzzzzzzzzzz", 0, "known are autocommit, txn,"},
		{"", 0, "unknown workload"},
	} {
		found, err := Find(c.name)
		if len(found) != c.n || (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("Find(%q): %d mixes, %v; want %d, %q", c.name, len(found), err, c.n, c.want)
		}
	}
}

func TestEditDistance(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want int
	}{
		{"", "", 0}, {"", "abc", 3}, {"abc", "", 3}, {"epoch", "epoch", 0}, {"epoch", "epohc", 1},
		{"epoch", "poch", 1}, {"epoch", "eppoch", 1}, {"epoch", "epach", 1}, {"kitten", "sitting", 3}, {"abcd", "badc", 2},
	} {
		if got := format.EditDistance(c.a, c.b); got != c.want {
			t.Errorf("EditDistance(%q, %q) = %d, want %d", c.a, c.b, got, c.want)
		}
	}
}

// counting counts the calls of each method.
type counting struct {
	spectest.Full
	begins, commits, snapshots, statuses, oldest, retains, releases atomic.Int64
	registered, reads, writes                                       atomic.Int64
}

func (m *counting) Begin() core.Xid { m.begins.Add(1); return m.Full.Begin() }
func (m *counting) Commit(x core.Xid) error {
	m.commits.Add(1)
	return m.Full.Commit(x)
}
func (m *counting) Snapshot(self core.Xid) core.Snapshot {
	m.snapshots.Add(1)
	return m.Full.Snapshot(self)
}
func (m *counting) Status(x core.Xid) core.Status {
	m.statuses.Add(1)
	return m.Full.Status(x)
}
func (m *counting) OldestActive() (core.Xid, bool) {
	m.oldest.Add(1)
	return m.Full.OldestActive()
}
func (m *counting) OldestRequired() (core.Xid, bool) {
	m.oldest.Add(1)
	return m.Full.OldestRequired()
}
func (m *counting) Retain(self core.Xid) core.Guard {
	m.retains.Add(1)
	return core.NewGuard(m.Full.Snapshot(self), m, 0)
}
func (m *counting) Release(uint64) bool { m.releases.Add(1); return true }
func (m *counting) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	m.registered.Add(1)
	return m.Full.BeginSerializable(x)
}
func (m *counting) RecordRead(x core.Xid, row core.RowKey) error {
	m.reads.Add(1)
	return m.Full.RecordRead(x, row)
}
func (m *counting) CommitSerializable(x core.Xid, w core.Writes, subs ...core.Xid) error {
	m.writes.Add(int64(len(w.Rows)))
	return m.Full.CommitSerializable(x, w, subs...)
}

func (m *counting) take() (n [10]int64) {
	for i, c := range []*atomic.Int64{&m.begins, &m.commits, &m.snapshots, &m.statuses, &m.oldest, &m.retains, &m.releases, &m.registered, &m.reads, &m.writes} {
		n[i] = c.Swap(0)
	}
	return n
}

// TestOperationsDoWhatTheySay: a unit of work is the calls that the summary
// names, and no others.
//
//ci:skip race -- It runs one goroutine at a time.
func TestOperationsDoWhatTheySay(t *testing.T) {
	tested := map[string]bool{}
	for _, c := range []struct {
		mix  string
		unit [10]int64 // begins, commits, snapshots, statuses, oldest, retains, releases; registered, reads, writes
	}{
		{"fresh-snapshot/active=0", [10]int64{2: 1}},
		{"fresh-snapshot/active=4096", [10]int64{2: 1}},
		{"includes-log", [10]int64{}},
		{"includes-active", [10]int64{}},
		{"includes-old", [10]int64{}},
		{"visible/active=0", [10]int64{}},
		{"visible/active=256", [10]int64{}},
		{"visible-batch/active=0", [10]int64{}},
		{"visible-batch/active=256", [10]int64{}},
		{"old-rows", [10]int64{}},
		{"txn-horizon/oldest=required", [10]int64{0: 1, 1: 1, 4: 1}},
		{"txn-horizon/oldest=active", [10]int64{0: 1, 1: 1, 4: 1}},
		{"session-txn", [10]int64{0: 1, 1: 1}},
		{"session-guarded", [10]int64{0: 1, 1: 1, 5: 1, 6: 1}},
		{"session-horizon", [10]int64{0: 1, 1: 1, 4: 1}},
		{"status", [10]int64{3: 1}},
		{"oldest-active", [10]int64{4: 1}},
		{"guard", [10]int64{5: 1, 6: 1}},
		{"writer-reader", [10]int64{1, 1, 1}},
		{"reader-writer", [10]int64{2: 1}},
		{"serializable", [10]int64{0: 1, 7: 1, 8: 4, 9: 2}},
	} {
		found, err := Find(c.mix)
		if err != nil {
			t.Fatal(err)
		}
		tested[c.mix] = true
		m := &counting{Full: spectest.New()}
		r, err := quick(found[0]).Start(m, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		m.take()
		units := int64(0)
		for range 20 {
			units += int64(r.Worker(0).Step(nil))
		}
		want := c.unit
		for i := range want {
			want[i] *= units
		}
		if found[0].Unit() == "row" {
			want[2] = units / (pagesPerScan * pageRows)
		}
		if got := m.take(); got != want {
			t.Errorf("%s: %d units made the calls %v, want %v", c.mix, units, got, want)
		}
		if _, err := r.Finish(); err != nil {
			t.Errorf("%s: %v", c.mix, err)
		}
	}
	if len(tested) != len(Operations()) {
		t.Errorf("of %d mixes %d are in the table", len(Operations()), len(tested))
	}
}

// TestWorkingSets: what is asked about lies where the summary says.
func TestWorkingSets(t *testing.T) {
	for _, c := range []struct {
		mix                    string
		below, open, committed bool // an unfinished xid lies below all of them; they are open; all but a few are committed
	}{
		{"includes-log", true, false, true},
		{"includes-active", false, true, false},
		{"includes-old", false, false, true},
		{"status", true, false, true},
	} {
		found, err := Find(c.mix)
		if err != nil {
			t.Fatal(err)
		}
		m := spectest.New()
		r, err := quick(found[0]).Start(m, 1, 1)
		if err != nil {
			t.Fatal(err)
		}
		asked := map[core.Xid]bool{}
		least, committed := core.MaxXid, 0
		w := r.Worker(0).(*mixWorker)
		for range tapeBlocks {
			for _, x := range w.nextBlock().xids {
				asked[x] = true
				least = min(least, x)
				if m.Status(x) == core.Committed {
					committed++
				}
			}
		}
		oldest, ok := m.OldestActive()
		if len(asked) != workingSet || (ok && oldest < least) != c.below || (ok && oldest == least) != c.open {
			t.Errorf("%s: %d xids from %d; the oldest active is %d, %v", c.mix, len(asked), least, oldest, ok)
		}
		if most := committed >= workingSet-youngAbort; most != c.committed || c.mix == "status" && committed == workingSet {
			t.Errorf("%s: %d of %d are committed", c.mix, committed, workingSet)
		}
	}
}

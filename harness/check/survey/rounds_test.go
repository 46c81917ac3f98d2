package survey

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
	"xidlab/harness/internal/isolation"
	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
	"xidlab/internal/test/spectest"
	"xidlab/variants/commitcache"
	"xidlab/variants/rwmutex"
)

// run surveys managers for so many runs at most.
func run(runs int, at []mvcc.Level, managers ...func() core.Manager) (*findings, error) {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	n := 0
	return survey(ctx, subject{
		Name: "subject", Managers: managers, Levels: at, Workloads: levels.Workloads, Seed: 1, Budget: time.Hour,
		Progress: func(float64, string) {
			if n++; n == runs {
				cancel()
			}
		},
	})
}

func right() core.Manager { return rwmutex.New() }

// A lenient manager registers nothing and refuses nothing: its serializable
// transactions are those of snapshot isolation.
type lenient struct {
	spectest.Full
	guards *sync.Map // by xid
}

func newLenient() core.Manager { return lenient{rwmutex.New(), &sync.Map{}} }

func (l lenient) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	g := l.Retain(x)
	l.guards.Store(x, g)
	return g.Snapshot, nil
}
func (lenient) RecordRead(core.Xid, core.RowKey) error        { return nil }
func (lenient) RecordCollectionRead(core.Xid, string) error   { return nil }
func (lenient) RecordVaultRead(core.Xid, core.VaultKey) error { return nil }
func (l lenient) CommitSerializable(x core.Xid, _ core.Writes, subs ...core.Xid) error {
	l.release(x)
	return l.CommitGroup(append([]core.Xid{x}, subs...)...)
}

func (l lenient) Rollback(x core.Xid) error {
	l.release(x)
	return l.Full.Rollback(x)
}

func (l lenient) release(x core.Xid) {
	if g, ok := l.guards.LoadAndDelete(x); ok {
		g.(core.Guard).Release()
	}
}

// A late manager retains, one time in eight, the snapshot that it retained before.
type late struct {
	spectest.Full
	mu   sync.Mutex
	n    int
	last core.Snapshot
}

func (l *late) Retain(self core.Xid) core.Guard {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.n++; l.n%8 == 0 && self == core.None {
		if g, err := l.RetainSnapshot(l.last); err == nil {
			return g
		}
	}
	g := l.Full.Retain(self)
	l.last = g.Snapshot
	return g
}

// A bare manager has no capabilities.
type bare struct{ core.Manager }

// TestSurvey: a manager that is right shows at each level what that allows, and
// nothing else; what it lacks is said.
func TestSurvey(t *testing.T) {
	r, err := run(25, allLevels, right)
	if !errors.Is(err, context.Canceled) || r.Violation != nil {
		t.Fatalf("%v, %+v", err, r.Violation)
	}
	if blind := r.Blind(); blind != nil {
		t.Errorf("%v did not show what they have to", blind)
	}
	for _, l := range r.Tallies {
		if l.Runs < 5 || l.Committed < 1000 || (l.Refused > 0) != (l.Level == mvcc.Serializable) {
			t.Errorf("%+v", l)
		}
		if l.Level == mvcc.Serializable && l.Shown != nil {
			t.Errorf("serializable transactions show %s", l.Shown[0].Name())
		}
	}
	r, err = run(25, allLevels, func() core.Manager { return bare{rwmutex.New()} })
	if !errors.Is(err, context.Canceled) || r.Violation != nil {
		t.Fatalf("%v, %+v", err, r.Violation)
	}
	if last := r.Tallies[len(r.Tallies)-1]; !last.Unsupported || last.Runs != 0 {
		t.Errorf("serializable transactions without a Serializer: %+v", last)
	}
	for _, l := range r.Tallies[:2] {
		if l.Unsupported || l.Runs == 0 || !slices.Contains(l.Skipped, "names") || slices.Contains(l.Skipped, "lists") {
			t.Errorf("a level that needs no capability: %+v", l)
		}
	}
}

// TestSurveyFinds: managers that are wrong are found out, at the level that they are
// wrong at.
func TestSurveyFinds(t *testing.T) {
	for _, c := range []struct {
		name  string
		open  func() core.Manager
		level mvcc.Level
		shows isolation.Phenomenon
	}{
		{"lenient", newLenient, mvcc.Serializable, isolation.G2},
		{"late", func() core.Manager { return &late{Full: rwmutex.New()} }, mvcc.Snapshot, isolation.GSingle},
	} {
		r, err := run(60, []mvcc.Level{c.level}, c.open)
		v := r.Violation
		if v == nil {
			t.Errorf("%s: nothing was found: %v", c.name, err)
			continue
		}
		if v.Verdict == nil || v.Level != c.level || !slices.ContainsFunc(v.Forbidden, func(a isolation.Anomaly) bool { return a.Phenomenon == c.shows }) {
			t.Errorf("%s: found %+v", c.name, v)
			continue
		}
		// Its history, written and read, shows it again.
		var text strings.Builder
		if err := v.Verdict.History.WriteText(&text); err != nil {
			t.Fatal(err)
		}
		h, err := isolation.Read("it", strings.NewReader(text.String()))
		if err != nil {
			t.Fatal(c.name, err)
		}
		again, err := isolation.Check(h)
		if err != nil || len(again.Forbidden(true)) != len(v.Forbidden) {
			t.Errorf("%s: again: %v, %+v", c.name, err, again)
		}
	}
}

// TestSurveyAgain: the seed of a violation runs it again, as the first of a survey, also
// where the managers take turns and it was not the first of them that broke.
func TestSurveyAgain(t *testing.T) {
	for _, managers := range [][]func() core.Manager{{right, newLenient}, {newLenient, right}} {
		r, err := run(200, []mvcc.Level{mvcc.Serializable}, managers...)
		v := r.Violation
		if v == nil {
			t.Fatalf("nothing was found: %v", err)
		}
		i := slices.IndexFunc(levels.Workloads, func(w levels.Workload) bool { return w.Name == v.Workload })
		again, err := survey(context.Background(), subject{
			Name: "subject", Managers: managers, Levels: []mvcc.Level{v.Level}, Workloads: levels.Workloads[i : i+1], Seed: v.Seed, Budget: time.Hour,
		})
		if w := again.Violation; err != nil || w == nil || w.Seed != v.Seed || w.Small != v.Small {
			t.Errorf("seed %d, parallel %v, again: %v, %+v", v.Seed, v.Parallel, err, w)
		}
	}
}

// TestSurveyBlind: what was given no time has shown nothing.
func TestSurveyBlind(t *testing.T) {
	r, err := survey(context.Background(), subject{
		Name: "subject", Managers: []func() core.Manager{right}, Levels: allLevels, Workloads: levels.Workloads, Seed: 1, Budget: 0,
	})
	if err != nil || len(r.Blind()) != len(allLevels) || r.Left != 2*3*len(levels.Workloads) {
		t.Errorf("%v: %d levels are blind, %d runs are left", err, len(r.Blind()), r.Left)
	}
}

// TestSurveyGoesOn: a machine that is so busy that the time is over after the first run
// gives the levels more of it, until they have shown what they have to.
func TestSurveyGoesOn(t *testing.T) { synctest.Test(t, surveyGoesOn) }

func surveyGoesOn(t *testing.T) {
	const budget = time.Second
	runs := 0
	r, err := survey(context.Background(), subject{
		Name: "subject", Managers: []func() core.Manager{right}, Levels: allLevels, Workloads: levels.Workloads, Seed: 1, Budget: budget,
		Progress: func(done float64, _ string) {
			if runs++; runs == 1 {
				time.Sleep(budget)
			} else if done != 1 {
				t.Errorf("run %d after %v of the budget", runs, done)
			}
		},
	})
	if err != nil || r.Blind() != nil || runs < 3 {
		t.Errorf("%v: after %d runs %v are blind", err, runs, r.Blind())
	}
}

// An early manager reports each commit at the first CSN.
type early struct{ *commitcache.Manager }

func (early) Sequences(core.Sequencer) bool           { return true }
func (early) CommitCSN(core.Session, core.Xid) uint64 { return 1 }
func (early) OldestCSN() uint64                       { return 0 } // keeps the vacuum within the store's invariants

// A revealing manager commits what it should roll back.
type revealing struct{ *commitcache.Manager }

func (revealing) Sequences(core.Sequencer) bool { return true }
func (m revealing) Rollback(x core.Xid) error   { return m.Commit(x) }

func TestSurveyWithAndWithoutHints(t *testing.T) {
	for hints, open := range map[bool]func() core.Manager{
		true:  func() core.Manager { return early{commitcache.New()} },
		false: func() core.Manager { return revealing{commitcache.New()} },
	} {
		r, _ := run(1, []mvcc.Level{mvcc.Snapshot}, open)
		if v := r.Violation; v == nil || v.Hints != hints {
			t.Errorf("%T: got %+v, want a violation with Hints %v", open(), v, hints)
		}
	}
}

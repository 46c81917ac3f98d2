package levels_test

import (
	"errors"
	"flag"
	"fmt"
	"math"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/internal/isolation"
	"xidlab/harness/internal/levels"
	"xidlab/harness/mvcc"
	"xidlab/internal/invariants"
	"xidlab/internal/test/idletest"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

var long = flag.Bool("long", false, "commit a million serializable transactions on each variant; takes some minutes")

// pivots is a manager with the rule to compare others with.
var pivots = variants.Variant{Name: "pivot rule", New: func() core.Manager { return levels.PivotRule(rwmutex.New()) }}

var modes = []struct{ parallel, hints bool }{{false, false}, {true, false}, {false, true}, {true, true}}

// serializers are the variants that have all that the workloads ask for.
func serializers(t *testing.T) (all []variants.Variant) {
	for _, v := range variants.All {
		_, retains := v.New().(levels.Capable)
		if _, ok := v.New().(core.Serializer); ok && retains {
			all = append(all, v)
		} else {
			t.Logf("%s lacks a capability", v.Name)
		}
	}
	return all
}

// judge returns the names of the anomalies of a run, and the first that its level
// forbids, in words.
func judge(r *levels.Result) (names []string, wrong error) {
	v, err := isolation.Check(&r.History)
	if err != nil {
		return nil, err
	}
	for _, a := range v.Anomalies {
		names = append(names, a.Name())
		if wrong == nil && a.Level.Forbids(&a, true) {
			wrong = fmt.Errorf("%s: %s\n%s", r.History.Title, a.Name(), strings.Join(a.Because, "\n"))
		}
	}
	if j := v.JudgeAsked(); wrong == nil && j.Outcome != isolation.Kept {
		wrong = fmt.Errorf("%s: %v: %s", r.History.Title, j.Outcome, j.Reason)
	}
	return names, wrong
}

// TestLevels: at each level nothing goes wrong that it forbids, and what it permits
// shows: otherwise the workloads, or their judge, would be blind.
func TestLevels(t *testing.T) {
	txns := 600
	if !testsize.Long() || invariants.Enabled {
		txns = 300
	}
	for _, c := range []struct {
		level mvcc.Level
		shows []string
	}{
		{mvcc.ReadCommitted, []string{"G-single", "G2-item", "long fork", "lost update"}},
		{mvcc.Snapshot, []string{"G2-item"}},
		{mvcc.Serializable, nil},
	} {
		for _, v := range append(serializers(t), pivots) {
			shown := map[string]bool{}
			var sum levels.Result
			for _, w := range levels.Workloads {
				for _, mode := range modes {
					m, parallel := v.Small(), mode.parallel
					r, err := levels.Run(m, levels.Config{Workload: w, Level: c.level, Txns: txns, Seed: 1,
						Parallel: parallel, Handover: true, Hints: mode.hints})
					if err == nil {
						err = idletest.Check(m)
					}
					if err != nil {
						t.Fatalf("%s: %v", v.Name, err)
					}
					names, err := judge(r)
					if err != nil {
						t.Fatalf("%s: %v", v.Name, err)
					}
					for _, n := range names {
						shown[n] = shown[n] || !parallel // only what the seed decides is required
					}
					// A worker that loses its CPU in the middle of a transaction may leave
					// nothing to the others but conflicts.
					if r.Attempts != txns || r.Committed < txns/4 && !parallel {
						t.Errorf("%s: %s: %d attempts, want %d, and %d committed", v.Name, r.History.Title, r.Attempts, txns, r.Committed)
					}
					sum.RolledBack += r.RolledBack
					sum.Conflicts += r.Conflicts
					sum.Duplicates += r.Duplicates
					sum.Retreats += r.Retreats
					sum.Removed += r.Removed
					sum.Refused = append(sum.Refused, r.Refused...)
				}
			}
			for _, n := range c.shows {
				if !shown[n] {
					t.Errorf("%s at %v: no %s shows", v.Name, c.level, n)
				}
			}
			for n := range shown { // write skew, and nothing worse
				if c.level == mvcc.Snapshot && !strings.HasPrefix(n, "G2") {
					t.Errorf("%s at %v: %s shows", v.Name, c.level, n)
				}
			}
			if sum.RolledBack == 0 || sum.Conflicts == 0 || sum.Duplicates == 0 || sum.Retreats == 0 || sum.Removed == 0 || (len(sum.Refused) > 0) != (c.level == mvcc.Serializable) {
				t.Errorf("%s at %v: something does not happen: %d rolled back, %d conflicts, %d duplicates, %d retreats, %d versions removed, %d refused",
					v.Name, c.level, sum.RolledBack, sum.Conflicts, sum.Duplicates, sum.Retreats, sum.Removed, len(sum.Refused))
			}
		}
	}
}

// TestSeed: interleaved, the seed decides everything.
func TestSeed(t *testing.T) {
	for _, w := range levels.Workloads {
		run := func(seed uint64) *levels.Result {
			r, err := levels.Run(rwmutex.New(), levels.Config{Workload: w, Level: mvcc.Serializable, Txns: 300, Seed: seed})
			if err != nil {
				t.Fatal(err)
			}
			return r
		}
		if a, b := run(1), run(1); !reflect.DeepEqual(a, b) {
			t.Errorf("%s: the same seed gave different runs", w.Name)
		}
		if a, b := run(1), run(2); reflect.DeepEqual(a.History.Txns, b.History.Txns) {
			t.Errorf("%s: different seeds gave the same run", w.Name)
		}
	}
}

// TestLong is the stress: serializable transactions by the million, in histories of
// a size that people can look at.
func TestLong(t *testing.T) {
	if !*long && !testsize.Long() {
		t.Skip("only with -long or XIDLAB_LONG=1")
	}
	const txns, chunk = 1_000_000, 10_000
	for _, v := range serializers(t) {
		t.Run(v.Name, func(t *testing.T) {
			var attempts, committed, refused int
			m := v.New()
			for seed := uint64(1); committed < txns; seed++ {
				w := levels.Workloads[int(seed)%len(levels.Workloads)]
				if seed%100 == 0 { // its memory is not what is tested
					m = v.New()
				}
				r, err := levels.Run(m, levels.Config{Workload: w, Level: mvcc.Serializable, Txns: chunk, Seed: seed,
					Parallel: seed%2 == 0, Hints: seed/uint64(len(levels.Workloads))%2 == 1})
				if err == nil {
					_, err = judge(r)
				}
				if err != nil {
					t.Fatal(err)
				}
				attempts, committed, refused = attempts+r.Attempts, committed+r.Committed, refused+len(r.Refused)
			}
			t.Logf("%d attempts, %d committed, %d refused", attempts, committed, refused)
		})
	}
}

func TestZipf(t *testing.T) {
	const n, draws = 100, 200_000
	rng := rand.New(rand.NewPCG(1, 1))
	for _, c := range []struct{ skew, first, tenth float64 }{
		{0, 0.01, 0.01},
		{0.99, 0.1895, 0.1895 / 9.772}, // 10^0.99
	} {
		var hits [n]int
		z := levels.NewZipf(n, c.skew)
		for range draws {
			hits[z.Draw(rng)]++
		}
		for i, want := range map[int]float64{0: c.first, 9: c.tenth} {
			if got := float64(hits[i]) / draws; math.Abs(got-want) > want/10 {
				t.Errorf("skew %v: %d is drawn with likelihood %.4f, want %.4f", c.skew, i, got, want)
			}
		}
		all := z.Distinct(rng, n)
		slices.Sort(all)
		if len(slices.Compact(all)) != n {
			t.Errorf("skew %v: of %d different numbers some are the same", c.skew, n)
		}
	}
	if _, err := levels.Run(rwmutex.New(), levels.Config{Workload: levels.Rows(4, 2, 0), Keys: 5}); err == nil {
		t.Error("6 different rows of 5")
	}
}

// TestPivotRuleMisuse: what is registered is finished by CommitSerializable or
// Rollback.
func TestPivotRuleMisuse(t *testing.T) {
	m := pivots.New()
	p := m.(core.Serializer)
	x := m.Begin()
	if err := p.RecordRead(x, core.RowKey{}); !errors.Is(err, core.ErrNotRegistered) {
		t.Error(err)
	}
	if _, err := p.BeginSerializable(x); err != nil {
		t.Fatal(err)
	}
	if _, err := p.BeginSerializable(x); !errors.Is(err, core.ErrRegistered) {
		t.Error(err)
	}
	if err := m.Commit(x); !errors.Is(err, core.ErrRegistered) {
		t.Error(err)
	}
	if err := p.CommitSerializable(x, core.Writes{Vault: []core.VaultKey{{Whole: true}}}); !errors.Is(err, core.ErrWholeScope) {
		t.Error(err)
	}
	if err := m.Rollback(x); err != nil {
		t.Error(err)
	}
	if err := p.CommitSerializable(x, core.Writes{}); !errors.Is(err, core.ErrNotRegistered) {
		t.Error(err)
	}
	if _, err := p.BeginSerializable(x); !errors.Is(err, core.ErrNotActive) {
		t.Error(err)
	}
}

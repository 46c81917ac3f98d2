//go:build sim

package stress

import (
	"bytes"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/linear"
	"xidlab/harness/internal/workload"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/sched"
	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testsize"
)

// sampled maps the mutants that the quick test tries to a script that kills each.
var sampled = map[string]string{
	"rwmutex/checkpoint-in-two-holds": "stress/checkpoints", "epoch/includes-unpushed": "stress/everything",
	"epoch/cutoff-after": "stress/everything", "CutoffIgnoresGuards": "stress/everything",
	"AbortedVisible": "stress/everything", "OwnerStays": "stress/everything", "ObservesTooMuch": "stress/everything",
}

// The long test also tries all other mutants of this layer. Some of those die only of another workload.
func TestProofsOfMutants(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	defer sched.Perturb(1)()
	for _, m := range mutant.All {
		killer := sampled[m.Name]
		if killer == "" && !(testsize.Long() && m.Claims.Has(mutant.Stress)) {
			continue
		}
		cfg := Config{Manager: m.New, Modes: []Mode{{Workers: 2}, {Workers: 4}}, Rounds: 10, Steps: 2, Interleave: true}
		for _, s := range Scripts() {
			if s.Name() == killer {
				cfg.Loads, cfg.Rounds = []workload.Load{s}, 10_000
				break
			}
			cfg.Loads = append(cfg.Loads, s)
		}
		off := m.Switch()
		r, err := Run(t.Context(), cfg)
		if off(); err != nil || r.Violation == nil && killer != "" {
			t.Errorf("%s has survived: %v", m.Name, err)
		} else if v := r.Violation; v != nil && !v.Breach {
			proves(t, m.Name, v.Proof, v.History)
		}
	}
}

// proves objects to a violation that names many operations, or such that do
// not prove it: with nothing but what began, ended or took the transactions and
// snapshots that they are about they must be a violation by themselves. (What
// blocks or panics is seen by nobody but the stress.)
func proves(t *testing.T, mutant string, v *linear.Violation, all *history.History) {
	t.Helper()
	if n := len(v.Ops); n == 0 || n > 8 {
		t.Errorf("%s: %d operations are named: %s", mutant, n, v.Text)
	}
	if strings.Contains(v.Text, "has not returned") {
		return
	}
	named, xids, snaps := map[int]bool{}, map[core.Xid]bool{}, map[uint64]bool{}
	for _, o := range v.Ops {
		named[o.Index] = true
		op := &all.Ops[o.Index]
		snaps[op.Of], snaps[op.Snap] = true, true
		xids[op.Xid], xids[op.Other] = true, true
		if op.Kind == history.CommitGroup {
			for _, x := range op.Set {
				xids[x] = true
			}
		}
	}
	for _, digits := range regexp.MustCompile(`\d+`).FindAllString(v.Text, -1) {
		x, _ := strconv.ParseUint(digits, 10, 64)
		xids[core.Xid(x)] = true
	}
	for i := len(all.Ops) - 1; i >= 0; i-- { // what a guard was made of
		if o := &all.Ops[i]; o.Snap != 0 && snaps[o.Snap] {
			snaps[o.Of] = true
		}
	}
	part := &history.History{Header: all.Header}
	for i, o := range all.Ops {
		keep := named[i]
		switch o.Kind {
		case history.Begin, history.AllocateCommitted, history.Commit, history.Rollback:
			keep = keep || o.Granted() && xids[o.Xid]
		case history.CommitGroup:
			keep = keep || o.Granted() && slices.ContainsFunc(o.Set, func(x core.Xid) bool { return xids[x] })
		case history.Snapshot, history.Retain, history.RetainSnapshot:
			keep = keep || o.Granted() && snaps[o.Snap]
		}
		if keep {
			part.Ops = append(part.Ops, o)
		}
	}
	if got := linear.Check(part); got.Violation == nil {
		var b bytes.Buffer
		_ = part.WriteText(&b)
		t.Errorf("%s: the operations that are named prove nothing: %s\n%s", mutant, v.Text, b.String())
	}
}

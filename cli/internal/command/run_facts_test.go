package command

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

type guardsOnly interface {
	core.Manager
	core.Retainer
}

func TestRunRecordsFacts(t *testing.T) {
	dir := t.TempDir()
	expect := withRivals(t, variants.Variant{Name: "engine", New: enginetest.Options{}.New},
		variants.Variant{Name: "epoch-mine", New: func() core.Manager { return struct{ guardsOnly }{rwmutex.New()} }})
	expect(oneSample+"-plots=false -details -o "+dir+" -workload ycsb-b/rows=1000,pgbench-mixed "+
		"-variant sharded/shards=4,epoch-tsc,osic,engine,epoch-mine", 0,
		"epoch-mine cannot do savepoints, unique keys, pins, recovery or serializable transactions.",
		"engine ran only through sessions", "osic cannot do Status, savepoints, unique keys, shared snapshots, pins")
	r := loadRun(t, resultFile(t, dir))
	for variant, want := range map[string]evidence.DesignFacts{
		"sharded/shards=4": {Family: "sharded", Defaults: "/shards=2"},
		"epoch-tsc":        {Family: "epoch", Defaults: "/padding=true"},
		"osic":             {Family: "osic", Lacks: r.Designs.Of("engine").Facts.Lacks},
		"epoch-mine": {Family: "epoch-mine",
			Lacks: "core.GroupCommitter,core.KeyReserver,core.Pinner,core.Recoverer,core.Serializer"},
	} {
		if got := r.Designs.Of(variant).Facts; got != want {
			t.Errorf("%s: %+v, want %+v", variant, got, want)
		}
	}
	rows := r.Measured()
	if store, trace := rows[0].Facts, rows[len(rows)-1].Facts; !strings.Contains(store.Defaults, "/reads=95/") ||
		trace.Reduces != "pgbench-mixed" || !r.Facts.Named || r.Scorecard {
		t.Errorf("the store has %+v, the trace %+v, and the run %+v", store, trace, r.Facts)
	}
}

func TestOwnMixDecides(t *testing.T) {
	dir := t.TempDir()
	out, _ := succeed(t, brief(dir, strings.Fields(
		"-slices 1 -workload ycsb-a/rows=1000/reads=99 -store -rows 1000 -variant rwmutex,epoch -rate 2k")...)...)
	contains(t, strings.Join(strings.Fields(out), " "), "on ycsb-a/rows=1000/reads=99 at 1 thread")
	if facts := loadRun(t, resultFile(t, dir)).Store[0].Facts; facts.Kind != measured.KindStore {
		t.Errorf("the store stage has the facts %+v", facts)
	}
}

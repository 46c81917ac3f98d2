//go:build sim

package search

import (
	"context"
	"os"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/internal/sched"
	"xidlab/variants"
)

func TestMain(m *testing.M) {
	Serve(os.Stdout, append(variants.All,
		variants.Variant{Name: "hanging", New: func() core.Manager { select {} }},
		variants.Variant{Name: "recursing", New: recurse},
		variants.Variant{Name: "exiting", New: func() core.Manager { os.Exit(3); return nil }},
	), nil)
	m.Run()
}

// TestWorkers: a process that hangs, or ends, or is asked for nonsense, is told
// from one that finds nothing.
func TestWorkers(t *testing.T) {
	start := func() *process {
		w, err := startWorker(nil)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(w.end)
		return w
	}
	search := searchJob{Layer: layerExplore, Variant: "epoch", Program: explore.Programs[0], Limit: time.Hour}

	w := start()
	if o, alive := w.do(t.Context(), &searchJob{Layer: layerExplore, Variant: "nobody"}, grace); !alive || !strings.Contains(o.Error, "nobody") {
		t.Errorf("nonsense: %+v, alive %v", o, alive)
	}
	if o, alive := w.do(t.Context(), &search, grace); !alive || o.Error != "" || !o.Stats.Complete {
		t.Errorf("after that: %+v, alive %v", o, alive)
	}
	w.cmd.Process.Kill()
	if o, alive := w.do(t.Context(), &search, grace); alive || o.Error != "" || !strings.Contains(o.NoVerdict, "process ended") {
		t.Errorf("killed: %+v, alive %v", o, alive)
	}

	search.Config, search.Limit = sched.Config{Strategy: sched.Random}, time.Hour
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if o, alive := start().do(ctx, &search, grace); alive || o.Error != "" {
		t.Errorf("interrupted: %+v, alive %v", o, alive)
	}
	if o, alive := start().do(t.Context(), &search, 50*time.Millisecond-search.Limit); alive || o.Error != "it hangs" {
		t.Errorf("late: %+v, alive %v", o, alive)
	}
}

func TestHangEndsTheVariant(t *testing.T) {
	job := searchJob{Layer: layerExplore, Variant: "hanging", Program: explore.Programs[0]}
	outcomes, err := workerPool{Processes: 1, Least: time.Millisecond, grace: time.Millisecond}.Run(t.Context(), []searchJob{job, job}, func(*searchJob, *outcome) {})
	if err != nil || outcomes[0].NoVerdict != hangs || outcomes[1] != nil {
		t.Errorf("%v: %+v, then %+v", err, outcomes[0], outcomes[1])
	}
}

func recurse() core.Manager {
	if len(os.Args) == 0 { // never; staticcheck refuses a recursion without an end
		return nil
	}
	return struct{ core.Manager }{recurse()}
}

func TestWhoseCrash(t *testing.T) {
	var jobs []searchJob
	for _, name := range []string{"recursing", "exiting", "rwmutex"} {
		jobs = append(jobs, searchJob{Layer: layerExplore, Variant: name, Program: explore.Programs[0]})
	}
	jobs[2].Config.Strategy = -1 // the model checker panics
	o, err := workerPool{Processes: 1, Budget: time.Hour}.Run(t.Context(), jobs, func(*searchJob, *outcome) {})
	if err != nil || !strings.Contains(o[0].Error, "in search.recurse (pool_test.go") || !strings.Contains(o[1].Error, "exit status 3") ||
		o[2].Error != "" || !strings.Contains(o[2].NoVerdict, sched.OwnFault) {
		t.Errorf("%v\n%+v\n%+v\n%+v", err, o[0], o[1], o[2])
	}
}

//go:build sim

package search

import (
	"context"
	"log"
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
	if IsWorker() {
		w := Worker{Variants: append(variants.All, variants.Variant{Name: "hanging", New: func() core.Manager { select {} }})}
		log.Fatal(w.Serve(os.Stdin, os.Stdout))
	}
	m.Run()
}

// TestWorkers: a process that hangs, or ends, or is asked for nonsense, is told
// from one that finds nothing.
func TestWorkers(t *testing.T) {
	start := func() *process {
		w, err := startWorker()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(w.end)
		return w
	}
	search := Job{Layer: layerExplore, Variant: "epoch", Program: explore.Programs[0], Limit: time.Hour}

	w := start()
	if o, alive := w.do(t.Context(), &Job{Layer: layerExplore, Variant: "nobody"}, grace); !alive || !strings.Contains(o.Error, "nobody") {
		t.Errorf("nonsense: %+v, alive %v", o, alive)
	}
	if o, alive := w.do(t.Context(), &search, grace); !alive || o.Error != "" || !o.Stats.Complete {
		t.Errorf("after that: %+v, alive %v", o, alive)
	}
	w.cmd.Process.Kill()
	if o, alive := w.do(t.Context(), &search, grace); alive || !strings.Contains(o.Error, "the process ended") {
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
	job := Job{Layer: layerExplore, Variant: "hanging", Program: explore.Programs[0]}
	outcomes, err := Pool{Processes: 1, grace: time.Millisecond}.Run(t.Context(), []Job{job, job}, func(*Job, *Outcome) {})
	if err != nil || outcomes[0].NoVerdict != hangs || outcomes[1] != nil {
		t.Errorf("%v: %+v, then %+v", err, outcomes[0], outcomes[1])
	}
}

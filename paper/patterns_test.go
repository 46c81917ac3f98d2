package main

import (
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/sample"
	"xidlab/internal/test/scorecardtest"
)

func TestPatterns(t *testing.T) {
	run := sample.Run()
	run.Command = append(run.Command, "-variant=rwmutex,sharded,epoch", "-workload=patterns")
	add := func(workload string, threads, samples int, sharded, epoch float64) {
		run.Rows = append(run.Rows, scorecardtest.Row("rwmutex", workload, threads, samples, 1),
			scorecardtest.Row("sharded", workload, threads, samples, 1/sharded),
			scorecardtest.Row("epoch", workload, threads, samples, 1/epoch))
	}
	add("pin", 1, 9, 1, 0.5)
	add("pin", 2, 9, 3, 0.5)
	add("prune", 1, 9, 1, 8)
	add("prune", 2, 3, 1, 2)
	add("vacuum", 1, 9, 1, 0.25)
	for i := range run.Rows[12].Slices { // only the baseline of vacuum is disturbed
		run.Rows[12].Slices[i].Contamination.Steal = time.Second
	}
	e := &engine{store: &store{files: []*file{{step: match(run.Command), run: run}}}}

	const (
		head   = "| pattern | `sharded`, 1 | `sharded`, 2 | `epoch`, 1 | `epoch`, 2 |\n|---|--:|--:|--:|--:|\n"
		pin    = "| `pin` | 1.0 | 3.0 | 0.50 | 0.50 |\n"
		prune  = "| `prune` | 1.0 | 1.0† | 8.0 | 2.0† |\n"
		vacuum = "| `vacuum` | 1.0† | – | 0.25† | – |\n"
		mean   = "| geometric mean of all 3 | 1.0 | 1.7† | 1.0 | 1.0† |\n\n† Unreliable"
	)
	for option, want := range map[string]string{"": pin + prune + vacuum, " above=2.5": pin + prune, " above=4": prune} {
		if v, err := e.eval(`table patterns "P."` + option); err != nil || !strings.Contains(v.text, head+want+mean) {
			t.Errorf("%q: %v\n%s", option, err, v.text)
		}
	}
	if _, err := e.eval(`table patterns "P." above=much`); err == nil {
		t.Error("a limit that is no number is accepted")
	}

	out := &cells{e: e}
	f := e.store.files[0]
	ratios := testing.AllocsPerRun(3, func() { out.patternTimes(f, "sharded"); out.patternTimes(f, "epoch") })
	if table := testing.AllocsPerRun(3, func() { _, _ = e.eval(`table patterns "P."`) }); table > 3*ratios {
		t.Errorf("the table takes %v allocations, but its ratios only %v", table, ratios)
	}
	if got := out.worstPattern(); out.err != nil || !strings.HasSuffix(got, "`prune`, it takes 8.0× the time of `rwmutex`.") {
		t.Errorf("%q, %v", got, out.err)
	}
	run.Rows = run.Rows[1:]
	if got := out.worstPattern(); out.err == nil {
		t.Errorf("a pattern without the baseline gives %q", got)
	}
}

package experiment

import (
	"fmt"
	"io"
	"slices"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/stats"
)

// Count returns how often the gate was right in the records of a self-test.
func Count(h Header, records []Record) *evidence.SelfTest {
	e := &evidence.SelfTest{
		Threshold: h.Rule.Threshold, Alpha: h.Rule.Alpha, Slowdown: h.Slow, Seed: h.Seed,
		BudgetSeconds: h.Budget.Seconds(), SliceSeconds: h.Slice.Seconds(), LongSeconds: h.Long.Seconds(),
		MostFalse: mostFalse, MostLost: mostLost,
	}
	var took time.Duration
	runs, blocks, dropped := 0, 0, 0
	for _, r := range records {
		if costs := map[Cost]*evidence.Tally{Periodic: &e.Periodic, OneTime: &e.OneTime}[r.Cost]; costs != nil {
			addVerdict(r.Verdict, false, costs, nil)
			continue
		}
		runs, took = runs+1, took+r.Took
		addVerdict(r.Verdict, r.Slowed, &e.SameRuns, &e.SlowedRuns)
		for _, b := range r.Benchmarks {
			i := slices.IndexFunc(e.Benchmarks, func(x evidence.Bench) bool { return x.Name == b.Name })
			if i < 0 {
				i, e.Benchmarks = len(e.Benchmarks), append(e.Benchmarks, evidence.Bench{Name: b.Name})
			}
			addVerdict(b.Verdict, b.Slowed, &e.Benchmarks[i].Same, &e.Benchmarks[i].Slowed)
			addVerdict(b.Verdict, b.Slowed, &e.OtherBench, &e.SlowedBench)
			blocks, dropped = blocks+b.Blocks, dropped+b.Dropped
		}
	}
	e.MeanSeconds = (took / time.Duration(max(runs, 1))).Seconds()
	e.BlocksPerRun = float64(blocks) / float64(max(runs, 1))
	e.DroppedShare = float64(dropped) / float64(max(blocks+dropped, 1))
	e.Verdict = string(judgeRates(e))
	return e
}

// addVerdict adds a verdict to one of two tallies.
func addVerdict(v Verdict, slowed bool, to, ifSlowed *evidence.Tally) {
	if slowed {
		to = ifSlowed
	}
	switch v {
	case Pass:
		to.Pass++
	case Fail:
		to.Fail++
	case Inconclusive:
		to.Inconclusive++
	}
}

func share(n int, of evidence.Tally) float64 { return float64(n) / float64(max(of.All(), 1)) }

// The maximum error rates that a self-test accepts.
const (
	mostFalse = 0.01 // fraction of unchanged runs that FAIL
	mostLost  = 0.05 // fraction of slowed runs, and of slowed benchmarks, that PASS
)

// tooManyLost is a one-sided binomial test at the 5 % level: a gate that passes the share mostLost
// of all slowdowns would rarely pass so many of these.
func tooManyLost(slowed evidence.Tally) bool {
	const level = 0.05 + 1e-9 // one of one is exactly at the level
	return 1-stats.AtMost(slowed.Pass-1, slowed.All(), mostLost) <= level
}

// judgeRates returns FAIL if the rate of false FAILs exceeds its limit, or if a binomial test shows that
// the rate of false PASSes does. It returns INCONCLUSIVE if most runs are inconclusive.
func judgeRates(e *evidence.SelfTest) Verdict {
	same, slowed, periodic, once := e.SameRuns, e.SlowedRuns, e.Periodic, e.OneTime
	switch {
	case share(same.Fail, same) > mostFalse, tooManyLost(slowed), tooManyLost(e.SlowedBench),
		tooManyLost(periodic), share(once.Fail, once) > mostFalse:
		return Fail
	case share(periodic.Inconclusive, periodic)+share(once.Inconclusive, once) > 1,
		2*(same.Inconclusive+slowed.Inconclusive) > same.All()+slowed.All():
		return Inconclusive
	}
	return Pass
}

// WriteRates writes the result of a self-test as a text table.
func WriteRates(out io.Writer, e *evidence.SelfTest) error {
	w := format.RightColumns(out)
	fmt.Fprint(w, "\tPASS\tFAIL\tINCONCLUSIVE\t\n")
	row := func(name string, of evidence.Tally, what string) {
		if of.All() > 0 {
			fmt.Fprintf(w, "%s\t%d\t%d\t%d\t  %.1f %% %s\n", name, of.Pass, of.Fail, of.Inconclusive, 100*share(of.Fail, of), what)
		}
	}
	row("runs, A against A", e.SameRuns, "false FAIL, at most 1 %")
	row("runs, A against A slowed", e.SlowedRuns, "found, at least 95 %")
	row("slowed benchmarks", e.SlowedBench, "found")
	row("other benchmarks", e.OtherBench, "false FAIL")
	row("runs with a periodic cost", e.Periodic, "found, at least 95 %")
	row("runs with a one-time cost", e.OneTime, "false FAIL, at most 1 %")
	if err := w.Flush(); err != nil {
		return err
	}
	took := time.Duration(e.MeanSeconds * float64(time.Second)).Round(time.Second / 10)
	_, err := fmt.Fprintf(out, "slowed: a third of the benchmarks, by %s; %v per run\n", signed(e.Slowdown), took)
	return err
}

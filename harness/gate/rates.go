package gate

import (
	"fmt"
	"io"
	"time"

	"xidlab/internal/stats"

	"xidlab/internal/format"
)

// Rates counts the gate's verdicts in a self-test.
type Rates struct {
	Runs         map[bool]map[Verdict]int // verdicts of the runs without a slowdown, and with one
	Slowed, Same map[Verdict]int          // verdicts of benchmarks, over all runs
	Took         time.Duration            // mean duration of a run

	Costs map[Cost]map[Verdict]int // verdicts of the runs with a periodic or one-time cost, which the fields above leave out
}

// Count computes the rates from the records.
func Count(records []Record) Rates {
	r := Rates{Runs: map[bool]map[Verdict]int{false: {}, true: {}}, Slowed: map[Verdict]int{}, Same: map[Verdict]int{}}
	r.Costs = map[Cost]map[Verdict]int{Periodic: {}, OneTime: {}}
	runs := 0
	for _, rec := range records {
		if verdicts := r.Costs[rec.Cost]; verdicts != nil {
			verdicts[rec.Verdict]++
			continue
		}
		runs++
		r.Runs[rec.Slowed][rec.Verdict]++
		r.Took += rec.Took
		for _, b := range rec.Benchmarks {
			if b.Slowed {
				r.Slowed[b.Verdict]++
			} else {
				r.Same[b.Verdict]++
			}
		}
	}
	r.Took /= time.Duration(max(runs, 1))
	return r
}

func share(n int, of map[Verdict]int) float64 {
	return float64(n) / float64(max(of[Pass]+of[Fail]+of[Inconclusive], 1))
}

// The maximum error rates that a self-test accepts.
const (
	MostFalse = 0.01 // fraction of unchanged runs that FAIL
	MostLost  = 0.05 // fraction of slowed runs, and of slowed benchmarks, that PASS
)

// tooManyLost is a one-sided binomial test at the 5 % level: a gate that passes the share MostLost
// of all slowdowns would rarely pass so many of these.
func tooManyLost(slowed map[Verdict]int) bool {
	const level = 0.05 + 1e-9 // one of one is exactly at the level
	return 1-stats.AtMost(slowed[Pass]-1, slowed[Pass]+slowed[Fail]+slowed[Inconclusive], MostLost) <= level
}

// Verdict returns FAIL if the rate of false FAILs exceeds its limit, or if a binomial test shows that
// the rate of false PASSes does. It returns INCONCLUSIVE if most runs are inconclusive.
func (r Rates) Verdict() Verdict {
	same, slowed := r.Runs[false], r.Runs[true]
	periodic, once := r.Costs[Periodic], r.Costs[OneTime]
	switch {
	case share(same[Fail], same) > MostFalse, tooManyLost(slowed), tooManyLost(r.Slowed):
		return Fail
	case tooManyLost(periodic), share(once[Fail], once) > MostFalse:
		return Fail
	case share(periodic[Inconclusive], periodic)+share(once[Inconclusive], once) > 1:
		return Inconclusive
	case 2*(same[Inconclusive]+slowed[Inconclusive]) > same[Pass]+same[Fail]+same[Inconclusive]+slowed[Pass]+slowed[Fail]+slowed[Inconclusive]:
		return Inconclusive
	}
	return Pass
}

// Write writes the rates as a text table.
func (r Rates) Write(out io.Writer, slowdown float64) error {
	w := format.RightColumns(out)
	fmt.Fprint(w, "\tPASS\tFAIL\tINCONCLUSIVE\t\n")
	for _, row := range []struct {
		name  string
		of    map[Verdict]int
		which Verdict
		what  string
	}{
		{"runs, A against A", r.Runs[false], Fail, "false FAIL, at most 1 %"},
		{"runs, A against A slowed", r.Runs[true], Fail, "found, at least 95 %"},
		{"slowed benchmarks", r.Slowed, Fail, "found"},
		{"other benchmarks", r.Same, Fail, "false FAIL"},
		{"runs with a periodic cost", r.Costs[Periodic], Fail, "found, at least 95 %"},
		{"runs with a one-time cost", r.Costs[OneTime], Fail, "false FAIL, at most 1 %"},
	} {
		if share(1, row.of) == 1 && row.of[Pass]+row.of[Fail]+row.of[Inconclusive] == 0 {
			continue
		}
		fmt.Fprintf(w, "%s\t%d\t%d\t%d\t  %.1f %% %s\n", row.name, row.of[Pass], row.of[Fail], row.of[Inconclusive], 100*share(row.of[row.which], row.of), row.what)
	}
	if err := w.Flush(); err != nil {
		return err
	}
	_, err := fmt.Fprintf(out, "slowed: a third of the benchmarks, by %s; %v per run\n", signed(slowdown), r.Took.Round(time.Second/10))
	return err
}

//go:build sim

package starvation

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/catalog"
	"xidlab/internal/sched"
	"xidlab/internal/test/testfile"
	"xidlab/variants"
)

// TestRetries measures the retries of epoch, and compares them with the documented table.
func TestRetries(t *testing.T) {
	const file = "../../../../results/listings/retries.md"
	const heading = "| operation | alone | added by one interruption | completes from period |"
	table := "\n|---|--:|--:|--:|"
	for _, op := range catalog.Operations {
		table += retryRow(t, op)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(text), heading)
	documented, after, _ := strings.Cut(rest, "\n\n")
	if found && *testfile.Update {
		testfile.Write(t, file, before+heading+table+"\n\n"+after)
	} else if documented != table {
		t.Errorf("%s is out of date: run this test with -update to write\n%s%s", file, heading, table)
	}
}

// retryRow returns the row of op, or "" if it completes however often it is interrupted.
func retryRow(t *testing.T, op catalog.Operation) string {
	const limit = 1000
	epoch := variants.All[slices.IndexFunc(variants.All, func(v variants.Variant) bool { return v.Name == "epoch" })]
	crowd := []thread{writer}
	for _, t := range threads {
		if t.name == "reads" || t.name == "horizons" {
			crowd = append(crowd, t)
		}
	}
	steps := func(first, period int) int {
		p := sched.NewPacer()
		defer p.Close()
		f := scenario{op, catalog.States[0], background{threads: crowd}}.start(p, epoch.Small())
		n, _ := p.Call(sched.Pace{First: first, Period: period, Limit: limit}, op.Prepare(f))
		if f.Err != nil {
			t.Fatalf("%s: %v", op.Name, f.Err)
		}
		return n
	}
	if steps(1, 1) < limit {
		return ""
	}
	alone := steps(limit, limit)
	longest := func(period int) (n int) {
		for first := range alone {
			n = max(n, steps(first, period))
		}
		return n
	}
	period := Period
	for longest(period) < limit {
		period--
	}
	if period == Period {
		t.Errorf("%s starves at period %d", op.Name, period)
	}
	return fmt.Sprintf("\n| `%s` | %d | %d | %d |", op.Name, alone, longest(limit)-alone, period+1)
}

package experiment

import (
	"strings"
	"testing"
	"time"

	"xidlab/harness/gate/internal/benchout"
	"xidlab/harness/gate/internal/build"
)

// Every pair of statuses has one outcome. The flags excuse only a missing benchmark.
func TestPlace(t *testing.T) {
	// Rows are the base, columns the working tree: absent, works, skips, fails, unlisted.
	// Letters: compared, new, removed, skipped, error, inconclusive.
	for allow, table := range map[bool][]string{
		false: {"-ENEI", "ECEEI", "RESEI", "EEEEE", "IIIEI"},
		true:  {"-NNEI", "RCEEI", "RESEI", "REEEE", "IIIEI"},
	} {
		for a, row := range table {
			for b, want := range row {
				if want == '-' {
					continue
				}
				e := &Experiment{Options: Options{AllowNew: allow, AllowRemoved: allow}, sides: &build.Sides{Trees: [2]*build.Tree{{}, {}}}}
				e.place(&candidate{sides: [2]entry{{status: status(a)}, {status: status(b)}}})
				got := strings.Repeat("C", len(e.Benchmarks)) + strings.Repeat("N", len(e.New)) + strings.Repeat("R", len(e.Removed)) + strings.Repeat("S", len(e.Skipped))
				for _, r := range e.unjudged {
					got += string(r.Verdict[0])
				}
				if got != string(want) {
					t.Errorf("statuses %d and %d, allowed %v: %q, want %c", a, b, allow, got, want)
				}
			}
		}
	}
}

// Every sample of a sub-benchmark pays for the set-up of its siblings.
func TestListedCosts(t *testing.T) {
	var now time.Time
	p := &pass{runner: runner{now: func() time.Time { return now }}, between: map[string]time.Duration{}, out: benchout.Transcript{Result: benchout.Metrics{}}}
	for _, x := range []struct {
		after      time.Duration
		kind, name string
	}{{1, "=== RUN", "X"}, {10, "=== RUN", "X/a"}, {100, "=== NAME", ""}, {1000, "=== RUN", "X/b"}, {200, "=== NAME", ""}} {
		now = now.Add(x.after)
		p.event(x.kind, x.name)
	}
	if p.overhead != 1 || p.between["X"] != 1000 || p.entries[0].cost != 110 || p.entries[1].cost != 210 {
		t.Errorf("%v, %v, %+v", p.overhead, p.between, p.entries)
	}
}

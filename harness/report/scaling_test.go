package report

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testtext"
)

// machine returns a synthetic default run with four variants.
func machine(cpus int) *measured.Run {
	r := scorecardtest.Machine(cpus)
	return r.Without(r.Variants()[4:])
}

func TestCurveFollowsTheVerdict(t *testing.T) {
	old, ends := machine(4), machine(4)
	old.Curve, ends.Curve = nil, nil
	ends.Rows = slices.DeleteFunc(ends.Rows, func(row measured.Row) bool { return row.Workload == "txn" })
	saved := regexp.MustCompile(`data-file="([^"]*)\.svg"`)
	for run, want := range map[*measured.Run]string{
		machine(1): "[scorecard]", machine(12): "[scorecard scaling]", machine(64): "[scorecard scaling]",
		machine(192): "[scorecard scaling]", old: "[scorecard throughput-txn]", ends: "[scorecard]",
	} {
		r := of(t, run)
		r.Sections = nil // they are slow to draw
		var plots []string
		for _, m := range saved.FindAllStringSubmatch(written(t, WriteHTML, r), -1) {
			plots = append(plots, m[1])
		}
		if fmt.Sprint(plots) != want {
			t.Errorf("%d CPUs: the report opens with %v, want %s", run.Env.CPUs(), plots, want)
		}
		if md := written(t, WriteMarkdown, r); r.Curve != nil && !strings.Contains(md, r.Curve.Chart.Title()) {
			t.Errorf("%d CPUs: the Markdown lacks the curve", run.Env.CPUs())
		}
	}
}

func TestFitsAreInTables(t *testing.T) {
	for cpus, peak := range map[int]string{4: "", 12: "over 12", 64: "43"} {
		var got, want []richText
		for _, s := range of(t, machine(cpus)).Sections {
			for _, b := range s.Blocks {
				if table, ok := b.(*dataTable); ok && table.Fold == "Scalability fits" {
					epoch := slices.IndexFunc(table.Columns, func(c tableColumn) bool { return c.Variant == "epoch" })
					for _, row := range table.Rows {
						got = append(got, row.Cells[epoch].Text)
					}
				}
			}
		}
		if peak != "" { // four counts are too few
			want = slices.Repeat([]richText{"0.06", "0.0005", richText(peak)}, 4) // for the store's workloads and txn
		}
		if !slices.Equal(got, want) {
			t.Errorf("%d CPUs: epoch has %q, want %q", cpus, got, want)
		}
	}
}

func TestReportNamesTheCPUsInUse(t *testing.T) {
	r := machine(1)
	r.Env.Online, r.Env.Allowed, r.Env.GOMAXPROCS, r.Facts = "0-63", "0-63", 64, measured.RunFacts{Procs: 1}
	md := written(t, WriteMarkdown, of(t, r))
	testtext.Contains(t, md, "limited to 1", "GOMAXPROCS 1", "beyond 1 CPU")
}

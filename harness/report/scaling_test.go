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

func TestPlotsThatFollowTheVerdict(t *testing.T) {
	named := func(cpus int, edit func(*measured.Run)) *measured.Run {
		r := machine(cpus)
		r.Facts.Named = true
		edit(r)
		return r
	}
	drawn := regexp.MustCompile(`data-plot="([^"]*)"`)
	for run, want := range map[*measured.Run]string{
		scorecardtest.Review(2):                           "[slide-1-choice slide-2-threads slide-3-time slide-4-padding slide-5-latency]",
		named(1, func(*measured.Run) {}):                  "[scorecard]",
		named(64, func(*measured.Run) {}):                 "[scorecard scaling]",
		named(4, func(r *measured.Run) { r.Curve = nil }): "[scorecard throughput-txn]",
		named(4, func(r *measured.Run) {
			r.Curve, r.Rows = nil, slices.DeleteFunc(r.Rows, func(row measured.Row) bool { return row.Workload == "txn" })
		}): "[scorecard]",
	} {
		r := of(t, run)
		r.Sections = nil // they are slow to draw
		var plots []string
		for _, m := range drawn.FindAllStringSubmatch(written(t, WriteHTML, r), -1) {
			plots = append(plots, m[1])
		}
		if md := written(t, WriteMarkdown, r); fmt.Sprint(plots) != want || strings.Count(md, "<summary>") != len(plots) {
			t.Errorf("%d CPUs: the report opens with %v, want %s, and the Markdown is\n%s", run.Env.CPUs(), plots, want, md)
		}
	}
}

func TestTheReportOfADefaultRunIsShort(t *testing.T) {
	r := of(t, scorecardtest.Review(2))
	var sections []string
	for _, s := range r.Sections {
		sections = append(sections, s.ID)
	}
	text := regexp.MustCompile(`(?s)<style.*?</style>|<svg.*?</svg>|<[^>]*>`).ReplaceAllString(written(t, WriteHTML, r), " ")
	if n := len(strings.Fields(text)); n > 2200 || fmt.Sprint(sections) != "[store choose correct machine glossary]" {
		t.Errorf("%d words in the sections %v", n, sections)
	}
}

func TestADefaultRunStaysTheMainOne(t *testing.T) {
	named, usual := machine(2), scorecardtest.Review(2)
	if named.Store = nil; byRelevance([]*measured.Run{named, usual})[0] != usual {
		t.Error("a run of more microbenchmarks displaces the run on the store")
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

package report

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/test/sample"
)

func TestSizeAndOrder(t *testing.T) {
	paper, err := find("../../results/paper")
	if err != nil {
		t.Fatal(err)
	}
	// No stored run replaces another, so the report has the same files in whatever order they were measured.
	stored, err := result.List(filepath.Dir(paper[0].Path))
	reversed := slices.Clone(paper)
	slices.Reverse(reversed)
	if kept := len(current(reversed)); err != nil || len(paper) != len(stored) || kept != len(stored) {
		t.Errorf("the report takes %d of %d files, and %d in reverse order (%v)", len(paper), len(stored), kept, err)
	}
	large := append(slices.DeleteFunc(slices.Clone(paper), func(f File) bool { return f.Run != nil }), File{Run: sample.Large()})
	for name, files := range map[string][]File{"the paper": paper, "ten variants on 192 CPUs": large} {
		r := mustNew(t, files, Options{Variants: known})
		page := written(t, WriteHTML, r)
		if len(page) > 1_500_000 {
			t.Errorf("%s: %d bytes", name, len(page))
		}
		var open []string
		for _, s := range r.Sections {
			if !s.Folded {
				open = append(open, s.ID)
			}
		}
		want := "throughput active latency memory choose correct predicted"
		if name == "the paper" { // it has a scorecard
			want = "store endurance workloads " + want
		}
		if got := strings.Join(open, " "); got != want {
			t.Errorf("%s: open sections: %s", name, got)
		}
	}
}

func TestOmittedPlotNamesItsCommand(t *testing.T) {
	run := func() sample.Work { return sample.Work{Workload: "txn", Threads: 1, Times: three} }
	page, err := render(of(t, sample.Run(run()), sample.Run(run())), noFoldedPlots, map[*figure]drawing{})
	if err != nil {
		t.Fatal(err)
	}
	open, folded, _ := strings.Cut(string(page), `class="folded"`)
	if strings.Contains(open, "Omitted") || strings.Contains(folded, "<svg") || !strings.Contains(folded, "Draw it with <code>xbench plot -kind overview") {
		t.Error("want the plots of open sections, and commands for those of folded sections")
	}
}

func TestOnlyTheLastLevelShortensASection(t *testing.T) {
	run := sample.Run(sample.Work{Workload: "txn", Threads: 1, Times: map[string]float64{"rwmutex": 40, "epoch": 20}})
	r := mustNew(t, []File{{Run: run}}, Options{})
	r.Sections = nil
	for _, plots := range []int{2, mostPlots + 3} {
		s := &section{Blocks: []block{&dataTable{}}}
		for range plots {
			s.Blocks = append(s.Blocks, new(*r.Overview))
		}
		r.Sections = append(r.Sections, s)
	}
	for level, want := range map[detail]int{noTooltips: 0, fewPlots: 3} {
		page, err := render(r, level, map[*figure]drawing{})
		if got := strings.Count(string(page), "Omitted to keep"); err != nil || got != want {
			t.Errorf("level %d omits %d plots, want %d (%v)", level, got, want, err)
		}
	}
}

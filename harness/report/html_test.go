package report

import (
	"math"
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
		// Only the last plots give way to their commands, and only on a page that is then nearly full.
		_, after, omits := strings.Cut(page, "Omitted to keep the page small. Draw it with <code>xbench plot -kind ")
		if omits != (name == "the paper") || omits && len(page) < 1_400_000 || strings.Contains(after, "<svg") {
			t.Errorf("%s: %d bytes, of which %d follow the first omitted plot", name, len(page), len(after))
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

// A page that is one byte too large loses exactly one more plot, although the note in its place takes room too.
func TestPageFitsEachSize(t *testing.T) {
	r := of(t, sample.Full())
	within := func(most int) (size, omitted int) {
		page, err := renderWithin(r, most)
		if err != nil {
			t.Fatal(err)
		}
		return len(page), strings.Count(string(page), "Omitted to keep the page small.")
	}
	least, optional := within(0)
	whole, _ := within(math.MaxInt)
	size, omitted := within(least + (whole-least)/5)
	if omitted == 0 || omitted+3 > optional {
		t.Fatalf("%d of %d plots are omitted at first", omitted, optional)
	}
	for range 3 {
		most, before := size-1, omitted
		if size, omitted = within(most); size > most || omitted != before+1 {
			t.Errorf("within %d bytes: %d bytes without %d plots, want %d", most, size, omitted, before+1)
		}
	}
}

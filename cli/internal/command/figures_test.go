package command

import (
	"encoding/csv"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/report/plot"
	"xidlab/harness/report/sheet"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// plotted has the text of each point, by its plot, its place and its line.
type plotted map[[3]string]string

func pointsOf(r *measured.Run) plotted {
	points := plotted{}
	for _, c := range plot.Charts(r) {
		head, rows := c.Table()
		first := len(head) - len(c.Series())
		for _, row := range rows {
			for i, s := range c.Series() {
				if row[first+i] != "" {
					points[[3]string{c.Name, strings.Join(row[:first], "|"), s}] = row[first+i]
				}
			}
		}
	}
	return points
}

func tableOf(t *testing.T, text string) [][]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(text)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// figuresInCSV returns the named columns of each row.
func figuresInCSV(t *testing.T, r *measured.Run, columns ...string) (list []string) {
	t.Helper()
	rows := tableOf(t, string(sheet.CSV([]*measured.Run{r})))
	if len(rows) == 0 && len(verdict.Variants(verdict.Selected(r))) == 0 { // without any case, there is no header either
		return nil
	}
	for _, row := range rows[1:] {
		var parts []string
		for _, name := range columns {
			parts = append(parts, row[slices.Index(rows[0], name)])
		}
		list = append(list, strings.Join(parts, " "))
	}
	return list
}

//ci:skip race,fallbacks -- It only prints.
func TestNoOutputChangesAFigure(t *testing.T) {
	kinds := map[string]bool{}
	const oneVariant = 147 // the selection then hides every case
	for i := range testsize.Pick(20, 500) + 1 {
		seed := i - 1
		if i == 0 {
			seed = oneVariant
		}
		r := scorecardtest.Random(uint64(seed))
		r.Facts.Baseline = r.Rows[0].Variant
		r.Facts.OwnVariants = true // or else a selection adds the lines that their default variant stands for
		all := verdict.Variants(r)
		shown := slices.Delete(slices.Clone(all), seed%len(all), seed%len(all)+1)
		part, whole := verdict.Showing(r, shown), pointsOf(r)
		for place, text := range pointsOf(part) {
			name, want := place[0], whole[place]
			if kinds[name] = true; !slices.Contains(shown, place[2]) || want != "" && want != text {
				t.Fatalf("seed %d: with only %v, %q is %s, want %s", seed, shown, place, text, want)
			}
		}
		const ratio, value = "stage workload variant threads baseline ratio ratio_low", "stage variant threads median"
		rows := figuresInCSV(t, r, strings.Fields(ratio)...)
		for _, row := range figuresInCSV(t, part, strings.Fields(ratio)...) {
			cells := strings.Split(row, " ")
			sameDivisor := cells[4] == r.Facts.Baseline || cells[0] == "verdict" // a stage may lack the baseline
			if sameDivisor && !slices.Contains(rows, row) || cells[2] == all[seed%len(all)] {
				t.Fatalf("seed %d: with only %v, the table has %q", seed, shown, row)
			}
		}

		other := verdict.Showing(r, nil)
		other.Facts.Baseline = all[len(all)-1]
		for place, text := range pointsOf(other) {
			if strings.HasPrefix(place[0], "throughput") && whole[place] != text ||
				strings.HasSuffix(place[0], "-rival") && strings.TrimSuffix(whole[place], " ?") != strings.TrimSuffix(text, " ?") {
				t.Fatalf("seed %d: over another baseline, %q is %s, want %s", seed, place, text, whole[place])
			}
		}
		rows = figuresInCSV(t, r, strings.Fields(value)...)
		for _, row := range figuresInCSV(t, other, strings.Fields(value)...) {
			if !slices.Contains(rows, row) && !strings.HasPrefix(row, "verdict") {
				t.Fatalf("seed %d: over another baseline, the table has %q", seed, row)
			}
		}
	}
	for _, name := range []string{"scorecard", "store", "overview", "sweep-work-mean", "length-rival", "throughput-txn"} {
		if !kinds[name] {
			t.Errorf("no run has the plot %s", name)
		}
	}
}

//ci:skip race,fallbacks -- It mostly draws.
func TestASelectionKeepsTheVerdict(t *testing.T) {
	t.Chdir(t.TempDir())
	r := scorecardtest.Run(scorecardtest.Three()...)
	rec, err := result.Create("out", *r)
	if err != nil {
		t.Fatal(err)
	}
	if err := rec.Finish(r.Started); err != nil {
		t.Fatal(err)
	}
	drawn := func(name, flags string) string {
		succeed(t, strings.Fields("plot "+filepath.ToSlash(rec.JSONPath())+" -o "+name+" "+flags)...)
		return testfile.Read(t, name)
	}
	contains(t, drawn("a.svg", "-kind scorecard -variant sharded,epoch"), "speed-up over rwmutex", "it has 1.50×")
	slide := drawn("a.svg", "-kind scorecard -variant rwmutex,sharded")
	if contains(t, slide, "Choose epoch", "Not shown: epoch."); strings.Contains(slide, ">epoch<") {
		t.Error("the slide has a bar for epoch")
	}
	for flags, want := range map[string]string{"": "rwmutex", "-baseline sharded": "sharded"} {
		rows := tableOf(t, drawn("a.csv", "-variant sharded,epoch "+flags))
		if last := rows[len(rows)-1]; last[slices.Index(rows[0], "baseline")] != want {
			t.Errorf("%q: the table ends with %q, want the baseline %s", flags, last, want)
		}
	}
}

package report

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"xidlab/harness/verdict/costs"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/testtext"
	"xidlab/variants"
)

var known = []variants.Variant{{Name: "rwmutex", Summary: "one lock", Price: variants.Price{Snapshot: "a copy", Order: "real time"}}, {Name: "epoch", Summary: "a clock", Price: variants.Price{Snapshot: "one number", Order: "in blocks"}},
	{Name: "epoch-ordered", Price: variants.Price{If: "xids have to be in the order of begins"}}}

// of makes the report of runs.
func of(t *testing.T, runs ...*measured.Run) *Report {
	t.Helper()
	var files []File
	for i, r := range runs {
		files = append(files, File{Path: fmt.Sprintf("results/m/2026010%dT030405Z.json", i+1), Run: r})
	}
	return mustNew(t, files, Options{Variants: known})
}

func mustNew(t *testing.T, files []File, o Options) *Report {
	t.Helper()
	r, err := New(files, o)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// written returns r in the format of write.
func written(t *testing.T, write func(io.Writer, *Report) error, r *Report) string {
	t.Helper()
	var b strings.Builder
	if err := write(&b, r); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// all is the words of the answer.
func all(r *Report) string {
	var b strings.Builder
	for _, a := range r.Answer {
		b.WriteString(a.Plain() + "\n")
	}
	return b.String()
}

func two(rwmutex, epoch float64) map[string]float64 {
	return map[string]float64{"rwmutex": rwmutex, "epoch": epoch}
}

// TestWaits: who waits in one program waits, whatever others show.
func TestWaits(t *testing.T) {
	m := &model{}
	s := &section{}
	for _, e := range sample.Evidence() {
		if e.Explore != nil {
			m.waits(s, e)
		}
	}
	var got []string
	for _, c := range s.Blocks[0].(*dataTable).Rows[0].Cells {
		got = append(got, c.Text.Plain())
	}
	if want := []string{"Commit", "waits for the lock", "waits for the lock", "12", "12", "12"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// TestRunsAreNotMixed: each case is of one run, the one with the most to say of the
// newest version.
func TestRunsAreNotMixed(t *testing.T) {
	quick := sample.Run(sample.Work{Workload: "txn", Threads: 1, Slices: 3, Times: two(20, 40)})
	quick.Started = quick.Started.AddDate(0, 0, 2)
	long := sample.Run(sample.Work{Workload: "txn", Threads: 1, Slices: 30, Times: two(40, 20)})
	old := sample.Run(sample.Work{Workload: "txn", Threads: 1, Slices: 300, Times: two(20, 40)})
	old.Started, old.Xbench = old.Started.AddDate(0, 0, -1), "v0.0.9"
	if got := all(of(t, quick, long, old)); !strings.Contains(got, "Choose epoch:") {
		t.Error(got)
	}
	if got := all(of(t, old)); !strings.Contains(got, "Choose rwmutex:") {
		t.Error(got)
	}
}

// TestBroadestFirst: of the figures that show the same, the one of the run of everything
// is there, and it comes before those of special runs.
func TestBroadestFirst(t *testing.T) {
	everything := sample.Run(
		sample.Work{Workload: "txn", Threads: 1, Times: two(40, 20)}, sample.Work{Workload: "txn", Threads: 2, Times: two(40, 20)},
		sample.Work{Workload: "mixed", Threads: 1, Times: two(40, 20)}, sample.Work{Workload: "mixed", Threads: 2, Times: two(40, 20)})
	special := sample.Run(
		sample.Work{Workload: "txn", Threads: 1, Times: two(40, 20)}, sample.Work{Workload: "txn", Threads: 2, Times: two(40, 20)},
		sample.Work{Workload: "retain", Threads: 1, Times: two(40, 20)}, sample.Work{Workload: "retain", Threads: 2, Times: two(40, 20)})
	special.Started = everything.Started.AddDate(0, 0, 1)
	special.Command = append(special.Command, "-slices=7")
	everything.Rows = append(everything.Rows, sample.Run(sample.Work{Workload: "rollback", Threads: 1, Times: two(40, 20)}).Rows...)
	var got []string
	for _, s := range of(t, everything, special).Sections {
		for _, b := range s.Blocks {
			if f, ok := b.(*figure); ok && s.ID == "throughput" {
				got = append(got, fmt.Sprint(f.Chart.Workload, " ", strings.Contains(f.Command.Text, "-slices=7")))
			}
		}
	}
	if want := []string{"txn false", "mixed false", "rollback false", "retain true"}; !slices.Equal(got, want) {
		t.Errorf("figures %q, want %q", got, want)
	}
}

// TestOnlyCosts: a report of one file of any kind has all sections, and says how to fill
// the others.
func TestOnlyCosts(t *testing.T) {
	files := map[string]File{"costs": {Path: "c.json", Run: sample.Costs(costs.Workloads())}, "run": {Path: "r.json", Run: sample.Full()}, "empty": {Path: "e.json", Run: sample.Run()}}
	for _, e := range sample.Evidence() {
		files[e.Kind] = File{Path: e.Kind + ".json", Evidence: e}
	}
	for name, f := range files {
		r, err := New([]File{f}, Options{Variants: known})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for _, s := range r.Sections {
			filled := false
			for _, b := range s.Blocks {
				switch b := b.(type) {
				case *dataTable:
					filled = filled || len(b.Rows) > 0
					for _, row := range b.Rows {
						if len(row.Cells) != len(b.Columns) {
							t.Errorf("%s, %s: a row of %d under %d heads: %s", name, s.ID, len(row.Cells), len(b.Columns), b.Caption)
						}
					}
				case *figure, terms:
					filled = true
				}
			}
			if !filled {
				t.Errorf("%s: section %s has no data", name, s.ID)
			}
		}
		var page, md bytes.Buffer
		if err := WriteHTML(&page, r); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if err := WriteMarkdown(&md, r); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if name != "run" && !strings.Contains(all(r), "No recommendation") {
			t.Errorf("%s: %s", name, all(r))
		}
		for _, bad := range []string{"NaN", "Inf", "ZgotmplZ", "<no value>", "%!"} {
			if strings.Contains(page.String(), bad) || strings.Contains(md.String(), bad) {
				t.Errorf("%s: there is a %s in it", name, bad)
			}
		}
	}
}

// TestMarkdownFits: a pull request takes it, however much there is; what is left out is
// said, and no section is.
func TestMarkdownFits(t *testing.T) {
	files := []File{{Path: "r.json", Run: sample.Full()}, {Path: "c.json", Run: sample.Costs(costs.Workloads())}}
	for _, e := range sample.Evidence() {
		if e.Mutants != nil {
			for i := range 1000 {
				x := e.Mutants.Mutants[0]
				x.Name += fmt.Sprint(i)
				e.Mutants.Mutants = append(e.Mutants.Mutants, x)
			}
		}
		files = append(files, File{Path: e.Kind + ".json", Evidence: e})
	}
	r := mustNew(t, files, Options{Variants: known})
	text := written(t, WriteMarkdown, r)
	if n := utf8.RuneCountInString(text); n > 65536 {
		t.Errorf("%d characters; GitHub takes 65536", n)
	}
	if !strings.Contains(text, "> Omitted to fit a pull request: ") {
		t.Error("it does not say that anything was left out")
	}
	for _, s := range r.Sections {
		if !strings.Contains(text, "\n## "+s.Title+"\n") {
			t.Errorf("no section %s", s.Title)
		}
	}
	if bullet := regexp.MustCompile(`(?m)^\* .*`).FindString(text); bullet != "" {
		t.Errorf("a footnote became a list: %s", bullet)
	}
}

// TestCommands: beside each figure and table of data stands how to make it, without
// the folder that it once was written to.
func TestCommands(t *testing.T) {
	files := []File{{Path: "r.json", Run: sample.Full()}, {Path: "c.json", Run: sample.Costs(costs.Workloads())}}
	for _, e := range sample.Evidence() {
		files = append(files, File{Path: e.Kind + ".json", Evidence: e})
	}
	r := mustNew(t, files, Options{Variants: known})
	figures, ids := 0, map[string]bool{}
	for _, s := range r.Sections {
		for _, b := range s.Blocks {
			f, ok := b.(*figure)
			if !ok {
				continue
			}
			figures++
			if ids[f.ID] {
				t.Errorf("two figures are %s", f.ID)
			}
			ids[f.ID] = true
			if f.Command == nil || !strings.HasPrefix(f.Command.Text, "xbench run") || !strings.Contains(f.Command.Text, "xbench plot -kind "+f.Chart.Kind) || strings.Contains(f.Command.Text, "elsewhere") {
				t.Errorf("%s: %+v", f.Chart.Name, f.Command)
			}
		}
	}
	if figures != 18 {
		t.Errorf("%d figures", figures)
	}
}

// TestNoTypedFigures: what the templates and the words of this package say by
// themselves has no figures of measurements in it.
func TestNoTypedFigures(t *testing.T) {
	text, _, _ := strings.Cut(written(t, WriteMarkdown, of(t, sample.Run())), "## Glossary")
	for _, allowed := range []string{`[0-9-]+ [0-9:]+ UTC`, "`[^`]*`", `0-1`, `AMD EPYC 7R13[^|\n]*`, `L\d[di]? \d+K`, `\d+ bytes`, `over \d %`, `1000 operations`, `linux/[^ ]* [0-9.]+`, `go1[0-9.]+, GOMAXPROCS 2`, `20 ns`, `\| NUMA nodes \| 1 \|`, `0 variants`, `2 CPUs`, `0 of 0`, `v0\.1\.0`, `1m40s`, `spectre.v1|spectre\\_v1`} {
		text = regexp.MustCompile(allowed).ReplaceAllString(text, "")
	}
	if left := regexp.MustCompile(`.{0,40}\d.{0,20}`).FindAllString(text, -1); left != nil {
		t.Errorf("figures of nothing: %q", left)
	}
}

// TestMachines: runs of two machines make no report. Evidence of another one is named.
func TestMachines(t *testing.T) {
	a, b := sample.Run(), sample.Run()
	b.Env.Kernel = "another"
	_, err := New([]File{{Path: "a.json", Run: a}, {Path: "b.json", Run: b}}, Options{})
	if err == nil || !strings.Contains(err.Error(), "a.json and b.json are from different machines (kernel: ") || strings.Contains(err.Error(), "\n") {
		t.Error(err)
	}
	found := sample.Evidence()[0]
	found.Env.Kernel = "another"
	found.Started = a.Started.Add(time.Hour)
	r := mustNew(t, []File{{Path: "b.json", Evidence: found}, {Path: "a.json", Run: a}}, Options{})
	if when := moment(a.Started); !strings.Contains(r.Subtitle, when) {
		t.Errorf("%q is not of %s, when the times were taken", r.Subtitle, when)
	}
	page := written(t, WriteMarkdown, r)
	testtext.Contains(t, page, "Machine `"+a.Env.Fingerprint(), "`b.json` is from another machine, `"+found.Env.Fingerprint())
	if _, err := New(nil, Options{}); err == nil || !strings.Contains(err.Error(), "xbench run") {
		t.Error(err)
	}
}

// TestEscaped: what stands in a file cannot become a part of the page.
func TestEscaped(t *testing.T) {
	run := sample.Run(sample.Work{Workload: "txn", Threads: 1, Times: two(40, 20)})
	run.Command = []string{"xbench", "run", "-trace", "</style><script>alert(1)</script>`|**"}
	run.Xbench = "<b>`x`|"
	run.Env.CPU = "<img src=x>"
	for i := range run.Rows {
		if run.Rows[i].Variant == "epoch" {
			run.Rows[i].Variant = `x"><script>`
		}
	}
	r := of(t, run)
	page, md := written(t, WriteHTML, r), written(t, WriteMarkdown, r)
	for _, bad := range []string{"<script", "<img", "<b>"} {
		if strings.Contains(page, bad) {
			t.Errorf("the page has a %s", bad)
		}
	}
	if bad := regexp.MustCompile("(?m)^[^`]*(`[^`]*`[^`]*)*<(script|img|b>)").FindString(md); bad != "" {
		t.Errorf("the Markdown has %q", bad)
	}
}

func TestLine(t *testing.T) {
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"xbench", "run", "-o", "/tmp/x", "-quick"}, "xbench run -quick"},
		{[]string{"xbench", "run", "--o=/tmp/x", "-quick"}, "xbench run -quick"},
		{[]string{"xbench", "explore", "-save", "results", "-program", "a || b's"}, `xbench explore -program 'a || b'\''s'`},
		{[]string{"xbench", "run", "-rate", "200k,2M", ""}, "xbench run -rate 200k,2M ''"},
	} {
		if got := format.Command(c.args); got != c.want {
			t.Errorf("%q: %s, want %s", c.args, got, c.want)
		}
	}
}

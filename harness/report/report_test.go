package report

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"xidlab/harness/report/sample"
	"xidlab/harness/result"
	"xidlab/internal/format"
)

var known = []Variant{{Name: "rwmutex", Summary: "one lock", Snapshot: "a copy", Order: "real time"}, {Name: "epoch", Summary: "a clock", Snapshot: "one number", Order: "in blocks"},
	{Name: "epoch-ordered", If: "xids have to be in the order of begins"}}

// of makes the report of runs.
func of(t *testing.T, runs ...*result.Run) *Report {
	t.Helper()
	var files []File
	for i, r := range runs {
		files = append(files, File{Path: fmt.Sprintf("results/m/2026010%dT030405Z.json", i+1), Run: r})
	}
	r, err := New(files, Options{Variants: known})
	if err != nil {
		t.Fatal(err)
	}
	return r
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

// TestAnswer builds runs that call for other sentences.
func TestAnswer(t *testing.T) {
	both := func(workload string, one, more map[string]float64, w sample.Work) (list []sample.Work) {
		for i, times := range []map[string]float64{one, more} {
			x := w
			x.Workload, x.Threads, x.Times = workload, i+1, times
			list = append(list, x)
		}
		return list
	}
	for _, c := range []struct {
		name  string
		works []sample.Work
		alter func(*result.Run)
		want  []string
		not   []string
	}{
		{
			name:  "a clear winner",
			works: append(both("txn", two(40, 20), two(100, 20), sample.Work{}), both("mixed", two(400, 100), two(900, 100), sample.Work{})...),
			want: []string{
				"Choose epoch. Over all kinds of work together, with one thread and with two threads epoch is fastest, and rwmutex takes 2.9", " and 6.",
				"The lead is largest for a mix of everything: there, with two threads, rwmutex takes 9.",
				"A snapshot costs epoch one number. It costs rwmutex a copy. epoch and rwmutex also differ in the order of xids: see “What it costs beside time”.",
				"On epoch two threads together do 1.99 times the work of one (txn) to 2.03 times (mixed).", "Nothing is shown to be faster than epoch in any of the four cases in which a difference of more than 5 % could be told.",
				"cannot be concluded: how they scale to more than two threads",
			},
			not: []string{"no difference", "*", "interrupted", "exception"},
		}, {
			name:  "a need decides",
			works: both("txn", map[string]float64{"rwmutex": 60, "epoch": 20, "epoch-ordered": 30}, map[string]float64{"rwmutex": 90, "epoch": 20, "epoch-ordered": 50}, sample.Work{}),
			want:  []string{"Choose epoch. ", " Whatever the times say, look at epoch-ordered if xids have to be in the order of begins."},
		}, {
			name: "one number of idle transactions",
			works: append(both("txn", two(40, 20), two(50, 20), sample.Work{}),
				both("txn-snapshot", two(4000, 20), two(9000, 20), sample.Work{Params: []result.Param{{Key: "active", Value: "4096"}}})...),
			want: []string{"The lead is largest for transactions beside 4096 idle ones: there"},
		}, {
			name:  "no difference",
			works: both("txn", two(40, 40), two(50, 50), sample.Work{Noise: 0.2}),
			want:  []string{"No difference between the designs could be told in two cases: the intervals are too wide for it.", "may lead by chance"},
			not:   []string{"fastest", "Choose", "is faster"},
		}, {
			name:  "equal within the margin",
			works: both("txn", two(40, 40), two(50, 50), sample.Work{Noise: 0.001, Slices: 30}),
			want:  []string{"No difference between the designs could be told"},
			not:   []string{"fastest", "Choose", "is faster"},
		}, {
			name:  "slower by less than counts",
			works: both("txn", two(41.6, 40), two(52, 50), sample.Work{Noise: 0.02, Slices: 60}),
			want:  []string{"No difference between the designs could be told"},
		}, {
			name:  "another is faster somewhere",
			works: append(both("txn", two(20, 30), two(50, 20), sample.Work{}), both("mixed", two(400, 100), two(900, 100), sample.Work{})...),
			want: []string{
				"Choose epoch, if your work is not one of the exceptions below.",
				"Something else is faster in one of four cases in which a difference of more than 5 % could be told: rwmutex for short transactions without a snapshot, with one thread (epoch takes 1.5",
			},
		}, {
			name:  "two are alike",
			works: both("txn", map[string]float64{"rwmutex": 60, "epoch": 20, "sharded": 20}, map[string]float64{"rwmutex": 90, "epoch": 20, "sharded": 20}, sample.Work{Noise: 0.1}),
			want:  []string{"Choose epoch or sharded, which these files do not tell apart. For short transactions", "Among the fastest are epoch in two of them and sharded in two."},
			not:   []string{"A snapshot costs"},
		}, {
			name:  "too few slices",
			works: both("txn", two(40, 20), two(50, 20), sample.Work{Slices: 3}),
			want:  []string{"in two cases: there are 3 pairs of slices at most, and a statement takes 7; a longer xbench run"},
			not:   []string{"is fastest", "intervals"},
		}, {
			name:  "all disturbed",
			works: both("txn", two(40, 20), two(50, 20), sample.Work{Disturbed: 20}),
			want:  []string{" times as long *.", "A * marks what rests on disturbed slices"},
		}, {
			name:  "a few disturbed",
			works: both("txn", two(40, 20), two(50, 20), sample.Work{Disturbed: 8}),
			want:  []string{"epoch is fastest"},
			not:   []string{"*", "disturbed"},
		}, {
			name:  "apart with two threads",
			works: []sample.Work{{Workload: "txn", Threads: 1, Times: two(40, 20)}, {Workload: "txn", Threads: 2, Times: two(40, 20), Apart: 20}},
			want:  []string{"with one thread epoch is fastest, and", "with two threads epoch is fastest, and rwmutex takes 2.02 times as long *"},
		}, {
			name:  "one CPU",
			works: []sample.Work{{Workload: "txn", Threads: 1, Times: two(40, 20)}},
			alter: func(r *result.Run) { r.Env.Allowed, r.Env.Online, r.Env.GOMAXPROCS = "0", "0", 1 },
			want:  []string{"how the designs scale, as this machine has one CPU"},
			not:   []string{"two threads", "kinds of work together"},
		}, {
			name:  "one thread of two CPUs",
			works: []sample.Work{{Workload: "txn", Threads: 1, Times: two(40, 20)}},
			want:  []string{"how the designs scale, as no more than one thread was measured"},
		}, {
			name:  "interrupted",
			works: both("txn", two(40, 20), two(50, 20), sample.Work{}),
			alter: func(r *result.Run) { r.Partial = true },
			want:  []string{"A run was interrupted, and what it lacks is not here"},
		}, {
			name:  "one design",
			works: []sample.Work{{Workload: "txn", Threads: 1, Times: map[string]float64{"epoch": 20}}},
			want:  []string{"No workload was measured on two designs or more in one run"},
			not:   []string{"fastest"},
		}, {
			name:  "many threads on few CPUs",
			works: append(both("txn", two(40, 20), two(50, 20), sample.Work{}), sample.Work{Workload: "txn", Threads: 64, Times: two(9000, 30)}),
			want:  []string{"with 64 threads that share two CPUs epoch is fastest", "how they scale to more than two threads, the most that had a CPU each"},
		}, {
			name:  "many threads for some work only",
			works: append(append(both("txn", two(40, 20), two(50, 20), sample.Work{}), both("mixed", two(400, 100), two(900, 100), sample.Work{})...), sample.Work{Workload: "txn", Threads: 64, Times: two(9000, 30)}),
			want:  []string{"with 64 threads that share two CPUs (one kind of work only) epoch is fastest"},
		},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := sample.Run(c.works...)
			if c.alter != nil {
				c.alter(run)
			}
			got := all(of(t, run))
			for _, want := range c.want {
				if !strings.Contains(got, want) {
					t.Errorf("no %q in\n%s", want, got)
				}
			}
			for _, not := range c.not {
				if strings.Contains(got, not) {
					t.Errorf("%q in\n%s", not, got)
				}
			}
		})
	}
}

// TestHonest: of many runs in which nothing differs, hardly a report says that
// something does.
func TestHonest(t *testing.T) {
	const reports = 150
	wrong := 0
	for i := range reports {
		var works []sample.Work
		for k, name := range []string{"autocommit", "txn", "read-mostly", "rollback", "retain", "mixed"} {
			for threads := 1; threads <= 2; threads++ {
				// The samples are drawn from how many rows are before them.
				works = append(works, sample.Work{Workload: name, Threads: threads, Slices: 18, Noise: 0.05 + float64(i*7+k)*1e-5, Times: map[string]float64{"rwmutex": 50, "sharded": 50, "epoch": 50}})
			}
		}
		filler := make([]result.Row, i)
		for k := range filler {
			filler[k] = result.Row{Workload: "w", Variant: fmt.Sprint(k), Threads: 1}
		}
		run := sample.Run()
		run.Rows = filler
		sample.Add(run, works...)
		run.Rows = run.Rows[i:]
		m := &model{files: []File{{Run: run}}, runs: []*result.Run{run}}
		for _, c := range m.choices() {
			if c.decided() {
				wrong++
				break
			}
		}
	}
	if most := reports / 10; wrong > most {
		t.Errorf("%d of %d reports find a difference where there is none; 1 in 20 may", wrong, reports)
	}
}

// TestFastest: who is not shown to be slower is not as fast for that, and whose slices were
// disturbed is compared all the same.
func TestFastest(t *testing.T) {
	run := sample.Run(sample.Work{Workload: "txn", Threads: 2, Noise: 0.25, Times: map[string]float64{"sharded": 200, "epoch": 20, "epoch-ordered": 25}})
	for i := range run.Rows {
		for k := range run.Rows[i].Slices {
			if run.Rows[i].Variant == "sharded" {
				run.Rows[i].Slices[k].Contamination.Steal = time.Second
			}
		}
	}
	m := &model{files: []File{{Run: run}}, runs: []*result.Run{run}}
	m.name(known)
	c := m.choices()[0]
	cells := c.cells()
	if got := cells[0].Text.Plain(); got != "epoch" {
		t.Errorf("fastest: %s", got)
	}
	if got := cells[1].Text.Plain(); !strings.HasPrefix(got, "(×1.") || !strings.HasSuffix(got, " · epoch-ordered)") {
		t.Errorf("perhaps slower: %s", got)
	}
	for _, got := range []Text{cells[2].Text, c.beside("sharded").Text} {
		if !strings.HasPrefix(got.Plain(), "×") || !strings.Contains(got.Plain(), " *") {
			t.Errorf("next: %s", got.Plain())
		}
	}
	if got := c.beside("epoch-ordered").Text; !strings.HasPrefix(string(got), "(×1.") {
		t.Errorf("beside the fastest: %s", got)
	}
}

// TestWaits: who waits in one program waits, whatever others show.
func TestWaits(t *testing.T) {
	m := &model{}
	s := &Section{}
	for _, e := range sample.Evidence() {
		if e.Explore != nil {
			m.waits(s, e)
		}
	}
	var got []string
	for _, c := range s.Blocks[0].(*Table).Rows[0].Cells {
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
	if got := all(of(t, quick, long, old)); !strings.Contains(got, "Choose epoch. For short transactions without a snapshot, with one thread epoch is fastest") {
		t.Error(got)
	}
	if got := all(of(t, old)); !strings.Contains(got, "Choose rwmutex. For short transactions without a snapshot, with one thread rwmutex is fastest") {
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
			if f, ok := b.(*Figure); ok && s.ID == "throughput" {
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
	files := map[string]File{"costs": {Path: "c.json", Run: sample.Costs()}, "run": {Path: "r.json", Run: sample.Full()}, "empty": {Path: "e.json", Run: sample.Run()}}
	for _, e := range sample.Evidence() {
		files[e.Kind] = File{Path: e.Kind + ".json", Evidence: e}
	}
	for name, f := range files {
		r, err := New([]File{f}, Options{Variants: known})
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if len(r.Sections) != 15 {
			t.Errorf("%s: %d sections", name, len(r.Sections))
		}
		for _, s := range r.Sections {
			filled := false
			for _, b := range s.Blocks {
				switch b := b.(type) {
				case *Table:
					filled = filled || len(b.Rows) > 0
					for _, row := range b.Rows {
						if len(row.Cells) != len(b.Columns) {
							t.Errorf("%s, %s: a row of %d under %d heads: %s", name, s.ID, len(row.Cells), len(b.Columns), b.Caption)
						}
					}
				case *Figure, Terms:
					filled = true
				case Note:
					filled = filled || strings.Contains(string(b.Text), "`")
				}
			}
			if !filled {
				t.Errorf("%s: section %s has neither data nor a command", name, s.ID)
			}
		}
		var page, md bytes.Buffer
		if err := WriteHTML(&page, r); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if err := WriteMarkdown(&md, r); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if name != "run" && !strings.Contains(all(r), "nothing is said about which to choose") {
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
	files := []File{{Path: "r.json", Run: sample.Full()}, {Path: "c.json", Run: sample.Costs()}}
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
	r, err := New(files, Options{Variants: known})
	if err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	if err := WriteMarkdown(&b, r); err != nil {
		t.Fatal(err)
	}
	text := b.String()
	if n := utf8.RuneCountInString(text); n > 65536 {
		t.Errorf("%d characters; GitHub takes 65536", n)
	}
	if !strings.Contains(text, "> Left out, as a pull request takes no more: ") {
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
	files := []File{{Path: "r.json", Run: sample.Full()}, {Path: "c.json", Run: sample.Costs()}}
	for _, e := range sample.Evidence() {
		files = append(files, File{Path: e.Kind + ".json", Evidence: e})
	}
	r, err := New(files, Options{Variants: known})
	if err != nil {
		t.Fatal(err)
	}
	figures, ids := 0, map[string]bool{}
	for _, s := range r.Sections {
		for _, b := range s.Blocks {
			f, ok := b.(*Figure)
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
	if figures < 20 {
		t.Errorf("%d figures", figures)
	}
}

// TestNoTypedFigures: what the templates and the words of this package say by
// themselves has no figures of measurements in it.
func TestNoTypedFigures(t *testing.T) {
	var b bytes.Buffer
	if err := WriteMarkdown(&b, of(t, sample.Run())); err != nil {
		t.Fatal(err)
	}
	text, _, _ := strings.Cut(b.String(), "## Glossary")
	for _, allowed := range []string{`[0-9-]+ [0-9:]+ UTC`, "`[^`]*`", `0-1`, `AMD EPYC 7R13[^|\n]*`, `L\d[di]? \d+K`, `\d+ bytes`, `over \d %`, `1000 operations`, `linux/[^ ]* [0-9.]+`, `go1[0-9.]+, GOMAXPROCS 2`, `20 ns`, `\| NUMA nodes \| 1 \|`, `seed 1`, `v0\.1\.0`, `1m40s`, `spectre.v1|spectre\\_v1`} {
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
	if err == nil || !strings.Contains(err.Error(), "a.json and b.json are of different machines (kernel: ") || strings.Contains(err.Error(), "\n") {
		t.Error(err)
	}
	found := sample.Evidence()[0]
	found.Env.Kernel = "another"
	found.Started = a.Started.Add(time.Hour)
	r, err := New([]File{{Path: "b.json", Evidence: found}, {Path: "a.json", Run: a}}, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if when := moment(a.Started); !strings.Contains(r.Subtitle, when) {
		t.Errorf("%q is not of %s, when the times were taken", r.Subtitle, when)
	}
	var page bytes.Buffer
	if err := WriteMarkdown(&page, r); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"Machine `" + a.Env.Fingerprint(), "`b.json` is of another machine, `" + found.Env.Fingerprint()} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page has no %q", want)
		}
	}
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
	var page, md bytes.Buffer
	if err := WriteHTML(&page, r); err != nil {
		t.Fatal(err)
	}
	if err := WriteMarkdown(&md, r); err != nil {
		t.Fatal(err)
	}
	for _, bad := range []string{"<script", "<img", "<b>"} {
		if strings.Contains(page.String(), bad) {
			t.Errorf("the page has a %s", bad)
		}
	}
	if bad := regexp.MustCompile("(?m)^[^`]*(`[^`]*`[^`]*)*<(script|img|b>)").FindString(md.String()); bad != "" {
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

package command

import (
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/harness/report"
	"xidlab/harness/report/sheet"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/scorecardtest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// chosenInCSV returns the variants that the table marks, by the value of a sweep.
func chosenInCSV(t *testing.T, table string) map[string][]string {
	t.Helper()
	rows, err := csv.NewReader(strings.NewReader(table)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	chosen := map[string][]string{}
	for _, row := range rows {
		if note, ok := strings.CutPrefix(row[slices.Index(rows[0], "note")], "the choice"); ok && row[0] == "verdict" {
			at := regexp.MustCompile(`^, at ([^,]*)|$`).FindStringSubmatch(note)[1]
			chosen[at] = slices.Sorted(slices.Values(append(chosen[at], row[2])))
		}
	}
	return chosen
}

//ci:skip race,fallbacks -- It only prints.
func TestAllOutputsNameOneChoice(t *testing.T) {
	for seed := range uint64(testsize.Pick(40, 1000)) {
		r := scorecardtest.Random(seed)
		v := verdict.Decide(r)
		r.Choices, r.Facts.Baseline = v.Choices, v.Lines[int(seed)%len(v.Lines)].Variant
		page, err := report.New([]report.File{{Run: r}}, report.Options{})
		if err != nil {
			t.Fatal(err)
		}
		terminal, inCSV := scorecard.Text(verdict.Decide(r), false, 1000),
			chosenInCSV(t, string(sheet.CSV([]*measured.Run{r})))
		for _, paragraph := range page.Answer {
			contains(t, terminal, paragraph.Plain()+"\n")
		}
		parts := []*verdict.Verdict{v}
		if v.Swept {
			parts = v.Values
		}
		for _, part := range parts {
			ch := part.Choice
			if ch.Outcome != verdict.Decided {
				continue
			}
			stored := slices.ContainsFunc(r.Choices, func(s measured.Choice) bool {
				return s.At == ch.At && slices.Equal(s.Chosen, ch.Chosen)
			})
			opening := "Choose "
			if ch.At != "" {
				opening = "At " + ch.At + ", choose "
			}
			said := regexp.MustCompile("(?m)^" + opening + format.List(ch.Chosen, "or") +
				"( if|, but this run cannot tell|:|\\.)").MatchString(terminal)
			if !stored || !said || !slices.Equal(inCSV[ch.At], slices.Sorted(slices.Values(ch.Chosen))) {
				t.Fatalf("seed %d: the choice is %v; stored: %v, in the table: %v, and\n%s", seed, ch, r.Choices,
					inCSV, terminal)
			}
		}
	}
}

// saveCheck writes the result of a check of epoch into dir, on the machine of the run.
func saveCheck(t *testing.T, dir string, r *measured.Run, after time.Duration, violation string) string {
	t.Helper()
	files := sample.Evidence()
	f := files[slices.IndexFunc(files, func(f *evidence.File) bool { return f.Kind == evidence.KindCheck })]
	f.Started, f.Env, f.Check.Subjects = r.Started.Add(after), r.Env, f.Check.Subjects[:1]
	f.Check.Subjects[0].Subject, f.Check.Subjects[0].Violation = "epoch", violation
	path, err := result.SaveEvidence(f, dir)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

//ci:skip race,fallbacks -- It mostly draws.
func TestASavedCheckExcludesInEveryOutput(t *testing.T) {
	dir, out := t.TempDir(), t.TempDir()
	args := brief(dir, "-workload", "txn,autocommit", "-variant", "rwmutex,sharded,epoch", "-slices", "6")
	excluded := func(file string, want bool) {
		t.Helper()
		said, _ := succeed(t, "report", "-o", filepath.Join(out, "r.md"), file)
		succeed(t, "plot", file, "-kind", "scorecard", "-o", filepath.Join(out, "p.svg"))
		succeed(t, "plot", file, "-o", filepath.Join(out, "t.csv"))
		svg, table := testfile.Read(t, filepath.Join(out, "p.svg")), testfile.Read(t, filepath.Join(out, "t.csv"))
		got := []bool{strings.Contains(said, "epoch violates"), !strings.Contains(svg, ">epoch<"),
			strings.Contains(table, "violated"), !strings.Contains(table, "verdict,,epoch,")}
		if slices.Contains(got, !want) {
			t.Errorf("excluded in the report, the plot and the table: %v, want %v", got, want)
		}
	}
	succeed(t, args...)
	before := resultFile(t, dir)
	excluded(before, false)
	saveCheck(t, dir, loadRun(t, before), -time.Hour, "lost commit")
	excluded(before, true)

	said, _ := succeed(t, args...)
	contains(t, said, "epoch violates", "The violation of epoch is from another file")
	if _, matrix, _ := strings.Cut(said, "1 THREAD"); matrix == "" || strings.Contains(matrix, "epoch") {
		t.Errorf("want a matrix without epoch:\n%s", said)
	}
	after, err := result.Newest(dir)
	if err != nil {
		t.Fatal(err)
	}
	r := loadRun(t, after)
	if len(r.Choices) == 0 || strings.Contains(fmt.Sprint(r.Choices), "epoch") {
		t.Errorf("the stored choices are %v", r.Choices)
	}
	alone := filepath.Join(t.TempDir(), "run.json")
	testfile.Write(t, alone, testfile.Read(t, after))
	excluded(alone, true)
	saveCheck(t, dir, r, time.Hour, "")
	excluded(after, false)
}

// hekaton has only sessions, so it skips txn.
func TestASavedCheckExcludesAVariantWithoutSamples(t *testing.T) {
	t.Chdir(t.TempDir())
	const dir, want = "out", "Not recommended: hekaton violates"
	expect, run := withRivals(t), strings.Join(brief(dir, "-workload", "txn", "-variant", "rwmutex,epoch,hekaton"), " ")
	expect(run, exit.OK)
	before := resultFile(t, dir)
	r, files := loadRun(t, before), sample.Evidence()
	if slices.Contains(r.Variants(), "hekaton") {
		t.Fatal("hekaton has samples")
	}
	failed := files[slices.IndexFunc(files, func(f *evidence.File) bool { return f.Kind == evidence.KindCheck })]
	failed.Started, failed.Env, failed.Check.Subjects = r.Started.Add(-time.Hour), r.Env, failed.Check.Subjects[:1]
	failed.Check.Subjects[0].Subject, failed.Check.Subjects[0].Violation = "hekaton", "lost commit"
	if _, err := result.SaveEvidence(failed, dir); err != nil {
		t.Fatal(err)
	}
	expect(run, exit.OK, want)

	after, err := result.Newest(dir)
	if err != nil {
		t.Fatal(err)
	}
	testfile.Write(t, "alone.json", testfile.Read(t, after))
	for _, source := range []string{dir, before, "alone.json"} {
		expect("report -o r.md "+source, exit.OK, want)
	}
}

func TestTheVerdictWrapsAtTheTerminal(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("COLUMNS", "60")
	for _, args := range [][]string{
		brief(dir, "-workload", "txn", "-variant", "rwmutex,epoch"), {"report", "-o", filepath.Join(dir, "r.md"), dir},
	} {
		f, err := os.Create(filepath.Join(t.TempDir(), "out"))
		if err != nil {
			t.Fatal(err)
		}
		code := testInvocation(f, io.Discard, args...).execute(t.Context())
		text, _, _ := strings.Cut(testfile.Read(t, f.Name()), dir) // a path cannot wrap
		wide := func(line string) bool { return format.Width(line) > 60 }
		if err := f.Close(); err != nil || code != 0 || slices.ContainsFunc(strings.Split(text, "\n"), wide) {
			t.Errorf("%v: exit code %d, %v\n%s", args, code, err, text)
		}
	}
}

func TestOnlyItsOwnCheckClearsAnExclusion(t *testing.T) {
	dir, page := t.TempDir(), filepath.Join(t.TempDir(), "r.md")
	succeed(t, brief(dir, "-workload", "txn", "-variant", "rwmutex,epoch")...)
	file := resultFile(t, dir)
	r, files := loadRun(t, file), sample.Evidence()
	failed := files[slices.IndexFunc(files, func(f *evidence.File) bool { return f.Kind == evidence.KindIsolation })]
	failed.Started, failed.Env = r.Started.Add(-time.Hour), r.Env
	failed.Isolation.Subjects = failed.Isolation.Subjects[:1]
	failed.Isolation.Subjects[0].Subject, failed.Isolation.Subjects[0].Violation = "epoch", "G1c"
	if _, err := result.SaveEvidence(failed, dir); err != nil {
		t.Fatal(err)
	}
	passed := saveCheck(t, dir, r, time.Hour, "")
	said, _ := succeed(t, "report", "-o", page, file, passed)
	contains(t, said, "epoch violates")

	vacuous, err := report.Load(passed)
	if err != nil {
		t.Fatal(err)
	}
	vacuous.Evidence.Check.Subjects[0].Idle = true
	if got := report.Excluded([]report.File{vacuous, {Run: verdict.Excluding(r, []string{"epoch"})}}); len(got) != 1 {
		t.Errorf("after a vacuous check, %v are excluded", got)
	}
}

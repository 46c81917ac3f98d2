package report

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/test/sample"
)

func TestWhatWasNotCheckedIsListed(t *testing.T) {
	const epoch = 2 // in sample.Variants
	level := func(l evidence.Level) func(*evidence.File) {
		l.Name = "serializable"
		return func(f *evidence.File) { f.Isolation.Subjects[epoch].Levels[1] = l }
	}
	search := func(state, noVerdict string) func(*evidence.File) {
		return func(f *evidence.File) {
			x := f.Explore.Find("p0", "epoch")
			x.State, x.NoVerdict, x.Executions = state, noVerdict, 0
		}
	}
	for _, c := range []struct {
		kind  string
		alter func(*evidence.File)
		want  []string
	}{
		{evidence.KindIsolation, level(evidence.Level{}), []string{"(skipped: serializable)", "| skipped for lack of a capability |"}},
		{evidence.KindIsolation, level(evidence.Level{Supported: true, Runs: 1, Skipped: []string{"names"}}), []string{"(skipped: some workloads)", "capability: names |"}},
		{evidence.KindIsolation, level(evidence.Level{Supported: true, Blind: true}), []string{"inconclusive", "| not run |"}},
		{evidence.KindIsolation, func(f *evidence.File) { f.Isolation.Subjects[epoch].Violation = "serializable, seed 1: lost xid" }, []string{"| none | **violation: serializable"}},
		{evidence.KindCheck, func(f *evidence.File) { f.Check.Subjects[epoch].Lacks = []string{"core.Pinner"} }, []string{"Skipped for `epoch`: the operations of `core.Pinner`"}},
		{evidence.KindExplore, func(f *evidence.File) { f.Explore.ProgramsChosen = true }, []string{"incomplete: no violation", "Correctness was not checked"}},
		{evidence.KindExplore, func(f *evidence.File) { f.Designs = evidence.Designs{{Variant: "epoch", Uninstrumented: "a/set"}} }, []string{"data races in `a/set` were not checked"}},
		{evidence.KindExplore, search(evidence.Lacks, ""), []string{"(1 more skipped)"}},
		{evidence.KindExplore, search(evidence.NotSearched, "no verdict"), []string{"inconclusive: no verdict on 1 program"}},
	} {
		f := evidenceOf(c.kind)
		_, before := checked(t, File{Evidence: f})
		c.alter(f)
		_, after := checked(t, File{Evidence: f})
		for _, want := range c.want {
			if strings.Count(after, want) <= strings.Count(before, want) {
				t.Errorf("%s: no %q in\n%s", c.kind, want, after)
			}
		}
	}
}

func TestOlderChecksCountForOtherVariants(t *testing.T) {
	explored := func(subject string, chosen bool) File {
		f := evidenceOf(evidence.KindExplore)
		f.Explore.Searches = slices.DeleteFunc(f.Explore.Searches, func(x evidence.Search) bool { return x.Subject != subject })
		f.Explore.ProgramsChosen = chosen
		return File{Evidence: f}
	}
	files := current([]File{explored("epoch", true), explored("sharded", true), explored("epoch", false), explored("rwmutex", false), explored("rwmutex", false)})
	if len(files) != 4 {
		t.Errorf("%d files are current, want all but the last", len(files))
	}
	_, page := checked(t, files...)
	if !strings.Contains(page, "Correctness of `sharded` was not checked") || strings.Count(page, "Number of programs, by how completely") != 4 {
		t.Error(page)
	}
}

func TestFolderOfMachines(t *testing.T) {
	dir, run := t.TempDir(), sample.Run(sample.Work{Workload: "txn", Threads: 1, Times: three})
	if _, err := result.Create(dir, *run); err != nil { // it makes a folder for the machine
		t.Fatal(err)
	}
	if files, err := folder(dir); err != nil || len(files) != 1 || filepath.Dir(files[0].Path) == dir {
		t.Errorf("%d files: %v", len(files), err)
	}
}

func TestAViolationIsToldOnceForEachKind(t *testing.T) {
	f := evidenceOf(evidence.KindExplore)
	for i, kind := range []string{"wrong", "wrong", "wrong", "deadlock"} {
		x := evidence.Search{Program: "q" + string(rune('0'+i)), Text: "Begin", Subject: "epoch", State: evidence.Wrong,
			Executions: 1, Violation: &evidence.Interleaving{Kind: kind, Failure: "the adapter says " + kind}}
		if i == 1 {
			x.Told = "Horizon() returned 2."
		}
		f.Explore.Searches = append(f.Explore.Searches, x)
	}
	_, text := checked(t, File{Evidence: f})
	for part, want := range map[string]int{
		"**Violation**": 2, "violation: q1: Horizon": 1, "returned 2. In all, 3 programs have": 1,
		"the adapter says wrong": 0, "the adapter says deadlock.\n": 1,
	} {
		if got := strings.Count(text, part); got != want {
			t.Errorf("%q occurs %d times, want %d:\n%s", part, got, want, text)
		}
	}
}

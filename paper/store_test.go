package main

import (
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/perf/benchfmt"

	"xidlab/harness/result"
)

// TestStoredResults checks the files behind the paper. They are in the repository, so they must stay small.
func TestStoredResults(t *testing.T) {
	const maxFile, maxTotal = 3 << 20, 10 << 20
	s, err := openStore("../" + defaultResults)
	if err != nil || len(s.files) == 0 {
		t.Fatalf("no results: %v", err)
	}
	derived := t.TempDir()
	if err := s.writeBench(derived, io.Discard); err != nil {
		t.Fatal(err)
	}
	total := 0
	for _, f := range s.files {
		size := len(get(t, f.path, ""))
		if total += size; size > maxFile {
			t.Errorf("%s has %d bytes: measure fewer rows in one run", f.path, size)
		}
		if f.step.goTest { // its name and format are those of benchmark.go
			continue
		}
		if why := unfitToCommit(f); why != "" {
			t.Errorf("%s %s", f.path, why)
		}
		if _, err := os.Stat(baseOf(f.path) + ".bench"); err == nil || !strings.HasSuffix(f.path, ".json.gz") {
			t.Errorf("%s: store only NAME.json.gz, as go run ./paper -measure does", f.path)
		}
		if f.run != nil {
			checkBench(t, filepath.Join(derived, filepath.Base(baseOf(f.path))+".bench"), f.Env.Fingerprint())
		}
	}
	if total > maxTotal {
		t.Errorf("%d bytes are too many for a repository", total)
	}
	if !strings.Contains(get(t, "..", ".gitignore"), "\n/results/*\n!/results/paper\n!/results/README.md\n") {
		t.Error("git must ignore all of results/ but the paper's files and the README")
	}
}

// unfitToCommit says why f does not belong in the repository, or returns "". A folder that is named
// with -results may have such files.
func unfitToCommit(f *file) string {
	kind := ""
	if f.evidence != nil {
		kind = f.evidence.Kind
	}
	named, _ := result.ParseName(filepath.Base(baseOf(f.path)) + ".json")
	switch want := result.NameOf(f.Started, kind); {
	case f.step.example && filepath.Base(baseOf(f.path)) != f.step.name:
		return "has the content of " + f.step.name
	case !f.step.example && (named.Started != want.Started || named.Kind != want.Kind):
		return "has the content of " + want.String()
	case slices.ContainsFunc(f.Command, filepath.IsAbs), slices.ContainsFunc(f.Command, path.IsAbs):
		return "has a command that names a path of one machine"
	case f.Partial:
		return "is partial"
	}
	return ""
}

// TestUnfitFilesOpen: the store reads what only the repository must not have.
func TestUnfitFilesOpen(t *testing.T) {
	const run = "20260102T030405Z.json"
	for _, c := range []struct{ name, old, with, want string }{
		{"notes.json", "", "", "has the content of 20260102T030405Z"},
		{"20260102T030406Z.json", "", "", "has the content of 20260102T030405Z"},
		{"20260102T030405Z-check-2.json", "", "", "has the content of 20260102T030405Z"},
		{run, `"-quick"`, `"-o","/results"`, "has a command that names a path of one machine"},
		{run, `"partial":false`, `"partial":true`, "is partial"},
	} {
		dir := filepath.ToSlash(t.TempDir())
		sampleResults(t, dir)
		good := mustGlob(t, dir, "*/"+run)
		text := strings.Replace(get(t, good, ""), c.old, c.with, 1)
		if err := removeFiles(filesOf(good)); err != nil {
			t.Fatal(err)
		}
		put(t, filepath.Dir(good), c.name, text)
		s, err := openStore(dir)
		if err != nil {
			t.Fatal(err)
		}
		if got := unfitToCommit(s.files[0]); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

// checkBench reads a file as benchstat does.
func checkBench(t *testing.T, name, machine string) {
	t.Helper()
	results := 0
	for r := benchfmt.NewReader(strings.NewReader(get(t, name, "")), name); r.Scan(); {
		switch record := r.Result().(type) {
		case *benchfmt.SyntaxError:
			t.Fatal(record)
		case *benchfmt.Result:
			if results++; record.GetConfig("fingerprint") != machine {
				t.Fatalf("%s: result %d is of the machine %s", name, results, record.GetConfig("fingerprint"))
			}
		}
	}
	if results == 0 {
		t.Errorf("%s has no results", name)
	}
}

// TestStoreRefuses puts one wrong file into a good store.
func TestStoreRefuses(t *testing.T) {
	const run = "20260102T030405Z.json"
	same := func(text string) string { return text }
	replace := func(old, with string) func(string) string {
		return func(text string) string { return strings.Replace(text, old, with, 1) }
	}
	for _, c := range []struct {
		file    string // from the machine's folder
		content func(ofRun string) string
		want    string
	}{
		{"notes.txt", same, "is not an xbench result"},
		{"20260102T030405Z-throughput.svg", same, "is not an xbench result"},
		{"../" + run, same, "is not a machine's folder"},
		{"20270102T030405Z.bench", same, "has no run beside it"},
		{"../other/" + run, same, "is in the wrong folder"},
		{"20260102T030405Z-3.json", same, "are both results of main"},
		{run, replace("-explain", "-rigorous"), "not one of the paper's commands"},
		{run, func(text string) string { return text[:100] }, "is damaged"},
		{run, func(string) string { return "" }, "is damaged"},
		{run, func(string) string { return "{}" }, "not a result of xbench"},
	} {
		dir := filepath.ToSlash(filepath.Join(t.TempDir(), "r"))
		sampleResults(t, dir)
		if s, err := openStore(dir); err != nil || len(s.files) != 8 {
			t.Fatal(err)
		}
		good := mustGlob(t, dir, "*/"+run)
		put(t, filepath.Dir(good), c.file, c.content(get(t, good, "")))
		if _, err := openStore(dir); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", c.file, err, c.want)
		}
	}
	if s, err := openStore(filepath.Join(t.TempDir(), "none")); err != nil || len(s.files) != 0 {
		t.Errorf("no folder: %v", err)
	}
}

package xidlab

import (
	"bytes"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/perf/benchfmt"

	"xidlab/harness/evidence"
	"xidlab/harness/result"
	"xidlab/internal/testfile"
)

// The files behind the paper are in the repository, so they have to stay small.
const (
	mostOfFile = 3 << 20  // bytes
	mostOfAll  = 10 << 20 // bytes
)

// TestResults reads every file behind the paper. What users measure lies in results/,
// too, and is not in the repository.
func TestResults(t *testing.T) {
	complaints, files := checkResults("results/paper")
	for _, c := range complaints {
		t.Error(c)
	}
	if files == 0 {
		t.Error("there are no results in results/paper: the paper has nothing behind it")
	}
	ignored, err := os.ReadFile(".gitignore")
	if err != nil || !strings.Contains(string(ignored), "\n/results/*\n!/results/paper\n!/results/README.md\n") {
		t.Errorf("of results/, git has to ignore all but the paper's and the README: %v", err)
	}
}

// checkResults returns what is wrong with the results in a folder, and how many files
// there are: each has to be a run or evidence, complete, in the folder of its machine,
// under its own name.
func checkResults(dir string) (complaints []string, files int) {
	var all int64
	err := filepath.WalkDir(dir, func(name string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		files++
		info, err := d.Info()
		if err != nil {
			return err
		}
		complain := func(format string, args ...any) {
			complaints = append(complaints, name+": "+fmt.Sprintf(format, args...))
		}
		all += info.Size()
		if info.Size() > mostOfFile {
			complain("%d bytes are too many: measure fewer rows in one run", info.Size())
		}
		if rel, err := filepath.Rel(dir, name); err != nil || strings.Count(filepath.ToSlash(rel), "/") != 1 {
			complain("it has to be in the folder of a machine")
			return nil
		}
		folder, base := path.Base(path.Dir(filepath.ToSlash(name))), d.Name()
		if of, ok := strings.CutSuffix(base, ".bench"); ok {
			checkBench(name, folder, complain)
			if _, err := os.Stat(filepath.Join(filepath.Dir(name), of+".json")); err != nil {
				complain("there is no .json file of this run")
			}
			return nil
		}
		of, ok := result.ParseName(strings.TrimSuffix(base, ".gz"))
		if !ok {
			complain("it has no result's name")
			return nil
		}
		run, found, err := evidence.Open(name)
		switch {
		case err != nil:
			complain("%v", err)
			return nil
		case run != nil:
			if _, err := os.Stat(strings.TrimSuffix(name, ".json") + ".bench"); err != nil {
				complain("there is no .bench file of this run")
			}
			found = &evidence.File{Partial: run.Partial, Env: run.Env, Started: run.Started, Command: run.Command}
		}
		if slices.ContainsFunc(found.Command, filepath.IsAbs) {
			complain("its command names a path of one machine: %q", found.Command)
		}
		if found.Env.Fingerprint() != folder {
			complain("it is of the machine %s", found.Env.Fingerprint())
		}
		if found.Partial {
			complain("it is partial")
		}
		if want := result.NameOf(found.Started, found.Kind); of.Started != want.Started || of.Kind != want.Kind {
			complain("its content is that of %s", want)
		}
		return nil
	})
	if err != nil && !os.IsNotExist(err) {
		complaints = append(complaints, err.Error())
	}
	if all > mostOfAll {
		complaints = append(complaints, fmt.Sprintf("%s: %d bytes are too many for a repository", dir, all))
	}
	return complaints, files
}

// checkBench reads a file in the benchmark format as benchstat does.
func checkBench(name, folder string, complain func(string, ...any)) {
	raw, err := os.ReadFile(name)
	if err != nil {
		complain("%v", err)
		return
	}
	results := 0
	for r := benchfmt.NewReader(bytes.NewReader(raw), name); r.Scan(); {
		switch rec := r.Result().(type) {
		case *benchfmt.SyntaxError:
			complain("%v", rec)
		case *benchfmt.Result:
			if results++; rec.GetConfig("fingerprint") != folder {
				complain("line %d is of the machine %s", results, rec.GetConfig("fingerprint"))
				return
			}
		}
	}
	if results == 0 {
		complain("it has no results")
	}
}

// TestResultsComplain shows that the check can fail.
func TestResultsComplain(t *testing.T) {
	dir := t.TempDir()
	found := &evidence.File{
		Kind: evidence.KindSelfTest, Command: []string{"xbench", "gate"}, Started: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC), Env: result.Env{CPU: "Made Up"},
		SelfTest: &evidence.SelfTest{SameRuns: evidence.Tally{Pass: 1}},
	}
	good, err := found.Write(dir)
	if err != nil {
		t.Fatal(err)
	}
	run := result.Run{Started: found.Started, Env: found.Env, Rows: []result.Row{{
		Workload: "txn", Variant: "epoch", Threads: 1, Unit: "transaction", GC: "off",
		Slices: []result.Slice{{Ops: 1, Seconds: 1, WorkerOps: []int64{1}}},
	}}}
	rec, err := result.Create(dir, run)
	if err == nil {
		err = rec.Finish(found.Started)
	}
	if err != nil {
		t.Fatal(err)
	}
	if complaints, files := checkResults(dir); complaints != nil || files != 3 {
		t.Fatalf("of good ones, %d files: %q", files, complaints)
	}
	folder := filepath.Dir(good)
	content, bench := testfile.Read(t, good), testfile.Read(t, rec.BenchPath())
	for _, c := range []struct {
		file, content, want string
	}{
		{filepath.Join(folder, "notes.txt"), "hello", "it has no result's name"},
		{filepath.Join(folder, "20260102T030405Z-throughput.svg"), "<svg/>", "it has no result's name"},
		{filepath.Join(folder, "20260102T030406Z-selftest.json"), content, "its content is that of 20260102T030405Z-selftest"},
		{filepath.Join(folder, "20260102T030405Z-check.json"), content, "its content is that of 20260102T030405Z-selftest"},
		{filepath.Join(folder, "20260102T030405Z-selftest-2.json"), content[:len(content)/2], "damaged"},
		{filepath.Join(folder, "20260102T030405Z-selftest-2.json"), strings.Replace(content, `"gate"`, `"/home/gate"`, 1), "names a path of one machine"},
		{filepath.Join(folder, "20260102T030405Z-selftest-2.json"), strings.Replace(content, `"partial": false`, `"partial": true`, 1), "it is partial"},
		{filepath.Join(folder, "20260102T030405Z-selftest-2.json"), content + strings.Repeat(" ", mostOfFile), "bytes are too many"},
		{filepath.Join(dir, "20260102T030405Z-selftest.json"), content, "it has to be in the folder of a machine"},
		{filepath.Join(dir, "elsewhere", "20260102T030405Z-selftest.json"), content, "it is of the machine made-up-"},
		{filepath.Join(folder, "20260102T030405Z-2.bench"), bench, "there is no .json file"},
		{rec.BenchPath(), bench + "BenchmarkX 1 ns/op\n", "parsing measurement"},
		{rec.BenchPath(), "", "it has no results"},
		{rec.BenchPath(), strings.Replace(bench, "fingerprint: ", "fingerprint: not-", 1), "line 1 is of the machine not-"},
		{rec.JSONPath(), "", "damaged"},
	} {
		was, _ := os.ReadFile(c.file)
		testfile.Write(t, c.file, c.content)
		if complaints, _ := checkResults(dir); len(complaints) != 1 || !strings.Contains(complaints[0], c.want) {
			t.Errorf("%s: %q; want one with %q", c.file, complaints, c.want)
		}
		if was != nil {
			err = os.WriteFile(c.file, was, 0o644)
		} else {
			err = os.Remove(c.file)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, lost := range []string{rec.BenchPath(), rec.JSONPath()} {
		was := testfile.Read(t, lost)
		if err := os.Remove(lost); err != nil {
			t.Fatal(err)
		}
		if complaints, _ := checkResults(dir); len(complaints) != 1 || !strings.Contains(complaints[0], "of this run") {
			t.Errorf("without %s: %q", lost, complaints)
		}
		testfile.Write(t, lost, was)
	}
	if complaints, files := checkResults(filepath.Join(dir, "none")); complaints != nil || files != 0 {
		t.Errorf("of no folder, %d files: %q", files, complaints)
	}
}

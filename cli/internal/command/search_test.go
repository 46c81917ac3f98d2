//go:build sim

package command

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/harness/explore/search"
	"xidlab/internal/exit"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/variants"
)

// searches is a budget for searches that end when they are complete: by then they are, on
// any machine.
const searches = "1000h"

func TestExplore(t *testing.T) {
	out := filepath.Join(t.TempDir(), "found")
	code, text, log := command(t, "explore", "-o", out, "-program", "snapshot,double-finish", "-budget", searches, "-progress=false")
	if code != exit.OK || !strings.Contains(text, "double-finish") || !strings.Contains(text, fmt.Sprintf("%d searches  complete: ", 2*len(variants.All))) {
		t.Errorf("exit code %d\n%s\n%s", code, text, log)
	}
	if _, err := os.Stat(out); err == nil {
		t.Errorf("%s was made, and nothing found", out)
	}
}

func TestExploreProgress(t *testing.T) {
	dir := t.TempDir()
	text, _ := succeed(t, "explore", "-variant", "rwmutex,sharded", "-program", "none", "-budget", searches, "-save", dir)
	contains(t, text, "wait-free: 1", "rwmutex waits for m.mu: Begin, ")
	if testsize.Long() { // searches that the budget cuts short are saved too
		dir = t.TempDir()
		succeed(t, "explore", "-variant", "epoch,rwmutex", "-program", "none", "-budget", "10s", "-save", dir)
	}
	if len(savedFile(t, dir).Explore.Waits) == 0 {
		t.Error("no progress results were saved")
	}
}

func TestExploreStarvation(t *testing.T) {
	text, _ := succeed(t, "explore", "-starvation", "-variant", "rwmutex")
	contains(t, text, "rwmutex: Begin takes ", "rwmutex: CommitSerializable takes ", "no operation starves")
	refuses(t, exit.Usage, "leave out -budget", "explore", "-starvation", "-budget", "1s")
	refuses(t, exit.Usage, "leave out -program", "explore", "-starvation", "-program", "snapshot")
}

// TestViolation: a mutant is found, shown and written; the file shows it again,
// and says so when nothing is wrong any more.
func TestViolation(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	dir := t.TempDir()
	code, text, log := command(t, "explore", "-o", dir, "-mutant", "epoch/retry-keeps-number", "-program", "x=Begin; Commit(x) || s=Snapshot Includes(s, x)", "-processes", "2", "-progress=false", "-budget", searches)
	if code != exit.Failed || !strings.Contains(text, "FAIL") || !strings.Contains(text, "schedule") || !strings.Contains(log, "found a violation") {
		t.Fatalf("exit code %d\n%s\n%s", code, text, log)
	}
	file := filepath.Join(dir, "epoch-retry-keeps-number-program.json")
	page, err := os.ReadFile(strings.TrimSuffix(file, ".json") + ".html")
	if err != nil || !strings.Contains(string(page), "</html>") {
		t.Errorf("the page: %v, %d bytes", err, len(page))
	}
	code, again, log := command(t, "explore", "-replay", file)
	if code != exit.Failed || !strings.Contains(again, "FAIL") || !strings.Contains(log, "not linearizable") {
		t.Errorf("replayed: exit code %d\n%s\n%s", code, again, log)
	}
	saved, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	mended := strings.Replace(strings.Replace(string(saved), `"Variant": ""`, `"Variant": "epoch"`, 1), "epoch/retry-keeps-number", "", 1)
	testfile.Write(t, file, mended)
	if code, again, log := command(t, "explore", "-replay", file); code != exit.OK || !strings.Contains(again, "the violation no longer occurs") {
		t.Errorf("mended, and replayed: exit code %d\n%s\n%s", code, again, log)
	}
}

func TestViolationsFolder(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	file := filepath.Join(t.TempDir(), "a-file")
	testfile.Write(t, file, "")
	code, text, log := command(t, "explore", "-o", file, "-mutant", "OffByOne", "-program", "snapshot", "-processes", "1", "-progress=false", "-budget", searches)
	if code != exit.Failed || !strings.Contains(text, "schedule") || !strings.Contains(log, "could not be written") {
		t.Errorf("exit code %d\n%s\n%s", code, text, log)
	}
}

func TestMutants(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	code, text, log := command(t, "mutants", "-mutant", "OwnCeiling,sharded/stale-cut,epoch/collect-waits", "-budget", searches)
	if code != exit.OK || !strings.Contains(text, "all 3 mutants were killed") || !strings.Contains(text, "promises, ") || !strings.Contains(text, "writers, ") || !strings.Contains(text, "Begin waits: ") {
		t.Errorf("exit code %d\n%s\n%s", code, text, log)
	}
	if code, text, _ := command(t, "mutants", "-list"); code != exit.OK || strings.Count(text, "\n") < 100 {
		t.Errorf("list: exit code %d, %d lines", code, strings.Count(text, "\n"))
	}
}

// TestDocs: results/listings has a row for each program and each mutant.
func TestDocs(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	programs := testfile.Read(t, "../../../results/listings/programs.md")
	for _, p := range search.Programs() {
		if !strings.Contains(programs, " "+p.Name+" ") {
			t.Errorf("no program %s: go run ./paper -measure -anew -only explore && go run ./paper", p.Name)
		}
	}
	mutants := testfile.Read(t, "../../../results/listings/mutants.md")
	for _, m := range mutant.All {
		if !strings.Contains(mutants, "\n"+m.Name+" ") {
			t.Errorf("no mutant %s: go run ./paper -measure -anew -only mutants && go run ./paper", m.Name)
		}
	}
}

func TestSearchUsage(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	garbage := filepath.Join(t.TempDir(), "garbage.json")
	testfile.Write(t, garbage, "{")
	for _, c := range []struct {
		args []string
		want string
	}{
		{[]string{"-variant", "epok"}, `did you mean`},
		{[]string{"-mutant", "nobody"}, "mutant"},
		{[]string{"-mutant", "OffByOne", "-variant", "epoch"}, "cannot be combined"},
		{[]string{"-program", "snapshoot"}, "no program"},
		{[]string{"-program", "x=Begin; Comit(x)"}, "Comit"},
		{[]string{"-strategy", "dfss"}, "strategy"},
		{[]string{"-strategy", "dpor", "-bound", "3"}, "not to dpor"},
		{[]string{"-bound", "3"}, "-bound requires -strategy"},
		{[]string{"-strategy", "pct", "-bound", "few"}, "give a number"},
		{[]string{"-strategy", "pct", "-bound", "0"}, "at least 1"},
		{[]string{"-strategy", "dfs", "-bound", "-2"}, "preemptions"},
		{[]string{"-budget", "0s"}, "give a positive duration"},
		{[]string{"-processes", "0"}, "positive"},
		{[]string{"-program", "none", "-progress=false"}, "checks nothing"},
		{[]string{"-replay", garbage + "x"}, noSuchFile},
		{[]string{"-replay", garbage}, "not a saved violation"},
	} {
		refuses(t, exit.Usage, c.want, append([]string{"explore"}, c.args...)...)
	}
	for _, c := range []struct{ line, want string }{
		{"-mutant nobody", "no mutant's name"}, {"-budget -1s", "give a positive duration"}, {"-processes -1", "positive"},
	} {
		refuses(t, exit.Usage, c.want, append([]string{"mutants"}, strings.Fields(c.line)...)...)
	}
}

func TestNoTimeIsNoVerdict(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	for _, args := range []string{"explore -budget 1ns", "explore -budget 1ns -program none", "explore -budget 1ns -mistakes"} {
		if code, out, log := command(t, strings.Fields(args)...); code != exit.Usage || !strings.Contains(out, "NO VERDICT: ") || !strings.Contains(log, "raise -budget") {
			t.Errorf("%s: exit code %d\n%s%s", args, code, out, log)
		}
	}
}

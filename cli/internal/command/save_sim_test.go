//go:build sim

package command

import (
	"bytes"
	"context"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/test/mutationtest"
)

func TestSaveExplore(t *testing.T) {
	dir := t.TempDir()
	text, _ := succeed(t, "explore", "-program", "snapshot,double-finish", "-variant", "epoch,rwmutex", "-progress=false", "-budget", searches, "-save", dir)
	f := savedFile(t, dir)
	if f.Kind != evidence.KindExplore || f.Partial || len(f.Explore.Searches) != 4 || !f.Explore.ProgramsChosen {
		t.Fatalf("%+v", f.Explore)
	}
	for _, s := range f.Explore.Searches {
		if s.State != evidence.Complete || s.Executions == 0 || s.Steps == 0 || s.Strategy != "dpor" || s.Text == "" || s.About == "" {
			t.Errorf("%+v", s)
		}
	}
	if s := f.Explore.Find("snapshot", "epoch"); s == nil || !strings.Contains(text, "double-finish") {
		t.Error("no search of snapshot on epoch")
	}
}

// TestSaveBounded: within a bound is less than complete, and cut off is less than that.
func TestSaveBounded(t *testing.T) {
	for flags, want := range map[string]string{
		"-strategy dfs -bound 1 -budget " + searches:  evidence.Bounded,
		"-strategy dfs -bound -1 -budget " + searches: evidence.Complete,
		"-strategy pct -budget 1s":                    evidence.Cut,
		"-strategy random -seed 3 -budget 1s":         evidence.Cut,
	} {
		dir := t.TempDir()
		text, _ := succeed(t, append(strings.Fields("explore -variant epoch -program double-finish -processes 1 -progress=false "+flags), "-save", dir)...)
		if s := savedFile(t, dir).Explore.Searches[0]; s.State != want || want == evidence.Bounded && s.Bound != 1 || strings.Contains(text, "1 searches  complete: ") != (want == evidence.Complete) {
			t.Errorf("%s: %+v", flags, s)
		}
	}
}

// TestMistakes: each of the five is found, with nothing to spare, and saved as a table
// with a column for each of two threads.
func TestMistakes(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	dir := t.TempDir()
	text, _ := succeed(t, "explore", "-mistakes", "-budget", searches, "-save", dir)
	f := savedFile(t, dir)
	if f.Kind != evidence.KindMistakes || len(f.Explore.Searches) != 5 {
		t.Fatalf("%+v", f)
	}
	page, err := os.ReadFile("../../../results/listings/mistakes.md")
	if err != nil || !strings.Contains(string(page), strings.TrimRight(text[:strings.Index(text, "\nsaved ")], "\n")+"\n```\n") {
		t.Errorf("%v; results/listings/mistakes.md does not have what explore -mistakes prints:\n%s", err, text)
	}
	answers := map[string]string{ // those that are wrong
		"off-by-one": "`Includes(s, x)` → true", "own-ceiling": "**`Includes(s, y)` → false**", "leaky-pool": "`Includes(s, y)` → true",
		"oldest-active": "**`OldestRequired` → 2**", "check-then-commit": "… `CommitSerializable(y, a[1])` → ok",
	}
	for _, s := range f.Explore.Searches {
		v := s.Violation
		if v == nil {
			t.Errorf("%s was not found", s.Program)
			continue
		}
		if v.Text != s.Text {
			t.Errorf("%s: %s would do", s.Program, v.Text)
		}
		if v.Threads() != 2 || v.Mistake == "" || len(v.Why) == 0 || !strings.Contains(v.Markdown(), answers[s.Program]) || !strings.Contains(text, v.String()) {
			t.Errorf("%s:\n%s", s.Program, v.Markdown())
		}
		// The command that the file gives finds it again.
		words := strings.Fields(strings.TrimPrefix(v.Replay, "go run -tags sim xidlab/cli/internal/command "))
		from, to := slices.Index(words, "-program")+1, slices.Index(words, "-progress=false")
		args := slices.Concat(words[:from], []string{strings.Trim(strings.Join(words[from:to], " "), "'")}, words[to:], []string{"-o", filepath.Join(t.TempDir(), "found")})
		if code, text, log := command(t, args...); code != exit.Failed || !strings.Contains(text, v.Kind) {
			t.Errorf("%q: exit code %d\n%s\n%s", args, code, text, log)
		}
	}
	refuses(t, exit.Usage, "-mistakes runs a fixed set", "explore", "-mistakes", "-variant", "epoch")
}

func TestSaveMutants(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	dir := t.TempDir()
	text, _ := succeed(t, "mutants", "-mutant", "OwnCeiling,epoch/collect-waits", "-budget", searches, "-save", dir)
	f := savedFile(t, dir)
	if f.Kind != evidence.KindMutants || len(f.Mutants.Mutants) != 2 || !f.Mutants.Chosen || f.Mutants.Full {
		t.Fatalf("%+v", f.Mutants)
	}
	for i := range f.Mutants.Mutants {
		m := &f.Mutants.Mutants[i]
		if m.Survived() || m.Mistake == "" {
			t.Errorf("%+v", m)
		}
		for _, l := range m.Layers {
			if l.Ran != l.Claimed || l.Ran && (l.How == "" || l.Where == "" || l.Cost == 0 || !strings.Contains(text, l.How)) {
				t.Errorf("%s: %+v", m.Name, l)
			}
		}
	}
}

// TestSaveInterruptedSearch: what was not searched is in the file, and said to be.
func TestSaveInterruptedSearch(t *testing.T) {
	if !mutationtest.WithMutants(t) {
		return
	}
	for _, args := range []string{"explore -budget 1000h -processes 1 -progress=false", "mutants -budget 1000h -processes 1", "explore -mistakes -budget 1h"} {
		dir := t.TempDir()
		ctx, cancel := context.WithCancel(context.Background())
		if strings.HasPrefix(args, "explore -mistakes") {
			cancel() // it reports no progress
		}
		log := interrupting{word: "%", cancel: cancel} // the progress line after the first job
		if strings.HasPrefix(args, "explore") {
			log.word = "searching"
		}
		if code := testInvocation(io.Discard, &log, append(strings.Fields(args), "-save", dir)...).execute(ctx); code != exit.Interrupted {
			t.Errorf("%s: exit code %d, %s", args, code, log.String())
		}
		f := savedFile(t, dir)
		if !f.Partial {
			t.Errorf("%s: not partial", args)
		}
		if f.Explore != nil && f.Explore.Searches[len(f.Explore.Searches)-1].State != evidence.NotSearched {
			t.Errorf("%s: the last search is %+v", args, f.Explore.Searches[len(f.Explore.Searches)-1])
		}
		if f.Mutants != nil && len(f.Mutants.Mutants) != len(mutant.All) {
			t.Errorf("%d mutants", len(f.Mutants.Mutants))
		}
	}
	file := filepath.Join(inDir(t, map[string]string{"a-file": ""}), "a-file")
	for _, args := range []string{"explore", "mutants", "explore -mistakes"} {
		if code, out, log := command(t, append(strings.Fields(args), "-save", file)...); code != exit.Environment || strings.Count(log, "\n") != 1 || out != "" {
			t.Errorf("%s: exit code %d, %q, %q", args, code, out, log)
		}
	}
}

// interrupting is a log that interrupts who writes a word into it.
type interrupting struct {
	bytes.Buffer
	word   string
	cancel func()
}

func (i *interrupting) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte(i.word)) {
		i.cancel()
	}
	return i.Buffer.Write(p)
}

func TestExploreTakesParameters(t *testing.T) {
	dir := t.TempDir()
	text, log := succeed(t, "explore", "-program", "snapshot", "-variant", "sharded/shards=1,sharded/shards=64",
		"-progress=false", "-budget", searches, "-save", dir)
	contains(t, text+log, "the full size of sharded/shards=64 (searched with shards=16)")
	e := savedFile(t, dir).Explore
	if few, many := e.Find("snapshot", "sharded/shards=1"),
		e.Find("snapshot", "sharded/shards=64"); few.Steps >= many.Steps {
		t.Errorf("%d steps with one shard, and %d with many", few.Steps, many.Steps)
	}
}

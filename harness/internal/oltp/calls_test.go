package oltp

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// The trace gives a manager with plain calls other work than a manager with only sessions. The two benchmarks of this
// file remove that difference in opposite ways; see package replay.

const replayWorker = "../../trace/replay/worker.go"

// extraCalls has the edits of replayWorker that remove the calls which only a manager with plain calls gets.
var extraCalls = []struct{ call, old, edited string }{
	{"the lookup of the newest xid", "if w.only != nil {\n\t\tss.first =", "if true {\n\t\tss.first ="},
	{"its repetition", "if w.only != nil {\n\t\tw.check(ss, ss.first", "if true {\n\t\tw.check(ss, ss.first"},
	{"lookups of aborted xids", "wr.fate == abortedBy && w.only != nil", "wr.fate == abortedBy"},
	{"OldestActive", "w.m.OldestActive()", "oldest, true"},
	{"PruneAborted", "w.forgotten += w.pruner.PruneAborted(h)", ""},
}

// withoutExtraCalls returns the edited source of replayWorker.
func withoutExtraCalls(t testing.TB) string {
	source := testfile.Read(t, replayWorker)
	for _, e := range extraCalls {
		if n := strings.Count(source, e.old); n != 1 {
			t.Fatalf("%s has %q %d times: update the edit that removes %s", replayWorker, e.old, n, e.call)
		}
		source = strings.Replace(source, e.old, e.edited, 1)
	}
	return source
}

func TestEditsOfTheReplayApply(t *testing.T) {
	for _, call := range []string{".OldestActive(", ".PruneAborted("} {
		if strings.Contains(withoutExtraCalls(t), call) {
			t.Errorf("the edited replay still has %s)", call)
		}
	}
}

// BenchmarkFewerCalls is BenchmarkTrace without extraCalls. A manager with plain calls keeps two advantages: its
// snapshots at read committed are not registered, and an autocommit write is one call.
func BenchmarkFewerCalls(b *testing.B) {
	edited, overlay := filepath.Join(b.TempDir(), "worker.go"), filepath.Join(b.TempDir(), "overlay.json")
	original, err := filepath.Abs(replayWorker)
	must(b, err)
	text, err := json.Marshal(map[string]map[string]string{"Replace": {original: edited}})
	must(b, err)
	testfile.Write(b, edited, withoutExtraCalls(b))
	testfile.Write(b, overlay, string(text))
	compareRivals(b, ofWorkingTree(), []string{fmt.Sprint("trace ", runtime.GOMAXPROCS(0))}, "-overlay", overlay)
}

// BenchmarkEqualCalls is BenchmarkTrace with exactly the calls of a manager with only sessions, which registers
// every snapshot.
func BenchmarkEqualCalls(b *testing.B) {
	compareRivals(b, ofWorkingTree(), []string{fmt.Sprint("equal-trace ", runtime.GOMAXPROCS(0))})
}

// ofWorkingTree returns the rivals without a commit, because only this tree can change the calls.
func ofWorkingTree() []string {
	return slices.DeleteFunc(strings.Split(*rivals, ","), func(name string) bool { return strings.Contains(name, "@") })
}

// TestSampler runs the tests of the sampler, which go test ./... skips because it lies in testdata.
func TestSampler(t *testing.T) {
	testsize.Compiles(t)
	if out, err := exec.CommandContext(t.Context(), "go", "test", "./testdata/sampler").CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

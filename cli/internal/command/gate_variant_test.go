package command

import (
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"xidlab/internal/exit"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
)

var slowVariant = flag.Bool("slow-variant", false, "in a copy of the repository, make a variant slower and let the gate find it: a minute or two of a quiet machine")

// TestGateNamesTheVariant makes one variant 15 % slower in a commit, in a copy of
// the repository, and asks what the commit did.
func TestGateNamesTheVariant(t *testing.T) {
	if !*slowVariant {
		t.Skip("takes minutes, and a quiet machine: run with -slow-variant")
	}
	const variant = "sharded"
	dir := t.TempDir()
	copyRepository(t, dir)
	repotest.Git(t, dir, "init", "-q", "-b", "main")
	repotest.Commit(t, dir)
	t.Chdir(dir)

	txn, snapshot := nsPerOp(t, "txn", variant), nsPerOp(t, "txn-snapshot/active=16", variant)
	each := spinCost()
	begin := 0.15 * txn
	turns := func(ns float64) int { return int(math.Ceil(ns / each)) }
	slow := fmt.Sprintf("package sharded\n\nconst beginTurns, snapshotTurns = %d, %d\n%s", turns(begin), turns(0.15*snapshot-begin), spinSource)
	testfile.Write(t, filepath.Join(dir, "variants/sharded/slow.go"), slow)
	insert := func(file, after, text string) {
		data, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		at := regexp.MustCompile(after).FindIndex(data)
		if at == nil {
			t.Fatalf("%s has no %s", file, after)
		}
		testfile.Write(t, file, string(data[:at[1]])+text+string(data[at[1]:]))
	}
	insert("variants/sharded/manager.go", `func \(m \*Manager\) Begin\(\) core\.Xid \{\n`, "\tspin(beginTurns)\n")
	insert("variants/sharded/snapshot.go", `func \(m \*Manager\) Snapshot\(self core\.Xid\) core\.Snapshot \{\n`, "\tspin(snapshotTurns)\n")
	repotest.Commit(t, dir)

	code, out, log := onHost(t, "gate", "-base", "HEAD~1", "-quick", "-budget", "5m", "-json", "-annotate=false", "-summary=")
	var r gateResult
	if err := json.Unmarshal([]byte(out), &r); err != nil || code != exit.Failed {
		t.Fatalf("exit code %d, %v\n%s", code, err, log)
	}
	t.Log(log)
	named := 0
	for _, b := range r.Benchmarks {
		slowed := strings.HasSuffix(b.Bench, "/variant="+variant)
		if slowed {
			named++
		}
		if slowed != (b.Verdict == "FAIL") {
			t.Errorf("%v (%s)", b, b.Reason)
		}
	}
	if named != 2 {
		t.Errorf("%d benchmarks of %s", named, variant)
	}
}

// The mutant epoch/collect-tries-turn is as fast as epoch, but stops compacting while a thread is
// preempted with the maintenance mutex.
func TestGateFailsUnboundedMemory(t *testing.T) {
	if !*slowVariant {
		t.Skip("takes a minute of real time: run with -slow-variant")
	}
	dir := t.TempDir()
	copyRepository(t, dir)
	repotest.Git(t, dir, "init", "-q", "-b", "main")
	repotest.Commit(t, dir)
	t.Chdir(dir)
	const compact = "m.log.Compact(&m.guards)"
	repotest.Edit(t, "variants/epoch/prepare.go", compact, "if m.maintenance.TryLock() { defer m.maintenance.Unlock(); "+compact+" }")
	code, out, log := onHost(t, "gate", "-base", "HEAD", "-variant", "epoch", "-workload", "stalled-vacuum", "-disturbed", "-summary=")
	if t.Log(out); code != exit.Failed || !regexp.MustCompile(`epoch +FAIL .* 0 → [1-9] retained-B/txn`).MatchString(out) {
		t.Errorf("exit code %d\n%s", code, log)
	}
}

// copyRepository copies what git knows of, and what it would.
func copyRepository(t *testing.T, to string) {
	t.Helper()
	const root = "../../.."
	cmd := exec.CommandContext(t.Context(), "git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	list, err := cmd.Output()
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.SplitSeq(strings.TrimSuffix(string(list), "\x00"), "\x00") {
		data, err := os.ReadFile(filepath.Join(root, name))
		if err != nil {
			continue // deleted, and not yet in a commit
		}
		file := filepath.Join(to, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, data, 0o666); err != nil {
			t.Fatal(err)
		}
	}
}

// nsPerOp is the least of some measurements.
func nsPerOp(t *testing.T, workload, variant string) float64 {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "test", "-run", "^$", "-cpu", "1", "-count", "10", "-benchtime", "20ms",
		"-bench", "^BenchmarkWorkload$/"+workload+"/variant="+variant+"$", "./harness/gate/workloads").CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	least := math.Inf(1)
	for _, m := range regexp.MustCompile(`([0-9.]+) ns/op`).FindAllStringSubmatch(string(out), -1) {
		ns, err := strconv.ParseFloat(m[1], 64)
		if err != nil {
			t.Fatal(err)
		}
		least = min(least, ns)
	}
	return least
}

// spinSource wastes time; spin is the same, here.
const spinSource = `
//go:noinline
func spin(turns int) uint64 {
	x := uint64(88172645463325252)
	for range turns {
		x ^= x << 13
		x ^= x >> 7
		x ^= x << 17
	}
	return x
}
`

//go:noinline
func spin(turns int) uint64 {
	x := uint64(88172645463325252)
	for range turns {
		x ^= x << 13
		x ^= x >> 7
		x ^= x << 17
	}
	return x
}

var spun uint64

// spinCost is how many nanoseconds a turn takes, at best.
func spinCost() float64 {
	const turns = 1_000_000
	least := math.Inf(1)
	for range 20 {
		began := time.Now()
		spun = spin(turns)
		least = min(least, float64(time.Since(began))/turns)
	}
	return least
}

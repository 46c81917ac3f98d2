package command

import (
	"flag"
	"os/exec"
	"regexp"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/repotest"
)

var slowVariant = flag.Bool("slow-variant", false, "in a copy of the repository, break a variant and let the gate find it, which takes a minute")

// The mutant epoch/collect-tries-turn is as fast as epoch, but stops compacting while a thread is
// preempted with the maintenance mutex.
func TestGateFailsUnboundedMemory(t *testing.T) {
	if !*slowVariant {
		t.Skip("takes a minute of real time: run with -slow-variant")
	}
	dir := t.TempDir()
	const copyTree = `git ls-files -zco --exclude-standard | tar -c --null -T - | tar -x -C "$0"`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", "cd ../../.. && "+copyTree, dir).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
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

//go:build linux

package repo

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"xidlab/internal/test/testsize"
)

// runningFrom returns the processes whose programs are below dir.
func runningFrom(t *testing.T, dir string) (found []procfs.ProcStat) {
	all, err := procfs.AllProcs()
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range all {
		exe, _ := p.Executable() // a process that has ended has none
		if stat, err := p.Stat(); err == nil && strings.HasPrefix(exe, dir) {
			found = append(found, stat)
		}
	}
	return found
}

// The engine spins in its first commit, so no child would end by itself.
func TestKilledCommandLeavesNoChild(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := exampleModule(t)
	s.manager("mine", "m.csn++", "for m != nil {}")
	s.expect("go build -o ../xbench xidlab/cmd/xbench && git init -q && git add -A && "+
		"git -c user.name=t -c user.email=t@example.com commit -qm base", 0)
	// The simulator soon ends a spin by itself, so predict also gets all other variants.
	for line, depth := range map[string]int{"check": 1, "explore -processes=1 -program=snapshot": 2,
		"predict -variant=all -processes=1": 1, "gate -base=HEAD -workload=txn -layouts=1 -timeout=1h": 1} {
		temp := t.TempDir()
		cmd := exec.Command("../xbench", strings.Fields(line+" -with=./mine -variant=mine")...)
		cmd.Dir, cmd.Env = s.dir, append(os.Environ(), "GOWORK=off", "TMPDIR="+temp)
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		go func() { _ = cmd.Wait() }()
		spins := func(p procfs.ProcStat) bool { return p.CPUTime() > 0.3 }
		for children := []procfs.ProcStat(nil); len(children) < depth || !slices.ContainsFunc(children, spins); {
			time.Sleep(50 * time.Millisecond)
			if children = runningFrom(t, temp); cmd.Process.Signal(syscall.Signal(0)) != nil {
				t.Fatalf("%s has ended before the engine spun", line)
			}
		}
		if err := cmd.Process.Kill(); err != nil {
			t.Fatal(err)
		}
		for len(runningFrom(t, temp)) > 0 {
			time.Sleep(50 * time.Millisecond)
			for _, p := range runningFrom(t, temp) {
				if p.CPUTime() > 15 {
					t.Errorf("%s has left a child that still spins", line)
					_ = syscall.Kill(p.PID, syscall.SIGKILL)
				}
			}
		}
	}
}

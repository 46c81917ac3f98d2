package experiment

import (
	"os/exec"
	"runtime"
	"strings"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/format"
	"xidlab/internal/pin"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// TestStart: a process has the CPUs that it is given, and we keep ours.
func TestStart(t *testing.T) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	allowed := func() (set unix.CPUSet) {
		if err := unix.SchedGetaffinity(0, &set); err != nil {
			t.Fatal(err)
		}
		return set
	}
	before := allowed()
	for _, cpu := range pin.ReadTopology().Order() {
		var out strings.Builder
		cmd := exec.CommandContext(t.Context(), "grep", "Cpus_allowed_list", "/proc/self/status")
		cmd.Stdout = &out
		if err := start(cmd, []int{cpu}); err != nil {
			t.Skip(err) // not permitted here
		}
		if err := cmd.Wait(); err != nil {
			t.Fatal(err)
		}
		if _, got, _ := strings.Cut(out.String(), ":"); strings.TrimSpace(got) != format.CPUList([]int{cpu}) {
			t.Errorf("started on CPU %d: %s", cpu, out.String())
		}
	}
	if allowed() != before {
		t.Error("the thread that starts them has another mask now")
	}
}

// TestAwait: two busy processes that share a CPU have waited for it. They spin
// until the kernel has counted a wait, however late the second one starts.
func TestAwait(t *testing.T) {
	if pin.ThreadUsage().RunDelay == pin.Unknown {
		t.Skip("this kernel does not tell")
	}
	cpu := pin.ReadTopology().Order()[:1]
	var both [2]*exec.Cmd
	for i := range both {
		both[i] = exec.CommandContext(t.Context(), "sh", "-c", "ulimit -t 30; while read ran waited rest </proc/$$/schedstat && [ $waited = 0 ]; do :; done")
		if err := start(both[i], cpu); err != nil {
			t.Skip(err)
		}
	}
	waited := await(both[0].Process.Pid) + await(both[1].Process.Pid)
	for _, cmd := range both {
		if err := cmd.Wait(); err != nil { // await leaves that to us
			t.Error(err)
		}
	}
	if waited <= 0 {
		t.Errorf("they waited %v", waited)
	}
}

func TestAwaitEndsChildren(t *testing.T) {
	var out strings.Builder
	cmd := exec.CommandContext(t.Context(), "sh", "-c", "(sleep 300; echo survived) &")
	cmd.Stdout = &out
	host.Detach(cmd)
	if err := start(cmd, nil); err != nil {
		t.Fatal(err)
	}
	await(cmd.Process.Pid)
	if err := cmd.Wait(); err != nil || out.Len() > 0 {
		t.Errorf("%v, %s", err, &out)
	}
}

// With Disturbed, only a benchmark on several CPUs loses its PASS.
func TestBusyMachine(t *testing.T) {
	testsize.Compiles(t)
	o := casesOptions(t, "Mutex")
	t.Setenv("CASES_MAIN", "busy")
	o.ContentionCPUs, o.Timeout, o.Rule.Blocks = 2, time.Hour, leastBlocks
	r := runGate(t, o)
	wantOutcomes(t, r, Inconclusive, map[string]string{"Mutex": "PASS: $", "Mutex-2": "INCONCLUSIVE: .*take turns"})
	testtext.Matches(t, reportText(t, r.WriteTable),
		"^INCONCLUSIVE: a regression of Mutex-2 is not ruled out: contention was not measured",
		"no slowdown is ruled out for Mutex-2")

	e := mustOpen(t, o)
	for _, b := range e.Benchmarks {
		s, err := e.measureLong(t.Context(), &Subject{Benchmark: b, Long: LongSamples{Iterations: 2}}, B, e.First[0])
		if err != nil || s.TookTurns != (b.CPUs == 2) {
			t.Errorf("a long sample of %v is %+v, %v", b, s, err)
		}
	}
}

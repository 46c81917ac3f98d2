package experiment

import (
	"cmp"
	"fmt"
	"os/exec"
	"runtime"
	"slices"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// start starts the process on the CPUs, or anywhere if there are none. It inherits
// the mask of the thread that makes it.
func start(cmd *exec.Cmd, cpus []int) error {
	cmd.SysProcAttr = cmp.Or(cmd.SysProcAttr, new(unix.SysProcAttr))
	cmd.SysProcAttr.Pdeathsig = unix.SIGKILL // a hung benchmark must not outlive a killed gate
	if len(cpus) == 0 {
		return cmd.Start()
	}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	var was, set unix.CPUSet
	if err := unix.SchedGetaffinity(0, &was); err != nil {
		return fmt.Errorf("read affinity: %w", err)
	}
	for _, cpu := range cpus {
		set.Set(cpu)
	}
	if err := unix.SchedSetaffinity(0, &set); err != nil {
		return fmt.Errorf("pin to CPUs %v: %w", cpus, err)
	}
	err := cmd.Start()
	if undo := unix.SchedSetaffinity(0, &was); err == nil && undo != nil {
		err = fmt.Errorf("restore affinity: %w", undo)
	}
	return err
}

// await waits until the process has ended but not gone, and reads how long its
// first thread waited for a CPU: the kernel keeps that until the process is
// collected. With GOMAXPROCS 1 the first thread does nearly all of the work. What the
// other threads waited is gone when they are: the kernel adds it up for nobody without
// privileges. To ask while they run would take time on the CPUs that are measured, of
// one side as of the other, but it would be we who disturb. So with more CPUs a
// benchmark that wants to be watched reports "co-run", as those of xbench do.
func await(pid int) (runDelay time.Duration) {
	for {
		err := unix.Waitid(unix.P_PID, pid, nil, unix.WEXITED|unix.WNOWAIT, nil)
		if err == unix.EINTR {
			continue
		}
		if err != nil {
			return Unknown
		}
		break
	}
	// Children that it left would disturb later samples and keep its pipes open. The group
	// is still this process's, because the process has not been collected.
	_ = unix.Kill(-pid, unix.SIGKILL)
	proc, err := procfs.NewProc(pid)
	if err != nil {
		return Unknown
	}
	s, err := proc.Schedstat()
	if err != nil {
		return Unknown
	}
	return time.Duration(s.WaitingNanoseconds)
}

// readCounters reads the totals of the CPUs, or of all if there are none.
func readCounters(cpus []int) counters {
	fs, err := procfs.NewDefaultFS()
	if err != nil {
		return counters{}
	}
	s, err := fs.Stat()
	if err != nil {
		return counters{}
	}
	var self unix.Rusage
	if err := unix.Getrusage(unix.RUSAGE_SELF, &self); err != nil {
		return counters{}
	}
	c := counters{gate: time.Duration(self.Utime.Nano() + self.Stime.Nano())}
	for id, cpu := range s.CPU {
		if len(cpus) == 0 || slices.Contains(cpus, int(id)) {
			c.cpus++
			c.idle += time.Duration((cpu.Idle + cpu.Iowait) * float64(time.Second))
			c.steal += time.Duration(cpu.Steal * float64(time.Second))
		}
	}
	return c
}

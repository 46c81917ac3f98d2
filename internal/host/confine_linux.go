package host

import (
	"errors"
	"fmt"
	"os"
	"runtime"
	"strconv"

	"golang.org/x/sys/unix"
)

// confine restricts all present and future threads of this process to the CPUs. No thread may be pinned meanwhile.
func confine(cpus []int) (undo func(), err error) {
	before := Allowed()
	undo = func() { _ = setAffinity(before) } // after an error, the process only stays confined
	if err := setAffinity(cpus); err != nil {
		undo()
		return nil, fmt.Errorf("set the CPU affinity: %w", err)
	}
	return undo, nil
}

// setAffinity sets the mask of each thread. A new thread inherits the mask of its creator, which may still have
// had the old one. So the threads are listed again until no new one has another mask.
func setAffinity(cpus []int) error {
	var set unix.CPUSet
	for _, id := range cpus {
		set.Set(id)
	}
	done := map[int]bool{}
	for known := -1; known < len(done); {
		known = len(done)
		// A thread that is being created has its mask before it is listed. This call stops the world, which waits
		// until each such thread runs.
		runtime.ReadMemStats(new(runtime.MemStats))
		threads, err := os.ReadDir("/proc/self/task")
		if err != nil {
			return err
		}
		for _, thread := range threads {
			id, err := strconv.Atoi(thread.Name())
			var has unix.CPUSet
			if err == nil && (unix.SchedGetaffinity(id, &has) != nil || has != set) {
				done[id], err = true, unix.SchedSetaffinity(id, &set)
			}
			if err != nil && !errors.Is(err, unix.ESRCH) { // the thread may have ended
				return err
			}
		}
	}
	return nil
}

// Allowed returns the CPUs that the calling thread may use now, or nil if the system does not tell.
func Allowed() (cpus []int) {
	var set unix.CPUSet
	if unix.SchedGetaffinity(0, &set) != nil {
		return nil
	}
	for id := 0; len(cpus) < set.Count(); id++ {
		if set.IsSet(id) {
			cpus = append(cpus, id)
		}
	}
	return cpus
}

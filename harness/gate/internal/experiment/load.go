package experiment

import "time"

// counters are the kernel's totals for some CPUs at one moment. The zero value is unknown.
type counters struct {
	cpus        int
	idle, steal time.Duration
	gate        time.Duration // CPU time of this process, which reads the benchmark's output
}

// A load is the CPU time that was available during samples, and how much of it went to
// other programs or to the hypervisor.
type load struct {
	available, external time.Duration
	cpus                int
}

// crowds reports whether external load left less than the needed CPUs, by half a CPU.
func (l load) crowds(needed int) bool {
	return l.available > 0 && l.free() < float64(needed)-0.5
}

// free returns how many CPUs external load left.
func (l load) free() float64 { return float64(l.cpus) * (1 - float64(l.external)/float64(l.available)) }

// since returns what happened beside a benchmark process that took wall and used own CPU time.
func (c counters) since(before counters, wall, own time.Duration) (steal time.Duration, l load) {
	if c.cpus == 0 || before.cpus == 0 {
		return Unknown, load{}
	}
	l.cpus = c.cpus
	l.available = wall * time.Duration(c.cpus)
	l.external = l.available - (c.idle - before.idle) - (c.gate - before.gate) - own
	return max(c.steal-before.steal, 0), l // steal may step backwards after a migration of the guest
}

// A waitLog tells a benchmark's own waits from external load. Threads that block and wake
// each other wait for a CPU on an idle machine too. The kernel counts idle time in ticks of
// 10 ms, too coarse for one sample, so the log adds up the last disturbed samples.
//
// It sees neither times nor sides, so the signs of the remaining blocks stay fair coins.
type waitLog struct {
	samples, disturbed int
	recent             [8]load
}

// selfInflicted records a sample. It reports whether the sample is one of many that look
// disturbed while other programs used less than a tenth of the CPUs.
func (w *waitLog) selfInflicted(disturbed bool, l load) bool {
	w.samples++
	if !disturbed {
		return false
	}
	w.recent[w.disturbed%len(w.recent)] = l
	w.disturbed++
	var sum load
	for _, l := range w.recent {
		sum.available += l.available
		sum.external += l.external
	}
	return w.disturbed >= len(w.recent) && 5*w.disturbed >= w.samples && 10*sum.external < sum.available
}

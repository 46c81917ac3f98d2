package fitness

import (
	"fmt"
	"strconv"
	"strings"
)

// Used is what others did with the CPUs while this process paused.
type used struct {
	known       bool
	busy, steal float64 // share of the CPU that had most of it, 0 to 1
	total       float64 // CPUs busy
	everStolen  bool    // since boot
}

// Of the times of a CPU in /proc/stat, in clock ticks.
const (
	ticksIdle = iota + 3
	ticksIOWait
	ticksIRQ
	ticksSoftIRQ
	ticksSteal
	ticksFields
)

// load reports the CPU use of other processes. It also stores the hypervisor's share for the method steal.
func (k *checker) load() {
	before := k.ticks()
	k.Pause()
	after := k.ticks()
	for _, cpu := range k.order {
		b, a := before[cpu], after[cpu]
		if len(a) < ticksFields || len(b) < ticksFields {
			continue
		}
		sum, idle := 0.0, a[ticksIdle]-b[ticksIdle]+a[ticksIOWait]-b[ticksIOWait]
		for i := range ticksFields { // what guests used is in user
			sum += a[i] - b[i]
		}
		if sum <= 0 {
			continue
		}
		steal := (a[ticksSteal] - b[ticksSteal]) / sum
		busy := 1 - idle/sum - steal
		k.used.known = true
		k.used.busy, k.used.steal = max(k.used.busy, busy), max(k.used.steal, steal)
		k.used.total += busy
		k.used.everStolen = k.used.everStolen || a[ticksSteal] > 0
	}
	waited, pressure := k.pressure()
	const do = "stop other processes (top, systemctl list-timers), or run longer: samples affected by external load are marked, and compare leaves them out"
	switch {
	case !k.used.known:
		k.say("load", Unknown, "the kernel does not report the CPU use of other processes", "check for other running processes (top)")
	case k.used.busy > tolerated:
		k.say("load", Wrong, fmt.Sprintf("other processes used %.2f of the %d CPUs during a second, up to %.0f %% of one", k.used.total, len(k.order), 100*k.used.busy), do)
	case pressure && waited > 100*tolerated:
		k.say("load", Wrong, fmt.Sprintf("in the last minute some task waited for a CPU %.0f %% of the time (load average %s)", waited, k.average()), do)
	default:
		k.say("load", Good, fmt.Sprintf("other processes used %.2f of the %d CPUs during a second", k.used.total, len(k.order)), "")
	}
}

func (k *checker) steal() {
	switch {
	case k.used.steal > tolerated:
		k.say("steal", Wrong, fmt.Sprintf("the hypervisor took up to %.0f %% of a CPU during a second", 100*k.used.steal), "measure at another time, or ask for dedicated CPUs; samples with steal time are marked")
	case !k.used.known || k.guest() && !k.used.everStolen:
		k.say("steal", Unknown, "no steal time was ever reported: either the host is idle, or it does not report it", "check the benchmark of the empty loop: if its confidence interval is wide although no sample shows external load, the host is interfering")
	default:
		k.say("steal", Good, fmt.Sprintf("the hypervisor took at most %.0f %% of a CPU during a second", 100*k.used.steal), "")
	}
}

// ticks reads the times of each CPU.
func (k *checker) ticks() map[int][]float64 {
	of := map[int][]float64{}
	for line := range strings.Lines(k.text("proc/stat")) {
		fields := strings.Fields(line)
		if len(fields) == 0 {
			continue
		}
		cpu, err := strconv.Atoi(strings.TrimPrefix(fields[0], "cpu"))
		if err != nil || !strings.HasPrefix(fields[0], "cpu") {
			continue
		}
		for _, f := range fields[1:] {
			n, err := strconv.ParseFloat(f, 64)
			if err != nil {
				break
			}
			of[cpu] = append(of[cpu], n)
		}
	}
	return of
}

// pressure returns in how many percent of the last minute some task waited for a
// CPU.
func (k *checker) pressure() (percent float64, ok bool) {
	for line := range strings.Lines(k.text("proc/pressure/cpu")) {
		if !strings.HasPrefix(line, "some ") {
			continue
		}
		for _, field := range strings.Fields(line) {
			if value, found := strings.CutPrefix(field, "avg60="); found {
				percent, err := strconv.ParseFloat(value, 64)
				return percent, err == nil
			}
		}
	}
	return 0, false
}

// average returns the load average of a minute.
func (k *checker) average() string {
	if fields := strings.Fields(k.text("proc/loadavg")); len(fields) > 0 {
		return fields[0]
	}
	return "unknown"
}

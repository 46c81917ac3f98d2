package study

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/machine/job"
	"xidlab/internal/parameter"
)

// What the published measurements show; TestPublishedMeasurements checks both.
const (
	// publishedCores is the size of the largest machine whose rows are all within a factor of two.
	publishedCores = 64
	// busyFrom is about the highest rate of write locks among those rows. The only row above it,
	// a bare mutex, is predicted far too fast.
	busyFrom = 2e6
)

// Validity returns the cores up to which a profile gives figures. No published case has a known
// topology with several groups of cores.
func Validity(p evidence.Profile) evidence.Validity {
	return evidence.Validity{
		Cores:     min(cmp.Or(p.Validated.Cores, min(publishedCores, p.Levels[0].Cores)), p.Cores()),
		BusyLocks: cmp.Or(p.Validated.BusyLocks, 1),
		HandOvers: max(p.Validated.BusyLocks, mostHandOvers),
	}
}

func hasBusyLocks(o job.Outcome) bool {
	return o.Blocked >= evidence.LimitingShare && o.Exclusive > busyFrom
}

const (
	// mostHandOvers is the most cores at which threads may wait for hand-overs. A woken goroutine starts only once an idle
	// processor has stolen it, after a nap. With more cores those naps decide the rate, so that further work or idle
	// transactions can raise it severalfold. No published case has hand-overs, and a database wakes processes instead.
	mostHandOvers = 16
	// leastTransfer is the shortest transfer, in ns, with which the cost of false sharing is predicted. The model charges
	// inlined calls, so a short operation takes too long, and that hides a faster transfer.
	leastTransfer = 60
)

// withheld returns why the simulations of a job give no figure, or "".
func withheld(v evidence.Validity, j job.Job, seeds []job.Outcome) string {
	cores := j.Cores
	waitsForHandOvers := func(o job.Outcome) bool { return o.HandOvers > 0 && o.Blocked >= evidence.LimitingShare }
	_, padding := parameter.Cut(j.Variant, "padding")
	contended := func(o job.Outcome) bool {
		return len(o.Stalls) > 0 && o.Stalls[0].Time/o.Time/float64(cores) >= evidence.LimitingShare
	}
	switch {
	case cores > v.Cores:
		return "no measurement validates the model for such a machine above " + format.Plural(v.Cores, "core")
	case cores > v.BusyLocks && slices.ContainsFunc(seeds, hasBusyLocks):
		return fmt.Sprintf("goroutines wait, and take write locks or yield over %s million times a second, where the model failed its validation", evidence.Millions(busyFrom))
	case cores > v.HandOvers && slices.ContainsFunc(seeds, waitsForHandOvers):
		return "goroutines wait to be woken as a group, which measures Go's scheduler and is not validated"
	case padding == "false" && j.Machine.Levels[0].Transfer < leastTransfer && slices.ContainsFunc(seeds, contended):
		return "on this machine the model understates the measured gain of padding; try -machine graviton2"
	}
	return ""
}

// validUpTo revises a limit by measured cases. The model holds at a thread count if nine of its
// cases in ten are within a factor of two, which allows for the noise of single cases.
func validUpTo(limit int, cases evidence.Cases) int {
	sorted := evidence.Cases(slices.SortedStableFunc(slices.Values(cases), func(a, b evidence.Case) int { return a.Threads - b.Threads }))
	held := 1
	for _, group := range sorted.GroupBy(func(c evidence.Case) string { return strconv.Itoa(c.Threads) }) {
		if group.Band() > evidence.MaxFactor {
			return held
		}
		held = group[0].Threads
	}
	return max(limit, held)
}

package predict

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"

	"xidlab/harness/evidence"
	"xidlab/internal/format"
	"xidlab/internal/machine"
	"xidlab/internal/machine/job"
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
func Validity(p machine.Profile) machine.Validity {
	return machine.Validity{
		Cores:     min(cmp.Or(p.Validated.Cores, min(publishedCores, p.Levels[0].Cores)), p.Cores()),
		BusyLocks: cmp.Or(p.Validated.BusyLocks, 1),
	}
}

func hasBusyLocks(o job.Outcome) bool {
	return o.Blocked >= evidence.LimitingShare && o.Exclusive > busyFrom
}

// withheld returns why the simulations of a point give no figure, or "".
func withheld(v machine.Validity, cores int, seeds []job.Outcome) string {
	switch {
	case cores > v.Cores:
		return "no measurement validates the model for such a machine above " + format.Plural(v.Cores, "core")
	case cores > v.BusyLocks && slices.ContainsFunc(seeds, hasBusyLocks):
		return fmt.Sprintf("goroutines wait, and take write locks or yield over %s million times a second, where the model failed its validation", evidence.Millions(busyFrom))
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

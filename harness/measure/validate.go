package measure

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/harness/internal/oltp"
	"xidlab/internal/inspect"
	"xidlab/variants"
)

// checkRanges refuses a size of a stage that is out of range.
func checkRanges(c *Config, goroutines int) error {
	memoryCap, rows := or(c.MemoryCap, 0), or(c.Rows, oltp.DefaultRows)
	switch {
	case goroutines < 1 || goroutines > mostGoroutines:
		return fmt.Errorf("-goroutines %d: give a number from 1 to %d", goroutines, mostGoroutines)
	case memoryCap < 0 || memoryCap > mostMemoryCap:
		return fmt.Errorf("-memory-cap %d: give a number of MiB from 1 to %d", memoryCap, mostMemoryCap)
	case rows < oltp.MinRows || rows > oltp.MaxRows:
		return fmt.Errorf("-rows %d: give a number from %d to %d", rows, oltp.MinRows, oltp.MaxRows)
	}
	return nil
}

// checkStages refuses options that do not fit the stages of p. store says whether it has the store stage.
func (p *plan) checkStages(c *Config, store bool) error {
	loads := p.workloads.Loads
	plainCalls := slices.ContainsFunc(p.variants, func(v variants.Variant) bool { return !inspect.SessionsOnly(v) })
	capsEndurance := c.MemoryCap != nil && !slices.ContainsFunc(loads, holdsReader)
	switch {
	case p.scorecard && (c.Costs || p.workloads.Paced):
		return errors.New("-costs and -pace have no scorecard: leave out -endure and -store")
	case !p.scorecard && !plainCalls && !slices.ContainsFunc(loads, needsOnlySessions):
		return fmt.Errorf("%s offers only sessions, but every chosen workload makes plain calls: "+
			"choose session-guarded or ycsb-a with -workload", p.variants[0].Name)
	case p.endurance.Length == 0 && (c.Goroutines != nil || capsEndurance):
		return errors.New("-goroutines and -memory-cap apply to the endurance run, which this run skips: " +
			"give -endure 5s; -memory-cap also applies to a workload with hold")
	case !store && c.Rows != nil:
		return errors.New("-rows applies to the store stage, which this run skips: " +
			"give -store, or a workload such as tpc-b/rows=5000")
	}
	return nil
}

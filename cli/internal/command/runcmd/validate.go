package runcmd

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/measure/oltp"
	"xidlab/variants"
)

// checkRanges refuses a size of a stage that is out of range.
func checkRanges(f *runFlags, goroutines int) error {
	switch {
	case goroutines < 1 || goroutines > mostGoroutines:
		return fmt.Errorf("-goroutines %d: give a number from 1 to %d", goroutines, mostGoroutines)
	case f.memoryCap < 0 || f.memoryCap > mostMemoryCap:
		return fmt.Errorf("-memory-cap %d: give a number of MiB from 1 to %d", f.memoryCap, mostMemoryCap)
	case f.rows < oltp.MinRows || f.rows > oltp.MaxRows:
		return fmt.Errorf("-rows %d: give a number from %d to %d", f.rows, oltp.MinRows, oltp.MaxRows)
	}
	return nil
}

// checkStages refuses flags that do not fit the stages of p. store says whether it has the store stage.
func (p *runPlan) checkStages(f *runFlags, store bool) error {
	loads := p.workloads.Loads
	plainCalls := slices.ContainsFunc(p.variants, func(v variants.Variant) bool { return !base.SessionsOnly(v) })
	capsEndurance := flagset.IsSet(f.set, "memory-cap") && !slices.ContainsFunc(loads, holdsReader)
	switch {
	case p.scorecard && (f.costs || p.workloads.Paced):
		return errors.New("-costs and -pace have no scorecard: leave out -endure and -store")
	case !p.scorecard && !plainCalls && !slices.ContainsFunc(loads, needsOnlySessions):
		return fmt.Errorf("%s offers only sessions, but every chosen workload makes plain calls: "+
			"choose session-guarded or ycsb-a with -workload", p.variants[0].Name)
	case p.endurance.Length == 0 && (flagset.IsSet(f.set, "goroutines") || capsEndurance):
		return errors.New("-goroutines and -memory-cap apply to the endurance run, which this run skips: " +
			"give -endure 5s; -memory-cap also applies to a workload with hold")
	case !store && flagset.IsSet(f.set, "rows"):
		return errors.New("-rows applies to the store stage, which this run skips: " +
			"give -store, or a workload such as tpc-b/rows=5000")
	}
	return nil
}

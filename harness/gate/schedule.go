package gate

import (
	"math"
	"time"
)

// due returns which subjects get a block in the next round. Undecided subjects share the
// time equally, so a slow one cannot starve the rest. One that has so far always been much
// slower gets more: a budget too small for all should still find the regression.
//
// The choice depends only on completed blocks, so the error bounds hold.
func (cfg *Config) due(subjects []*Subject, reports []Report, left time.Duration) []bool {
	charges := make([]time.Duration, len(subjects))
	due := make([]bool, len(subjects))
	least := time.Duration(math.MaxInt64)
	for i, b := range subjects {
		r := &reports[i]
		if r.Verdict != Undecided || b.Cost > left {
			continue
		}
		due[i], charges[i] = true, b.Cost*time.Duration(1+len(b.First)+len(b.Confirming))
		switch {
		case r.Confirming || r.First.Slower < r.First.N:
		case b.Gross:
			charges[i] /= 64
		case r.First.Slowdown > 2*cfg.Rule.Threshold:
			charges[i] /= 8
		}
		least = min(least, charges[i])
	}
	for i := range due {
		due[i] = due[i] && charges[i] <= least+least/2
	}
	return due
}

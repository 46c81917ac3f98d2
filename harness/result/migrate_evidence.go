package result

import (
	"slices"

	"xidlab/internal/evidence"
)

// migrateEvidence brings a file that has just been read to today's meaning. Applying it again changes nothing.
// No other code may ask for the age of such a file.
func migrateEvidence(f *evidence.File) {
	if f.Prediction != nil {
		migratePrediction(f.Prediction)
	}
	if f.Isolation != nil {
		for _, s := range f.Isolation.Subjects {
			for i := range s.Levels {
				migrateLevel(&s.Levels[i])
			}
		}
	}
}

// migrateLevel corrects a level that counted as unsupported although only some of its workloads were skipped.
func migrateLevel(l *evidence.Level) {
	if !l.Supported && l.Runs > 0 {
		if l.Supported = true; len(l.Skipped) == 0 {
			l.Skipped = []string{"some workloads"}
		}
	}
}

// migratePrediction marks the hypothetical curves, and ends each curve where the model that made it has since failed.
func migratePrediction(p *evidence.Prediction) {
	for _, other := range p.Others {
		migratePrediction(other)
	}
	v := p.Machine.Validated
	for k := range p.Curves {
		c := &p.Curves[k]
		c.Hypothetical = c.Hypothetical || p.Machine.Name == "graviton2" && c.Variant == "epoch-tsc"
		// The first model held for two threads, and failed for locks on many cores.
		fault, doubtful := "whose locks failed validation", func(pt evidence.Point) bool { return pt.Cores > 2 }
		if v.Cores > 0 { // the next one did not count hand-overs, which only procarray has
			fault, doubtful = "whose waits in a group are not credible", func(pt evidence.Point) bool {
				return v.HandOvers == 0 && c.Variant == "procarray" && pt.Cores > max(v.BusyLocks, 16) && pt.Limit() != nil
			}
		}
		if i := slices.IndexFunc(c.Points, doubtful); i >= 0 {
			p.Withheld = append(p.Withheld, evidence.Withheld{
				Variant: c.Variant, Workload: c.Workload, From: c.Points[i].Cores, To: c.Last().Cores,
				Reason: "the file is from an earlier model, " + fault + "; run xbench predict again",
			})
			c.Points = c.Points[:i]
		}
	}
	p.Curves = slices.DeleteFunc(p.Curves, func(c evidence.Curve) bool { return len(c.Points) == 0 })
}

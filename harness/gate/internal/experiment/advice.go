package experiment

import (
	"fmt"
	"time"
)

// Left returns what remains of [Options.Budget].
func (e *Experiment) Left() time.Duration { return e.budget.left() }

// leastBlocks is the number of blocks that the quickest verdict takes. ampleBlocks covers
// calibration and a confirmed FAIL, or a PASS with some noise.
const leastBlocks, ampleBlocks = 7, 25

// affordable reports whether time is left for a verdict from blocks of that duration.
func (e *Experiment) affordable(block time.Duration) bool { return leastBlocks*block < e.Left() }

// advise names a sufficient budget if this one is too small for rounds of that duration,
// each one block of every benchmark. It speaks again only if the estimate has doubled.
func (e *Experiment) advise(round time.Duration) {
	if round == 0 || e.affordable(round*3/2) {
		return
	}
	need := (e.budget.spent() + ampleBlocks*round).Truncate(10*time.Second) + 10*time.Second
	if need >= 2*e.advised {
		e.advised = need
		e.note(fmt.Sprintf("-budget %v is too small to decide every benchmark: four samples of each take about %v; -budget %v should do (an estimate), or select fewer with -bench, -workload or -skip",
			e.Budget, round.Round(10*time.Millisecond), need))
	}
}

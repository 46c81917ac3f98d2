package gate

import (
	"errors"
	"fmt"
	"math"
	"sync/atomic"
	"time"
)

// A budget is the time of a whole run. Listing and calibration count in full. Building
// and waiting for hung benchmarks count for at most half of it, so that a cold build cache
// or one deadlock leaves time to judge the rest. The zero value has no limit.
type budget struct {
	total time.Duration
	began time.Time
	now   func() time.Time

	building, hanging atomic.Int64 // nanoseconds; a process's watcher reads them
}

func (b *budget) spent() time.Duration { return b.now().Sub(b.began) }

func (b *budget) left() time.Duration {
	if b.total == 0 {
		return math.MaxInt64
	}
	excused := time.Duration(b.building.Load()) + min(time.Duration(b.hanging.Load()), b.total)
	return b.total - b.spent() + max(excused-b.total/2, 0)
}

// excuse accounts for the wait, if err is a timeout.
func (b *budget) excuse(err error) {
	if failure, ok := errors.AsType[*failedError](err); ok {
		b.hanging.Add(int64(failure.hung))
	}
}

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

package experiment

import (
	"errors"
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

package sched

import (
	"sync/atomic"
	"time"
)

// outsiders are the real goroutines that a rewritten test has started before its search. Their hooks would disturb
// that search, so each stops for ever when it next returns from a sleep or a channel.
var outsiders struct {
	busy    atomic.Int32 // those that are in no such wait
	stopped atomic.Bool
}

// StopOutsiders waits until no outsider runs. After a second it assumes that the rest are blocked, as a server is.
func StopOutsiders() {
	outsiders.stopped.Store(true)
	for i := 0; i < 1000 && outsiders.busy.Load() > 0; i++ {
		time.Sleep(time.Millisecond)
	}
}

// waitOutside counts before it loads stopped. So it sees that flag, or StopOutsiders sees the count.
func waitOutside(wait func()) {
	outsiders.busy.Add(-1)
	wait()
	if outsiders.busy.Add(1); outsiders.stopped.Load() {
		outsiders.busy.Add(-1)
		select {}
	}
}

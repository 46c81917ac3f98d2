// Package counter names the events that a manager counts in its sync.Tally. Events are counted only on slow paths, or
// on paths that cost a CAS anyway. Manager.Counters describes each event.
package counter

import "xidlab/internal/sync/atomic"

const (
	Pushes = iota
	PushRetries
	FinishRetries
	SnapshotRetries
	BlocksLost
	Seals
	SegmentsMade
	SegmentsCompacted
	SegmentsFramed
	SegmentsReused
	GroupHelps
	JumpedXids // xids in the blocks that replay has skipped
	TooOld
)

// RaiseTo sets a to n, unless a is larger.
func RaiseTo(a *atomic.Uint64, n uint64) {
	for old := a.Load(); old < n && !a.CompareAndSwap(old, n); old = a.Load() {
	}
}

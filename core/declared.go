package core

import "math"

// A Lagger is a manager whose horizon may be lower than the exact one even while no other call is
// running, as a watermark is that advances periodically or in the background.
//
// All other rules of [Retainer.OldestRequired] hold: the horizon is never too high, moves
// backwards only for a pin, and comes with true exactly if it is below PeekNext. It must also advance.
// After an instant without any transaction, guard or pin, it passes the commits before that
// instant within [MaxHorizonLag] further transactions, unless the exact horizon does not.
type Lagger interface {
	// HorizonLags reports whether the horizon may lag; the result is constant.
	HorizonLags() bool
}

// MaxHorizonLag is the number of transactions within which the horizon of a [Lagger] advances.
// Each is Begin, Retain, Commit and Release. Background work gets two more seconds.
//
// The horizon should also advance if they all commit without a guard, all abort, or all only retain and release
// a guard. The conformance suite warns if it does not. For a built-in variant with plain calls, that is a failure.
// For a [SessionManager], the suite also only warns of a longer lag, of up to a million commits or ten seconds.
const MaxHorizonLag = 1 << 16

// HorizonLags reports whether m is a [Lagger] whose horizon may lag.
func HorizonLags(m Manager) bool {
	l, ok := m.(Lagger)
	return ok && l.HorizonLags()
}

// A Limiter is a manager with room for a fixed number of open transactions. Beyond that number,
// Begin and AllocateCommitted may panic or block. Checks and workloads that need more are skipped.
//
// With a limit of 1, the harness never begins a second transaction. Its writers queue at a mutex, so no check tests the
// engine's own queue. An engine with commit timestamps needs no limit if it takes its writer's lock in Commit.
//
// The conformance suite needs room for 100 guards. It takes up to 150 if the limit is that large, or if the manager has
// AllocateCommitted and no limit. A design with only sessions needs room for 1100 readers, unless its limit is lower.
// An engine may hold new transactions back beside a reader that is over 8192 transactions old. The suite may report a
// smaller window as a deadlock.
type Limiter interface {
	// MaxOpen returns the limit, or 0 for none; the result is constant.
	MaxOpen() int
}

// MaxOpen returns the limit of a [Limiter], or [math.MaxInt] if m has none.
func MaxOpen(m Manager) int {
	if l, ok := m.(Limiter); ok && l.MaxOpen() > 0 {
		return l.MaxOpen()
	}
	return math.MaxInt
}

// Package status defines a transaction's status word, and the two steps that race on it: the commit step ([Decide]) and
// a reader's push ([Words.Push]). It guarantees that a snapshot's answer about a transaction never changes.
//
// A commit obtains its CSN first and writes it to the word afterwards. Suppose that it obtains 5
// and stalls. A snapshot at 5 finds the word in progress and answers "invisible". If the commit
// could then write its CSN, the same snapshot would answer "visible". A lock or a "committing"
// state would prevent that, but readers would have to wait for the stalled commit.
//
// Instead, an unfinished word holds a lower bound: the transaction will finish above this CSN.
// Before a reader answers "invisible", it pushes the bound up to its snapshot's CSN. That changes
// the word, so the stalled commit's CAS fails. The commit starts over and obtains a CSN above 5.
//
//	I1  A transaction finishes once, by a CAS from the word that it loaded before it obtained
//	    its CSN (I17 relaxes this order). That word's bound is at least the CSN of every reader that has answered
//	    "invisible". The bound was captured before the load, so by I3 the new CSN is above it.
//	I2  The lower bound in an unfinished word never falls.
//
// A push writes a shared cache line, and a reader needs none if it knows that no CSN was obtained yet. In two cases,
// a transaction therefore changes its state to Finishing before it obtains its CSN. Readers push such a word as usual,
// so still nobody waits.
//
//	I21 An abort replaces an InProgress word only if no reader has pushed it. So a snapshot that finds its
//	    owner's word pushed, and InProgress or Watched, answers "not aborted" without another push.
//	I22 Neither a commit nor an abort replaces a Watched word. So a snapshot that finds a word
//	    Watched answers "invisible" without a push.
//
// The second lookup that pushes a word makes it Watched. A short transaction thus commits with one CAS, and the
// readers of a long one write its word twice in all. A caller of Wait makes the word Watched too.
package status

import (
	"math/bits"

	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/clock"
)

// A Word holds a State in its low bits and a CSN above them. The zero Word is Reserved with lower
// bound 0, so new memory needs no initialization.
type Word uint64

// A Cell holds a Word in shared memory.
type Cell = atomic.Uint64

// A State is the stage of a transaction. It determines what the CSN in the word means.
type State uint64

const (
	Reserved   State = iota // no Begin has marked the xid; the CSN is a lower bound
	InProgress              // the CSN is a lower bound
	Registered              // as InProgress, but serializable: only the SSI tracker may finish it
	Committed               // the CSN is that of the commit
	Aborted                 // the CSN is that of the abort
	Pruned                  // aborted, but counts as committed from the prune's CSN on
	Sealed                  // never handed out; counts as committed from the CSN on

	Watched        State = 11 // as InProgress, but nobody has obtained a CSN for it (I22)
	Finishing      State = 12 // as InProgress, but a commit or an abort may have obtained its CSN (I21, I22)
	Moved          State = 13 // the word is now in another cell, whose index it holds instead of a CSN (I24)
	RegisteredLink State = 14 // a Link that has replaced a Registered word
	Link           State = 15 // a member of a Group; holds the group's id instead of a CSN

	stateBits = 64 - clock.Bits
	StateMask = 1<<stateBits - 1
)

// New returns the word with this state and CSN.
func New(s State, csn uint64) Word { return Word(csn<<stateBits) | Word(s) }

func (w Word) State() State { return State(w & StateMask) }
func (w Word) CSN() uint64  { return uint64(w >> stateBits) }

// Unfinished reports whether w is Reserved, InProgress, Registered, Watched, Finishing, Moved or a link. Adding 5 wraps
// the last five states around to 0 to 4, so one comparison suffices.
func (w Word) Unfinished() bool { return (w+5)&StateMask <= Word(Registered)+5 }

// Running reports whether w is InProgress, Registered, Watched or Finishing.
func (w Word) Running() bool {
	return uint32(1<<InProgress|1<<Registered|1<<Watched|1<<Finishing)>>w.State()&1 != 0
}

// Open reports whether w is InProgress or Watched.
func (w Word) Open() bool { return w.State() == InProgress || w.State() == Watched }

// NeedsFinishing reports whether w must become Finishing before a CSN is obtained for this outcome (I21, I22).
// It assumes that w was pushed.
func (w Word) NeedsFinishing(outcome State) bool {
	return w.State() == Watched || w.State() == InProgress && outcome == Aborted
}

// CommittedBy reports whether w is Committed at csn or earlier. It needs one comparison: after the
// rotation, any other state leaves a high bit set.
func (w Word) CommittedBy(csn uint64) bool {
	return bits.RotateLeft64(uint64(w)^uint64(Committed), -stateBits) <= csn
}

// CountsAsCommitted reports whether w is visible to every future snapshot.
func (w Word) CountsAsCommitted() bool {
	return w.State() == Committed || w.State() == Pruned || w.State() == Sealed
}

func (w Word) Linked() bool { return w&StateMask >= Word(RegisteredLink) }

// Indirect reports whether w is Moved or a link.
func (w Word) Indirect() bool { return w&StateMask >= Word(Moved) }

// Begun turns a Reserved word into an InProgress one with the same lower bound (I2).
func (w Word) Begun() Word { return w | Word(InProgress) }

// Finishing returns the word with that state and the same lower bound (I2).
func (w Word) Finishing() Word { return w&^StateMask | Word(Finishing) }

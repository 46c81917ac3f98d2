package status

import (
	"xidlab/internal/invariants"
	"xidlab/internal/sync"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/counter"
)

// Decide is the commit step, for commits and aborts alike. The caller has loaded the unfinished word w from c. Decide
// obtains a CSN and tries to replace w by the outcome with that CSN. It fails if a reader has pushed or the transaction
// has finished. It passes a function to decide so that it can be inlined; see clock.Clock.
func Decide(c *Cell, w Word, outcome State, clk *clock.Clock) (csn uint64, ok bool) {
	return decide(c, w, outcome, clk, (*clock.Clock).ObtainAbove)
}

func decide(c *Cell, w Word, outcome State, clk *clock.Clock, obtain func(*clock.Clock, uint64) uint64) (csn uint64, ok bool) {
	csn = obtain(clk, w.CSN()) // I1: obtained after w was loaded, so it is above every push recorded in w
	return csn, c.CompareAndSwap(uint64(w), uint64(New(outcome, csn)))
}

// Words holds the state that all operations on one manager's status words share.
type Words struct {
	clock  *clock.Clock
	tally  *sync.Tally
	groups groupTable
}

// Init makes room for the given number of concurrent groups, a power of two. The table of groups grows on demand.
func (ws *Words) Init(clk *clock.Clock, tally *sync.Tally, groups int) {
	ws.clock, ws.tally, ws.groups.entries = clk, tally, make([]groupEntry, groups)
}

// Push makes sure that the transaction whose unfinished word w was loaded from c finishes above
// csn. It returns false if the word has changed: the caller must load it again. w must not be Moved.
func (ws *Words) Push(c *Cell, w Word, csn uint64) bool {
	return w.CSN() >= csn && w&StateMask < Word(RegisteredLink) || // I2: an earlier reader has pushed far enough
		ws.pushSlow(c, w, csn)
}

func (ws *Words) pushSlow(c *Cell, w Word, csn uint64) bool {
	if w.Linked() {
		return ws.pushGroup(c, w, csn)
	}
	ok := c.CompareAndSwap(uint64(w), uint64(New(w.State(), csn)))
	if !ok || PushIsSampled(csn) {
		ws.countPush(ok)
	}
	return ok
}

// PushLookup is Push for a lookup that has found an InProgress word below csn. If the word is not as Begin has left
// it, it becomes Watched (I22).
func (ws *Words) PushLookup(c *Cell, w, begun Word, csn uint64) bool {
	state := InProgress
	if w != begun {
		state = Watched
	}
	ok := c.CompareAndSwap(uint64(w), uint64(New(state, csn)))
	if !ok || PushIsSampled(csn) {
		ws.countPush(ok)
	}
	return ok
}

// LoadAndPush returns the word in c. If that is unfinished and not Moved, the transaction will finish above csn, which
// was captured before the call. A nil c stands for an xid whose segment does not exist yet (I4).
func (ws *Words) LoadAndPush(c *Cell, csn uint64) Word {
	for c != nil {
		if w := Word(c.Load()); !w.Unfinished() || w.State() == Watched || w.State() == Moved || ws.Push(c, w, csn) { // I22
			return w
		}
	}
	return New(Reserved, 0)
}

// PushSample is the sampling rate: one push in so many is counted. Counting all would make a push a fifth slower.
const PushSample = 16

// PushIsSampled reports whether pushes to this CSN are counted. That holds for one CSN in
// PushSample, chosen by a hash, and for all CSNs in a build that checks invariants.
func PushIsSampled(csn uint64) bool {
	const fibonacci = 0x9e3779b97f4a7c15
	return invariants.Enabled || csn*fibonacci>>60 == 0
}

// countPush is not inlined, so that pushSlow needs only a small stack frame.
//
//go:noinline
func (ws *Words) countPush(ok bool) {
	switch {
	case !ok:
		ws.tally.Add(counter.PushRetries, 1)
	case invariants.Enabled:
		ws.tally.Add(counter.Pushes, 1)
	default:
		ws.tally.Add(counter.Pushes, PushSample)
	}
}

// A SealRun lets one scan seal many words with one reading of the hardware clock (I17). The scan must stay within a
// directory and a limit that it loaded before the reading, so that all its words existed then. If a later snapshot has
// found one of them Reserved, it has pushed that word, and Seal reads the clock again.
type SealRun struct{ csn uint64 }

// Seal makes sure that no Begin takes the xid whose Reserved word w was loaded from c. It does
// nothing if the word has changed. A scan seals unused xids so that it can pass them (I11).
func (ws *Words) Seal(c *Cell, w Word, run *SealRun) {
	if !ws.clock.IsHardware() || run.csn <= w.CSN() {
		run.csn = ws.clock.ObtainAbove(w.CSN()) // I1: obtained after w was loaded
	}
	if c.CompareAndSwap(uint64(w), uint64(New(Sealed, run.csn))) {
		ws.tally.Add(counter.Seals, 1)
	}
}

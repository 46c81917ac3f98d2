package epoch

import (
	"cmp"
	"math/bits"
	"runtime"

	"xidlab/core"
	"xidlab/core/ssi"
	"xidlab/internal/invariants"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
	"xidlab/internal/tsc"
)

// A Manager is a lock-free snapshot manager.
//
// # Why it is linearizable
//
// The instant of a commit is its last draw. A snapshot at S answers "included"
// from a word committed at S or less, and "not included" from a word committed
// above S, or from one in progress whose bound it has first raised to S. That
// answer is a function of the final number alone: a commit's compare-and-swap
// names the bound it saw, so every push that precedes it precedes its draw, and
// its number exceeds the number of everybody who has answered "not yet" (I1).
// Draws are monotone in real time, and a snapshot captured after a Commit
// returned has reached its number (I3). Answers about the present (Status,
// OldestActive) push the largest number that any snapshot can have by now.
//
// Wrong versions of this are easy to write; the ones that were tried on models
// are listed in docs/epoch.md, each with what goes wrong.
type Manager struct {
	// Read by everybody, written once in a segment.
	dir       atomic.Pointer[directory]
	shift     uint
	stride    uint64 // of consecutive xids' words, see the constant
	blockMask uint64 // of an xid's place in its block
	cursors   []cursor
	newest    int           // segments that a directory keeps in a slice, at most
	recycle   bool          // arrays are used again
	placement placement     // of cursors
	tally     *sync.Tally   // see Counters
	request   atomic.Uint64 // for the next Begin, see routineRequest
	_         [40]byte
	cache     segmentCache

	// next is the allocator's bound, the line that every Begin writes; its
	// highest bit is the parity of jumps (see gap).
	next atomic.Uint64
	_    [120]byte

	low lowMark // read by every snapshot, written a few times in a segment
	_   [104]byte

	// clock is written when commits and snapshots alternate. It has a line of
	// its own: a phase of begins and commits only reads it.
	clock clock
	_     [96]byte

	oldest  atomic.Uint64           // everything below has finished (OldestActive)
	horizon atomic.Pointer[horizon] // what collectors were told
	spares  atomic.Pointer[spare]   // arrays that wait for their next life
	keeping atomic.Int64            // checkpoints under way, during which no array is reused
	forgot  atomic.Uint64           // the CSN of the last prune that is known to have forgotten an abort

	allocating sync.Gauge // threads inside extend
	_          [80]byte

	// Read by every Release.
	waiting      atomic.Uint64 // a prune waits for the guards up to this CSN; or 0
	waitingFirst atomic.Uint64 // all deferred prunes wait for those up to this one
	throttled    atomic.Bool   // a prune has had to retry for a guard, so every Release waits for it
	guards       guards
	groups       groupPlaces

	turn   sync.Mutex        // of the rare operations
	upkeep sync.Cell[upkeep] // belongs to the holder of the turn

	ssi *ssi.Tracker

	fallback error // why the logical clock replaces the hardware clock, or nil
}

// An upkeep is what the rare operations hand on to each other.
type upkeep struct {
	examined uint64 // the CSN of the last rule that forgotSince has read the log for
	gapsLeft uint64 // after the last compaction by ObserveCommitted
}

var (
	_ core.Manager            = (*Manager)(nil)
	_ core.CommittedAllocator = (*Manager)(nil)
	_ core.Retainer           = (*Manager)(nil)
	_ core.Collapser          = (*Manager)(nil)
	_ core.Pinner             = (*Manager)(nil)
	_ core.Pruner             = (*Manager)(nil)
	_ core.Recoverer          = (*Manager)(nil)
	_ core.Checkpointer       = (*Manager)(nil)
	_ core.KeyReserver        = (*Manager)(nil)
	_ core.GroupCommitter     = (*Manager)(nil)
	_ core.Serializer         = (*Manager)(nil)
)

// Options are the sizes of a Manager. The zero Options are those of New.
type Options struct {
	// Segment is the number of words that the log grows by: a power of two,
	// or rounded up to one. A large segment is made seldom, and kept as a
	// whole while any of its xids is needed. Default 4096 (32 KiB);
	// with the Hardware clock and no Block, 16384 or a block per processor.
	Segment int

	// Block is the number of xids that are reserved at a time, a power of
	// two or rounded up to one, at most half a segment. Blocks of 1 make the
	// manager Ordered: then all goroutines share one counter. Default 64;
	// with the Hardware clock and no Segment, 8 per processor, from 256 to 512.
	Block int

	// Cursors is the number of blocks that are in use at a time, a power of
	// two or rounded up to one. Default: four times GOMAXPROCS.
	Cursors int

	// Fan is the fan-out of the tree in which older segments are found; twice
	// as many of the newest are found in one step. A power of two, or rounded up
	// to one, and to 2. Default 64.
	Fan int

	// Reclaim says what becomes of memory that is needed no more.
	Reclaim Reclaim

	// Clock is the source of CSNs. [Manager.Fallback] tells whether it was available.
	Clock Clock

	// Serializable are the sizes of what serializable transactions need. Its
	// Block is this one, unless it is given.
	Serializable ssi.Options
}

// New returns a manager that has seen no transactions, of the usual sizes.
func New() *Manager { return With(Options{}) }

// With returns a manager that has seen no transactions. With small sizes what is
// rare becomes common, which is what tests want.
func With(o Options) *Manager {
	var skew uint64
	var fallback error
	var inUse int
	if o.Clock == Hardware {
		if skew, fallback = tsc.Check(); fallback == nil {
			o, inUse = o.scaledTo(runtime.GOMAXPROCS(0))
		}
	}
	block := powerOfTwo(cmp.Or(o.Block, defaultBlock))
	o.Serializable.Block = cmp.Or(o.Serializable.Block, block)
	m := &Manager{blockMask: uint64(block - 1), tally: new(sync.Tally), ssi: ssi.New(o.Serializable)}
	m.shift = uint(bits.TrailingZeros(uint(powerOfTwo(max(cmp.Or(o.Segment, defaultSegment), 2*block)))))
	m.stride = 1
	if block == 1 {
		m.stride = stride
		m.next.Store(1)
	} else {
		m.cursors = make([]cursor, powerOfTwo(cmp.Or(o.Cursors, 4*runtime.GOMAXPROCS(0))))
	}
	m.clock.logical.init()
	m.low.step = max(minLowStep, uint64(1)<<m.shift/lowSteps, uint64(inUse/2))
	m.low.due.Store(m.low.step)
	m.oldest.Store(1)
	m.horizon.Store(&horizon{xid: 1})
	places := placesFor(runtime.GOMAXPROCS(0))
	m.guards.init(m, places)
	m.groups.init(places / 2)
	if o.Clock == Hardware {
		m.useHardware(skew, fallback)
	}
	fan := powerOfTwo(max(cmp.Or(o.Fan, 64), 2))
	m.newest, m.recycle = 2*fan, o.Reclaim == Recycle
	m.dir.Store(&directory{m: m, settled: 1, shift: m.shift, mask: 1<<m.shift - 1, stride: m.stride, prunes: pruneList{oldestPin: noPin}, older: trie{bits: uint(bits.TrailingZeros(uint(fan)))}})
	m.extend(0)
	m.dir.Load().segment(core.None).cell(core.None, m.stride).Store(uint64(newWord(committed, 0))) // finished, for misuse
	return m
}

// placesFor returns at how many places guards start to look for a slot.
func placesFor(cpus int) int { return max(minPlaces, powerOfTwo(placesPerCPU*cpus)) }

// powerOfTwo returns the first one from n on.
func powerOfTwo(n int) int { return 1 << bits.Len(uint(max(n, 1)-1)) }

// Ordered is true of blocks of one xid: then all come from one fetch-add.
func (m *Manager) Ordered() bool { return m.blockMask == 0 }

// Collapses is true: RetainSnapshot refuses a snapshot once a segment has
// collapsed in which something finished after it. Asked about, it is as old as
// Reclaim lets it get.
func (m *Manager) Collapses() bool { return true }

// PeekNext is one load.
func (m *Manager) PeekNext() core.Xid { return bound(m.next.Load()) }

// bound returns the first xid that is not allocated, of a value of next.
func bound(next uint64) core.Xid {
	return max(min(core.Xid(next&^parity), core.MaxXid+1), 1)
}

// Begin is one compare-and-swap, on a word that most likely lies on a line that no other
// goroutine writes; once in a block also a fetch-add on the allocator's line, and once
// in a segment it makes the next one.
func (m *Manager) Begin() core.Xid {
	cursor, x := m.local()
	if uint64(x)&m.blockMask != 0 {
		// Fast path: nobody has touched the word.
		if s := m.cached(x).Load(); s.has(x) && s.words[x-s.first].CompareAndSwap(uint64(s.fresh), uint64(s.fresh.begun())) {
			atomic.StorePlain(cursor, uint64(x)+1) // I11: a stale cursor is harmless
			return x
		}
	}
	if uint64(x)&m.blockMask != 0 && m.take(x, inProgress) {
		atomic.StorePlain(cursor, uint64(x)+1)
		return x
	}
	if m.sealedEarly(x) {
		if single := m.takeSingle(cursor, x, inProgress); single != core.None {
			return single
		}
	}
	x, s, c := m.newBlock(cursor, x)
	if c != nil {
		c.CompareAndSwap(uint64(s.fresh), uint64(s.fresh.begun())) // or not: see first
	}
	return x
}

// AllocateCommitted is a Begin and a Commit in one compare-and-swap of the word.
func (m *Manager) AllocateCommitted() core.Xid {
	cursor, x := m.local()
	if uint64(x)&m.blockMask != 0 {
		if s := m.cached(x).Load(); s.has(x) { // fast path: nobody has touched the word
			c := &s.words[x-s.first]
			n := m.clock.drawAbove(s.fresh)
			// I1: if the word is still fresh, no reader has pushed since the draw.
			if c.CompareAndSwap(uint64(s.fresh), uint64(newWord(committed, n))) {
				atomic.StorePlain(cursor, uint64(x)+1) // I11: a stale cursor is harmless
				return x
			}
		}
	}
	return m.allocateRare(cursor, x)
}

func (m *Manager) allocateRare(cursor *atomic.Uint64, x core.Xid) core.Xid {
	if uint64(x)&m.blockMask != 0 && m.take(x, committed) {
		atomic.StorePlain(cursor, uint64(x)+1)
		return x
	}
	if m.sealedEarly(x) {
		if single := m.takeSingle(cursor, x, committed); single != core.None {
			return single
		}
	}
	for {
		x, s, c := m.newBlock(cursor, x)
		if c == nil {
			continue // somebody has guessed x and finished it, so long ago that its word is gone
		}
		n := m.clock.drawAbove(s.fresh)
		if c.CompareAndSwap(uint64(s.fresh), uint64(newWord(committed, n))) { // I1, as on the fast path
			return x
		}
		if m.finish(s, c, word(c.Load()), committed) { // a reader has pushed, or x is finished
			return x
		}
	}
}

// Commit is one compare-and-swap on the word, and one on the clock if some
// snapshot was taken since it last moved. Lock-free: each retry is paid for by
// one reader's push.
func (m *Manager) Commit(x core.Xid) error {
	// The fast path of decide, written out to save a call.
	if s := m.cached(x).Load(); s.has(x) {
		c := s.word(x, m.stride)
		if w := word(c.Load()); w.tag() == inProgress && !s.reused() {
			n := m.clock.drawAbove(w) // I1: after w was loaded
			if c.CompareAndSwap(uint64(w), uint64(newWord(committed, n))) {
				return nil
			}
		}
	}
	return m.decideRare("commit", x, committed)
}

// Rollback costs as much as Commit: it draws a number too, or the set of
// transactions in progress at an instant could not be told afterwards.
func (m *Manager) Rollback(x core.Xid) error { return m.decide("rollback", x, aborted) }

// decide commits or aborts x. Its fast path is one round of finish.
func (m *Manager) decide(op string, x core.Xid, tag int) error {
	if s := m.cached(x).Load(); s.has(x) {
		c := s.word(x, m.stride)
		if w := word(c.Load()); w.tag() == inProgress && !s.reused() {
			n := m.clock.drawAbove(w) // I1: after w was loaded
			if c.CompareAndSwap(uint64(w), uint64(newWord(tag, n))) {
				return nil
			}
		}
	}
	return m.decideRare(op, x, tag)
}

func (m *Manager) decideRare(op string, x core.Xid, tag int) error {
	for {
		s, c, w := m.dir.Load().load(x)
		if w.tag() == reserved {
			var err error
			if s, c, w, err = m.unmarked(op, x); err != nil {
				return err
			}
		}
		if c != nil && m.finish(s, c, w, tag) {
			return nil
		}
		if !m.registered(x) {
			return core.FinishError(op, x, m.Status(x))
		}
		if tag == committed {
			return errRegistered(op, x)
		}
		if m.ssi.Rollback((*host)(m), x) {
			return nil
		}
		// It has finished since; or it is being registered, and the tracker has
		// waited for that: then it is asked again.
	}
}

// unmarked looks x up again, which was found reserved: it was never handed out,
// which is an error, or its Begin has not come to its mark. If the word that it
// returns is reserved still, x is active.
func (m *Manager) unmarked(op string, x core.Xid) (*segment, *atomic.Uint64, word, error) {
	for {
		s, c, w, allocated := m.current(x)
		if !allocated {
			return nil, nil, 0, core.FinishError(op, x, core.Unallocated)
		}
		if w.tag() != reserved {
			return s, c, w, nil
		}
		if !m.first(x) {
			if is := m.Status(x); is != core.Active {
				return nil, nil, 0, core.FinishError(op, x, is)
			}
			continue
		}
		if c == nil {
			m.extend(x) // do for that Begin what it was about to do
			s, c, w = m.load(x)
		}
		return s, c, w, nil
	}
}

// current looks x up as of now. The bound comes first: a gap is in the
// directory before the allocator jumps (I9), so an x that is allocated is found
// in its gap if it lies in one.
func (m *Manager) current(x core.Xid) (s *segment, c *atomic.Uint64, w word, allocated bool) {
	allocated = x < m.PeekNext()
	s, c, w = m.load(x)
	return s, c, w, allocated
}

// finish moves the cell, in s if in any, from w, which must have been loaded from it, to a
// decided word with a number drawn after that (I1). It reports whether it was
// this call that decided it. It leaves a registered one alone.
func (m *Manager) finish(s *segment, c *atomic.Uint64, w word, tag int) bool {
	for w.unfinished() {
		if s.reused() {
			return false // w may be another xid's; x has been decided
		}
		if w.linked() {
			m.help(c, w)
			w = word(c.Load())
			continue
		}
		if w.tag() == registered {
			return false
		}
		n := m.clock.drawAbove(w) // after w was loaded: every push that w shows is below n
		if c.CompareAndSwap(uint64(w), uint64(newWord(tag, n))) {
			return true
		}
		if _, ok := m.overtake(s, c, w, tag, n); ok {
			return true
		}
		if w = word(c.Load()); w.unfinished() {
			m.count(finishRetries)
		}
	}
	return false
}

// above returns n, a number that was drawn after w was loaded (I1).
func above(w word, n uint64) uint64 {
	if invariants.Enabled && n <= w.number() {
		panic("epoch: drew a number at or below a reader's bound")
	}
	return n
}

// raise makes sure that what w shows in progress finishes above n. It reports
// false if the cell has changed since w was loaded from it.
func (m *Manager) raise(c *atomic.Uint64, w word, n uint64) bool {
	return w.number() >= n && !w.linked() || // I2: it only grows
		m.push(c, w, n)
}

// push is the rest of raise. It is not inlined, so that raise is: most readers are
// not the first.
func (m *Manager) push(c *atomic.Uint64, w word, n uint64) bool {
	if w.linked() {
		return m.pushLink(c, w, n)
	}
	raised := newWord(w.tag(), n)
	ok := c.CompareAndSwap(uint64(w), uint64(raised))
	if !ok || pushCounts(n) {
		m.countPush(ok)
	}
	return ok
}

// Status is a load for a decided xid. For an active one it is lock-free: a
// retry means that the transaction finished or another reader pushed.
func (m *Manager) Status(x core.Xid) core.Status {
	d := m.dir.Load()
	if s, c := d.recent(x); c != nil {
		switch w := word(c.Load()); {
		case s.retired.Load():
		case w.tag() == committed:
			return core.Committed
		case w.tag() == aborted && !d.prunes.reaches(x):
			return core.Aborted // a prune that is not in d takes effect after d was loaded
		}
	} else if x < d.settled {
		return core.Committed // I6
	}
	return m.statusRare(x)
}

func (m *Manager) statusRare(x core.Xid) core.Status {
	if x == core.None {
		return core.Committed
	}
	_, _, w := m.load(x)
	for {
		switch w.tag() {
		case committed, forgotten, sealed:
			return core.Committed
		case aborted:
			if status, ok := m.abortedStatus(x); ok {
				return status
			}
		default:
			var c *atomic.Uint64
			var allocated bool
			if _, c, w, allocated = m.current(x); !allocated {
				return core.Unallocated
			}
			if !w.unfinished() {
				continue
			}
			// The number is captured after w was loaded. If w's bound has
			// reached it, no snapshot that would include x existed then.
			if c == nil || m.raise(c, w, m.clock.present()) {
				if w.tag() == reserved && !m.first(x) {
					return core.Reserved
				}
				return core.Active
			}
		}
		_, _, w = m.load(x)
	}
}

// abortedStatus returns the status of x, which has aborted. It reports false if the caller has to
// load the word again.
func (m *Manager) abortedStatus(x core.Xid) (core.Status, bool) {
	d := m.dir.Load() // before the word: a sweep rewrites that before it drops the rule
	s, _, w := d.load(x)
	// An undecided prune is pushed as by a snapshot, so that it covers every rollback that is
	// seen before this answer. A decided one has happened, even if no snapshot has its CSN yet.
	if ok := w.tag() == aborted && !s.reused(); !ok || !d.prunes.reaches(x) || d.forgottenAt(x, w, m.clock.capture()) == never {
		return core.Aborted, ok
	}
	return core.Committed, true
}

// ReservesUniqueKey reads the deleter before and after the creator. A deleter
// that frees the key, or a creator that aborted, is an answer by itself, of the
// instant when it was read. A deleter that does not free the key may come to
// (it commits; a prune forgets it), and then it stays so: if it does not at the
// second reading, it did not when the creator was read.
func (m *Manager) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	return !m.deletes(xmax, own) && m.Status(xmin) != core.Aborted && !m.deletes(xmax, own)
}

func (m *Manager) deletes(xmax core.Xid, own core.XidSet) bool {
	if xmax == core.None {
		return false
	}
	s := m.Status(xmax)
	return s == core.Committed || s != core.Aborted && own.Has(xmax)
}

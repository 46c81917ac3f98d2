package guards

import (
	"math"
	"slices"

	"xidlab/internal/sync/atomic"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/placement"
)

// A Table holds the slots. It starts with one for each Place, doubles when it is crowded, and
// shrinks when it is mostly free. Each change installs a new slice.
//
// Each goroutine maps to a Place, which remembers the last slot claimed through it. The next search starts there (next
// fit: Knuth, The Art of Computer Programming, vol. 1, 2.5), so a goroutine tends to keep its own cache line. A pass that
// misses at three quarters of the slots counts the held ones. The table doubles if those are three quarters too. So it
// grows to at most 8/3 slots per guard, and a claim costs each Place a constant number of probes, amortized.
//
// A slot leaves the table only after a CAS from free or parked to closed. So a vacuum finds every slot that
// is held, whichever version of the table it loads (I7).
type Table struct {
	signals
	slots     atomic.Pointer[[]*Slot]
	places    []Place
	placement placement.Policy
	clock     *clock.Clock
	patience  int64                  // the table shrinks once t.wasted exceeds this
	owners    atomic.Pointer[Owners] // the second table, or nil
	of        *Owners                // set in that second table
	_         [72]byte
	index     index
	credit    atomic.Int64  // counts down to the next scan by the method Age
	wasted    atomic.Int64  // the total size of the latest consecutive scans that found the table mostly free
	leases    atomic.Uint64 // how many leases were made
}

// A Place is the starting point of the search for a free slot, for the goroutines that map to it.
type Place struct {
	last atomic.Pointer[Slot]
	// The low 32 bits are the slot where the last search ended. The high 32 bits count the occupied slots that searches
	// have met since they last wrapped around.
	position atomic.Uint64
	_        [112]byte
}

// Init creates the table; its number of [Place] entries must be a power of two. Release uses the two callbacks: runDeferred
// if a prune that was waiting for guards may now be due (see SetWaiting), and awaitPrune while the table is throttled.
func (t *Table) Init(clk *clock.Clock, places int, patience int64, p placement.Policy, runDeferred func(uint64), awaitPrune func()) {
	t.clock, t.places, t.placement, t.runDeferred, t.awaitPrune = clk, make([]Place, places), p, runDeferred, awaitPrune
	t.patience = patience
	slots := t.withSlots(nil, places)
	t.slots.Store(slots)
	for i, s := range *slots {
		t.places[i].last.Store(s)
		t.places[i].position.Store(uint64(i))
	}
}

// withSlots returns a copy of slots with n more. Each slot is allocated separately, so that a guard
// that outlives a burst keeps no other slot alive.
func (t *Table) withSlots(slots []*Slot, n int) *[]*Slot {
	added := slots != nil
	slots = slices.Grow(slices.Clip(slots), n)
	for range n {
		slots = append(slots, &Slot{table: t, added: added})
	}
	return &slots
}

func (t *Table) all() []*Slot { return *t.slots.Load() }

func (t *Table) Len() int { return len(t.all()) }

// grown reports whether slots is larger than the initial table.
func (t *Table) grown(slots []*Slot) bool { return len(slots) > len(t.places) }

// Place returns the Place that the calling goroutine maps to.
func (t *Table) Place() *Place { return &t.places[t.placement.Index(len(t.places))] }

// Slot returns the slot to try first.
func (p *Place) Slot() *Slot { return p.last.Load() }

// offer makes s, which the caller has just freed, the first slot that the caller's next Retain tries. In a large table
// that saves a search, whose probes miss the cache.
func (t *Table) offer(s *Slot) {
	if place := t.Place(); place.last.Load() != s {
		place.last.Store(s)
	}
}

// Search claims a free or parked slot. It is lock-free: a pass fails only if other threads hold the slots.
func (t *Table) Search(place *Place) *Slot {
	hint := place.position.Load()
	i, misses := int(uint32(hint)), int(hint>>32)
	for {
		slots := t.slots.Load()
		n := len(*slots)
		for ; i >= n || misses < n-n/4; misses++ {
			if i++; i >= n {
				i, misses = 0, 0
			}
			if s := (*slots)[i]; s.take(Claimed) {
				place.last.Store(s)
				place.position.Store(uint64(misses)<<32 | uint64(i))
				return s
			}
		}
		if misses = 0; t.slots.Load() != slots || t.makeRoom(slots) {
			i = n - 1 // any new slots follow
		}
	}
}

// makeRoom resizes the table if it is crowded or has closed slots, and reports whether it was. The misses of a pass do
// not tell that: if a busy Place claims slots just ahead of another, a few guards at a time make all its probes miss.
func (t *Table) makeRoom(slots *[]*Slot) bool {
	n := len(*slots)
	switch held, anyClosed := count(*slots); {
	case anyClosed:
		t.shrink(math.MaxInt) // the shrink that closed them may have stalled
	case held >= n-n/4:
		t.slots.CompareAndSwap(slots, t.withSlots(*slots, n))
	default:
		return false
	}
	return true
}

// count returns the number of held slots, and whether any slot is closed. A search can take all the others.
func count(slots []*Slot) (held int, anyClosed bool) {
	for _, s := range slots {
		if w := s.word.Load(); w == closed {
			anyClosed = true
		} else if w&stateMask != 0 && !s.abandoned(w) {
			held++
		}
	}
	return held, anyClosed
}

// shrink closes and removes free and parked slots, but keeps at least the given number of slots. If another thread resizes the
// table meanwhile, the closed slots stay in the table until the next call.
func (t *Table) shrink(keep int) {
	slots := t.slots.Load()
	var kept []*Slot
	for _, s := range *slots {
		if len(kept) >= keep {
			s.take(closed)
		}
		if s.word.Load() != closed {
			kept = append(kept, s)
		}
	}
	t.slots.CompareAndSwap(slots, &kept)
}

// review is told how many slots a scan has found in use. It shrinks the table if less than an eighth has been in use
// for long enough.
func (t *Table) review(slots []*Slot, held int) {
	t.credit.Store(int64(len(slots)))
	if held*8 >= len(slots) {
		t.wasted.Store(0)
	} else if t.wasted.Add(int64(len(slots))) > t.patience {
		t.wasted.Store(0)
		t.shrink(max(len(t.places), 2*held))
		t.index.listing.Store(nil) // the listing would keep the removed slots alive
	}
}

// Age lets the table shrink even if nobody asks for a horizon. Age sums its arguments over successive calls. Whenever
// the sum reaches the number of slots, it counts the held ones and may shrink the table.
func (t *Table) Age(reads int64) {
	if o := t.Owners(); o != nil {
		o.table.Age(reads)
	}
	slots := t.all()
	if !t.grown(slots) || t.credit.Add(-reads) > 0 {
		return
	}
	held, _ := count(slots)
	t.review(slots, held)
}

// Oldest returns a CSN that is at most that of every guard and of every snapshot whose owner is active, now or later.
func (t *Table) Oldest() uint64 { return t.OldestSince(0) }

// OldestSince is Oldest for a caller that knows a CSN at or below an earlier result. If the clock is still at that CSN, no
// Retain can have an older one, and a table of the initial size is not scanned. A larger one needs scans to shrink.
func (t *Table) OldestSince(known uint64) uint64 {
	now := t.clock.Now() // I7: read the clock before the slots, so that any guard that the scan misses has at least this CSN
	if now == known && !t.grown(t.all()) {
		return min(now, t.OldestRetained())
	}
	// Read the owners before the guards: RetainSnapshot may register an owner's snapshot, and the owner may then finish.
	return min(now, t.OldestOwned(now), t.first(now, forHorizon))
}

// OldestLive returns the smallest CSN of a guard whose Release has not begun, or Never. The clock must have reached the
// given CSN before the call. A concurrent Retain that the scan misses gets at least that CSN (I7).
func (t *Table) OldestLive(now uint64) uint64 { return t.first(now, forPrune) }

func (t *Table) first(now uint64, scope scope) uint64 {
	csn := uint64(clock.Never)
	if slots := t.all(); t.grown(slots) {
		csn = t.indexed(scope)
	} else {
		for _, s := range slots {
			if s.word.Load() != free {
				csn = min(csn, s.protects(s.inspect(now), scope))
			}
		}
	}
	// Read the heap after the slots: during the scan, RetainSnapshot may register a guard's snapshot again in a slot
	// that was already read, and the original guard may then be released.
	return min(csn, t.firstRetained(scope))
}

// List returns the CSNs of the guards below now, which it reads from the clock. A Retain that it misses has at least
// that CSN. It then lowers now to the oldest snapshot of an active owner, whose later ones have no slot. The caller
// holds the maintenance mutex.
func (t *Table) List() (csns []uint64, now uint64) {
	now = t.clock.Now() // I7: read the clock before the slots
	slots := t.all()
	for i, s := range slots {
		w := s.word.Load()
		if w != free && w&announced == 0 { // most slots need no call
			w = s.inspect(now)
		}
		if w&announced != 0 && w>>stateBits < now {
			if csns == nil {
				csns = make([]uint64, 0, len(slots)-i)
			}
			csns = append(csns, w>>stateBits)
		}
	}
	return csns, min(now, t.OldestOwned(now))
}

// CheckReached panics if a live guard is older than csn.
func (t *Table) CheckReached(csn uint64) {
	for _, s := range t.all() {
		if s.protects(s.word.Load(), forPrune) < csn {
			panic("epoch: compaction dropped a CSN that a guard needs")
		}
	}
}

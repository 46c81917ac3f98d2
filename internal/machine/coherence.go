package machine

import "xidlab/internal/evidence"

// A Line is the coherence state of one cache line. The zero Line was never written, and
// is in every cache that wants it.
//
// Misses queue per line. A request travels for half of the transfer latency, while the owner
// keeps working. When its turn comes the line changes state, and the data travel for the
// other half. A writer then keeps other writers off the line for the profile's Hold, so a tight
// loop completes several operations per transfer. A reader occupies the line for Share.
//
// An access takes effect when the line changes state. The queue lets nobody else at the line
// until the data arrive, so no core can tell this from taking effect on arrival.
type Line struct {
	// Seq numbers adjacent lines consecutively, for the prefetcher.
	Seq uint64

	free     float64                        // when the next write miss can be served
	readable float64                        // and the next read miss
	sharers  [evidence.MaxCores / 64]uint64 // the cores that have a copy
	writer   int16                          // the last one, plus 1
	modified bool                           // the last writer has the only copy
}

// A Place is a location in a cache line.
type Place struct {
	Line    *Line
	Account Account // may be nil
	Offset  uintptr // for Account
	Write   bool    // for Account; set by the access
}

// An Account collects the contention on some memory within the measured window.
type Account interface {
	Charge(p Place, transfers int, stall float64)
}

const (
	// contendedFor is how long after a transfer the hits on a line keep strict time order.
	contendedFor = 1000
	// prefetchDepth is how many misses of a sequential scan overlap.
	prefetchDepth = 8
	// prefetchAfter is the number of consecutive misses that start the prefetcher.
	prefetchAfter = 2
	// Jitter keeps cores from settling into a fixed order, or from always losing a line at the
	// same instruction.
	transferJitter, holdJitter = 0.1, 0.5
)

// Own gives the only copy of l to c.
func (l *Line) Own(c *Core) {
	l.sharers = [len(l.sharers)]uint64{}
	l.share(c)
	l.writer, l.modified = int16(c.cpu+1), true
}

func (l *Line) share(c *Core)         { l.sharers[c.cpu/64] |= 1 << (c.cpu % 64) }
func (l *Line) cachedBy(c *Core) bool { return l.sharers[uint8(c.cpu)/64]>>(uint(c.cpu)%64)&1 != 0 }
func (l *Line) ownedBy(c *Core) bool  { return l.modified && int(l.writer) == c.cpu+1 }

// farthest returns the latency to the most distant other core with a copy, or 0.
func (l *Line) farthest(c *Core) (latency float64) {
	for _, group := range c.on.groups { // nearest first
		for i, members := range group.others {
			if l.sharers[i]&members != 0 {
				latency = group.transfer
			}
		}
	}
	return latency
}

// nearest returns the latency to the closest other core with a copy.
func (l *Line) nearest(c *Core) float64 {
	for _, group := range c.on.groups {
		for i, members := range group.others {
			if l.sharers[i]&members != 0 {
				return group.transfer
			}
		}
	}
	return c.on.groups[0].transfer
}

// A group is the cores at one distance from a core.
type group struct {
	others   [evidence.MaxCores / 64]uint64
	transfer float64
}

func groupsOf(p *evidence.Profile, id, cores int) []group {
	groups := make([]group, len(p.Levels))
	for other := range cores {
		for i, l := range p.Levels {
			if other != id && other/l.Cores == id/l.Cores {
				groups[i].others[other/64] |= 1 << (other % 64)
				break
			}
		}
	}
	for i, l := range p.Levels {
		groups[i].transfer = l.Transfer
	}
	return groups
}

// Hit counts a plain access of l and reports true if it is a hit, which needs no Load or Store.
// It never lets another core run.
func (c *Core) Hit(l *Line, write bool) bool {
	if write && !l.ownedBy(c) || !l.cachedBy(c) {
		return false
	}
	c.m.events++
	return true
}

// Load reads a place. An atomic load of a contended line waits for all earlier cores.
func (c *Core) Load(p Place, atomic bool) {
	l := p.Line
	c.order(atomic && l.contended(c))
	if atomic {
		c.polled(p)
	}
	if l.cachedBy(c) {
		return
	}
	if l.writer != 0 && !c.prefetched(p) {
		c.await(p, c.request(l, l.nearest(c), false))
	}
	l.share(c)
	l.modified = false
}

// Store writes a place through the store buffer: only the next Update waits for the line.
func (c *Core) Store(p Place) {
	p.Write = true
	l := p.Line
	c.order(false)
	if l.ownedBy(c) {
		return
	}
	if latency := l.farthest(c); latency > 0 && !c.prefetched(p) {
		if t := c.request(l, latency, true); t.arrival > c.drained {
			c.drained, c.draining = t.arrival, p
		}
		c.charge(p, 1, c.now, c.now)
	}
	l.Own(c)
}

// Update is an atomic store or read-modify-write of a place. It drains the store buffer.
func (c *Core) Update(p Place) {
	c.retried(p)
	p.Write, c.poll = true, poll{at: p}
	if c.drained > c.now {
		c.charge(c.draining, 0, c.now, c.drained)
		c.now = c.drained
	}
	l := p.Line
	c.order(l.contended(c))
	if !l.ownedBy(c) {
		if latency := l.farthest(c); latency > 0 && !c.prefetched(p) {
			c.await(p, c.request(l, latency, true))
		}
		l.Own(c)
	}
	c.now += c.m.profile.Costs.Atomic
	c.m.work.Atomic++
}

func (l *Line) contended(c *Core) bool { return l.free > 0 && c.now < l.free+contendedFor }

// A turn is a place in the queue of a line.
type turn struct{ start, arrival float64 }

// request joins the queue of l.
func (c *Core) request(l *Line, latency float64, exclusive bool) turn {
	c.order(true)
	half := c.m.jitter(latency/2, transferJitter)
	p := &c.m.profile
	if !exclusive {
		start := max(c.now+half, l.readable)
		l.readable = start + p.Share
		l.free = max(l.free, l.readable)
		return turn{start, start + half}
	}
	start := max(c.now+half, l.free)
	l.readable = start + half + p.Costs.Atomic
	l.free = max(l.readable, start+half+c.m.jitter(p.Hold, holdJitter))
	return turn{start, start + half}
}

// await stalls for a turn. The caller changes the line's state before any other core runs.
func (c *Core) await(p Place, t turn) {
	c.charge(p, 1, c.now, t.arrival)
	c.now = t.start
	c.order(true)
	c.now = t.arrival
}

// A stream is a run of misses on consecutive lines.
type stream struct {
	next   uint64
	length int
}

// prefetched charges a miss that continues a stream, and reports whether it does.
func (c *Core) prefetched(p Place) bool {
	l := p.Line
	if l.Seq == 0 || l.contended(c) {
		return false
	}
	for i := range c.streams {
		if s := &c.streams[i]; s.next == l.Seq {
			s.next++
			if s.length++; s.length <= prefetchAfter {
				return false
			}
			stall := l.nearest(c) / prefetchDepth
			c.charge(p, 1, c.now, c.now+stall)
			c.now += stall
			return true
		}
	}
	c.oldestStream = (c.oldestStream + 1) % len(c.streams)
	c.streams[c.oldestStream] = stream{l.Seq + 1, 1}
	return false
}

// charge attributes transfers, and a stall between two times, to a place.
func (c *Core) charge(p Place, transfers int, from, to float64) {
	w := c.m.window
	if from < w.from || from >= w.to {
		transfers = 0
	}
	if stall := w.overlap(from, to); p.Account != nil && (transfers > 0 || stall > 0) {
		p.Account.Charge(p, transfers, stall)
	}
}

// LineSize is the size of a cache line in bytes.
const LineSize = 64

package machine

// A poll is a run of atomic loads of one word, with no other atomic access in between. If a
// long run ends because another core has written the line, the core was spinning. Its loads
// were hits, but the time counts as waiting for that word.
type poll struct {
	at    Place // also that of the last atomic update
	since float64
	loads int
}

// spinningFrom is the length of a run that counts as spinning.
const spinningFrom = 4

// polled notes an atomic load, before it is served.
func (c *Core) polled(p Place) {
	run := &c.poll
	switch {
	case run.loads == 0 || p.Line != run.at.Line || p.Offset != run.at.Offset:
		*run = poll{p, c.now, 1}
	case p.Line.cachedBy(c):
		if run.loads++; run.loads == 2 {
			run.since = c.now // the first load may have missed, which is charged
		}
	default:
		if run.loads >= spinningFrom {
			c.charge(p, 0, run.since, c.now)
		}
		run.loads = 1
	}
}

// Progress says that the core has begun another operation, so that it is not spinning.
func (c *Core) Progress() { c.poll.loads = 0 }

// Sleep lets time pass on account of the last atomic access, as in a loop that backs off.
func (c *Core) Sleep(ns float64) {
	c.stall(c.poll.at, ns)
	c.order(false)
}

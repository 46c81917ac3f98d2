package machine

// A poll is a run of atomic loads of one word, with no other atomic access in between. If a
// long run ends because another core has written the line, the core was spinning. Its loads
// were hits, but the time counts as waiting for that word.
type poll struct {
	at    Place // also that of the last atomic update
	since float64
	loads int
	slept interval // since the last atomic access
}

// spinningFrom is the length of a run that counts as spinning.
const spinningFrom = 4

// polled notes an atomic load, before it is served.
func (c *Core) polled(p Place) {
	c.retried(p)
	run := &c.poll
	switch {
	case run.loads == 0 || p.Line != run.at.Line || p.Offset != run.at.Offset:
		*run = poll{at: p, since: c.now, loads: 1}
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

// retried notes an atomic access. Sleep between two accesses of one word is backing off from it.
func (c *Core) retried(p Place) {
	if run := &c.poll; run.slept != (interval{}) {
		if p.Line == run.at.Line && p.Offset == run.at.Offset {
			c.charge(p, 0, run.slept.from, run.slept.to)
		}
		run.slept = interval{}
	}
}

// Progress says that the core has begun another operation, so that it is not spinning.
func (c *Core) Progress() { c.poll.loads, c.poll.slept = 0, interval{} }

// Sleep lets time pass outside the program's control, as time.Sleep does.
func (c *Core) Sleep(ns float64) {
	c.poll.loads, c.poll.slept = 0, interval{c.now, c.now + ns}
	c.Delay(ns)
}

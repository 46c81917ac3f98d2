package epoch

import (
	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A sweep condemns by a rule instead of by marks. Marks must precede the prune's CSN,
// and beside a writer that keeps rolling back there is always one more to set. So a
// prune that fails its first attempt installs a sweep in the directory, obtains its CSN
// in O(1), and only then walks the words a last time.
//
// Under a sweep, an aborted word that the rule covers reads as condemned: its reader
// pushes on the prune, and takes the xid for forgotten if it aborted below the prune's
// CSN. A snapshot that has reached that CSN has a directory with the sweep, or one from
// after the last walk (I5). That walk pushes what is in progress, so no rollback
// publishes a smaller CSN behind it (I1).
//
// Collapsed segments need no rule: the first attempt has condemned their aborts, and
// nothing collapses while the prune has the turn.
type sweep struct {
	prune  *prune
	below  core.Xid
	pinned core.XidSet
}

// covers reports whether x is forgotten if it aborts before the prune. s may be nil.
func (s *sweep) covers(x core.Xid) bool { return s != nil && x < s.below && !s.pinned.Has(x) }

// startSweep installs the sweep of r, if more aborts may turn up.
func (r *roundUp) startSweep() {
	if r.sweeping || !r.open {
		return
	}
	r.sweeping = true
	s := &sweep{r.prune, r.below, r.m.upkeep.Read().pins.Below(r.below)}
	r.m.update(func(d *directory) { d.sweep = s })
}

// endSweep removes the sweep of r, once the words say the same.
func (r *roundUp) endSweep() {
	if r.sweeping {
		r.m.update(func(d *directory) { d.sweep = nil })
	}
}

// swept returns the CSN at which the sweep of d forgets x, whose word w is aborted; or
// never, and then no snapshot at this CSN will find x forgotten. It reports false if
// the caller has to ask again.
func (d *directory) swept(x core.Xid, w word, at uint64) (number uint64, ok bool) {
	if !d.sweep.covers(x) {
		return never, true
	}
	number, ok = d.m.verdict(d.sweep.prune, at)
	if w.number() >= number {
		return never, true // it aborted after the prune
	}
	return number, ok
}

// abortedStatus returns the status of x, whose word w, loaded from c, is aborted. It
// reports false if the caller has to load the word again.
func (m *Manager) abortedStatus(x core.Xid, c *atomic.Uint64, w word) (core.Status, bool) {
	d := m.dir.Load()
	if !d.sweep.covers(x) {
		return core.Aborted, word(c.Load()) == w // or a sweep has ended since w was loaded
	}
	number, ok := d.swept(x, w, m.clock.capture())
	if number != never {
		return core.Committed, true
	}
	return core.Aborted, ok && word(c.Load()) == w
}

package commitlog

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/guards"
	"xidlab/variants/epoch/internal/placement"
	"xidlab/variants/epoch/internal/prunes"
	"xidlab/variants/epoch/internal/sizes"
	"xidlab/variants/epoch/internal/status"
)

// TestModel compares a log with a slice that keeps every outcome forever. The budgets are so small that a sweep takes
// many compactions. Other operations run between these, and between the steps of a prune.
//
//ci:skip race -- It runs one goroutine at a time.
func TestModel(t *testing.T) {
	for seed := range testsize.Pick[uint64](150, 1500) {
		if !t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) { newModel(t, seed).run() }) {
			return
		}
	}
}

type model struct {
	*testing.T
	rng   *rand.Rand
	log   *Log
	table guards.Table

	outcomes  []outcome // The index is the xid.
	open      []core.Xid
	pins      []core.Xid
	snapshots []*snapshot
	deferred  []prune
	nextStep  func() // It continues the prune that is under way, if there is one.
	moved     map[*status.Cell]status.Word
	lastPrune uint64
	abortOdds int
}

// An outcome has the CSNs from which an xid is finished and visible. They differ only for an abort. An unused xid has
// the zero outcome, and any answer about it is right, because the log may seal it at any time.
type outcome struct{ finished, visible uint64 }

func (o outcome) unused() bool  { return o == outcome{} }
func (o outcome) active() bool  { return o.finished == clock.Never }
func (o outcome) aborted() bool { return o.finished != o.visible }

type snapshot struct {
	d     *Directory
	xmax  core.Xid
	csn   uint64
	guard *core.Guard
}

// A prune covers the aborts below an xid that had happened by a CSN. If it is deferred, its guard stands for the one
// whose Release runs it.
type prune struct {
	below core.Xid
	csn   uint64
	guard *core.Guard
}

func newModel(t *testing.T, seed uint64) *model {
	m := &model{T: t, rng: rand.New(rand.NewPCG(seed, 0)), outcomes: []outcome{{}}, moved: map[*status.Cell]status.Word{}}
	c := Config{Segment: m.oneOf(4, 4, 4, 8, 8, 16, 32, 256), Fan: m.oneOf(2, 4), Recycle: !m.oneIn(3)}
	c.Thresholds = sizes.For(c.Segment)
	c.SweepBudget, c.Rules = m.oneOf(1, 200, 5000), m.oneOf(1, 2, 16)
	c.Long, c.MostLong = m.oneOf(1, 4), m.oneOf(2, 100, 100)
	m.log = newLogWith(m.oneOf(1, 2), c)
	m.table.Init(m.log.clock, 1, 0, placement.ByStack, nil, nil)
	return m
}

func (m *model) oneIn(n int) bool        { return m.rng.IntN(n) == 0 }
func (m *model) oneOf(values ...int) int { return values[m.rng.IntN(len(values))] }
func (m *model) next() core.Xid          { return core.Xid(len(m.outcomes)) }

// upTo returns a random xid from 1 to last.
func (m *model) upTo(last core.Xid) core.Xid { return 1 + core.Xid(m.rng.Uint64N(uint64(last))) }

// run gives the operations new weights in each phase, so that rules, gaps and frames pile up in some phases.
func (m *model) run() {
	for range 12 {
		mix := []func(){m.compact, m.checkSnapshot, m.checkScans}
		for _, op := range []func(){
			m.begin, m.beginRunning, m.finishSome, m.burst, m.jump, m.capture, m.retain, m.release, m.pin, m.prune, m.prune, m.compact,
		} {
			mix = append(mix, slices.Repeat([]func(){op}, m.oneOf(0, 1, 4))...)
		}
		m.abortOdds, m.log.Thresholds.Budget = m.oneOf(2, 8, 1000), m.oneOf(1, 600, 5000)
		for range 50 {
			mix[m.rng.IntN(len(mix))]()
		}
	}
	m.checkShrinks()
}

// begin allocates a block, and stalls before it adds the block's segment.
func (m *model) begin() {
	start, after := m.log.xids.NewBlock()
	m.log.xids.Align(after)
	m.grow(outcome{})
	m.opened(max(start, 1))
}

// beginRunning also marks the word, so that a compaction may move it.
func (m *model) beginRunning() {
	m.begin()
	x := m.open[len(m.open)-1]
	m.log.Extend(x)
	_, c, w := m.log.Load(x)
	c.Store(uint64(w.Begun()))
}

// grow gives this outcome to the newly allocated xids.
func (m *model) grow(o outcome) {
	for m.next() < m.log.xids.PeekNext() {
		m.outcomes = append(m.outcomes, o)
	}
}

func (m *model) opened(x core.Xid) {
	m.outcomes[x], m.open = outcome{clock.Never, clock.Never}, append(m.open, x)
}

// burst begins up to two segments of transactions, and finishes them in random order.
func (m *model) burst() {
	before, wasteful := len(m.open), m.oneIn(4)
	for end := m.next() + m.upTo(2<<m.log.shift); m.next() < end; {
		m.begin()
		x := m.next() - 1
		m.log.Extend(x)
		if _, c, w := m.log.Load(x); m.outcomes[x].unused() && !wasteful {
			c.Store(uint64(w.Begun()))
			m.opened(x)
		}
	}
	for len(m.open) > before {
		m.finish(before + m.rng.IntN(len(m.open)-before))
		if m.oneIn(2 << m.log.shift) {
			m.capture()
		}
	}
}

func (m *model) finishSome() {
	for len(m.open) > 0 && !m.oneIn(4) {
		m.finish(m.rng.IntN(len(m.open)))
	}
}

func (m *model) finish(i int) {
	x, state := m.open[i], status.Committed
	if m.open = slices.Delete(m.open, i, i+1); m.oneIn(m.abortOdds) {
		state = status.Aborted
	}
	m.log.Extend(x)
	_, c, w := m.log.Load(x)
	if !w.Unfinished() {
		m.Fatalf("the active xid %d has the word %#x", x, w)
	}
	o := &m.outcomes[x]
	if o.finished, _ = status.Decide(c, w, state, m.log.clock); state == status.Committed {
		o.visible = o.finished
	}
}

func (m *model) jump() {
	m.log.JumpOver(m.next() - 1 + m.upTo(core.Xid(m.oneOf(2, 2, 3<<m.log.shift))))
	csn := m.log.clock.Now()
	m.grow(outcome{csn, csn})
}

func (m *model) capture() {
	m.snapshots = append(m.snapshots, &snapshot{d: m.log.Current(), xmax: m.next(), csn: m.log.clock.Capture()})
}

// earlier returns one of the snapshots, and prefers the latest ones.
func (m *model) earlier() *snapshot {
	if len(m.snapshots) == 0 {
		m.capture()
	}
	n := len(m.snapshots)
	return m.snapshots[n-1-m.rng.IntN(min(n, m.oneOf(2, 10, n)))]
}

func (m *model) guardAt(csn uint64) *core.Guard {
	grant := m.table.Request(csn)
	grant.Complete()
	return new(grant.Guard(core.Snapshot{}))
}

// retain guards an earlier snapshot, if Manager.RetainSnapshot would.
func (m *model) retain() {
	s := m.earlier()
	if s.guard != nil || m.nextStep != nil {
		return
	}
	if got := m.log.PrunedSince(s.csn); got != (m.lastPrune > s.csn) {
		m.Fatalf("PrunedSince(%d) = %v, but the last abort was pruned at %d", s.csn, got, m.lastPrune)
	}
	if s.csn >= max(m.lastPrune, m.log.Current().Dropped()) {
		s.guard = m.guardAt(s.csn)
	}
}

// oldestGuarded returns the oldest snapshot that has a guard, or nil.
func (m *model) oldestGuarded() *snapshot {
	for _, s := range m.snapshots {
		if s.guard != nil {
			return s
		}
	}
	return nil
}

func (m *model) release() {
	if s := m.oldestGuarded(); s != nil {
		s.guard.Release()
		s.guard = nil
	}
}

// pin pins an abort, or removes the oldest pin. The pins do not change during a prune (I19).
func (m *model) pin() {
	if m.nextStep != nil {
		return
	}
	x, pins := m.first(m.upTo(m.next()), m.next(), outcome.aborted), m.log.Current().prunes.Pins()
	if len(m.pins) > 0 && m.oneIn(2) {
		pins, m.pins = pins.Without(m.pins[0]), m.pins[1:]
	} else {
		pins, m.pins = pins.With(x), append(m.pins, x)
	}
	m.log.UpdatePrunes(func(l *prunes.List) { l.SetPins(pins) })
}

// prune defers a new prune, starts one, or takes the next step of the one that is under way.
func (m *model) prune() {
	l, below := m.log, min(m.upTo(2*m.next()), m.next())
	d, guarded, ready := l.Current(), m.oldestGuarded(), len(m.deferred)
	if guarded != nil {
		ready = d.prunes.Ready(guarded.csn)
	}
	switch {
	case m.nextStep != nil:
		m.nextStep()
	case ready > 0:
		parts := m.deferred[:1+m.rng.IntN(ready)]
		l.UpdatePrunes(func(list *prunes.List) { list.StartDeferred(l.words, d.settled, len(parts)) })
		m.deferred, m.nextStep = m.deferred[len(parts):], func() { m.decide(parts...) }
	case guarded != nil || m.oneIn(3):
		fence := l.clock.Fence()
		l.UpdatePrunes(func(list *prunes.List) { list.Defer(below, fence) })
		m.deferred = append(m.deferred, prune{below, fence, m.guardAt(fence)})
	default:
		l.UpdatePrunes(func(list *prunes.List) { list.Start(list.NewPending(l.words, d.settled, below, clock.Never)) })
		m.nextStep = func() { m.decide(prune{below: below, csn: clock.Never}) }
	}
}

// decide gives the pending prune its CSN, and leaves the counting and the rule to later steps.
func (m *model) decide(parts ...prune) {
	p, want := m.log.Current().prunes.Pending(), 0
	p.Decide(p.Load(), m.log.clock.Fence())
	rule, pins := p.Rule(), *m.log.Current().prunes.Pins()
	for _, part := range parts {
		for x := range part.below {
			o := &m.outcomes[x]
			if o.aborted() && o.visible == clock.Never && o.finished <= part.csn && !slices.Contains(m.pins, x) {
				o.visible, m.lastPrune, want = rule.CSN, rule.CSN, want+1
			}
		}
	}
	finish := func() {
		m.log.UpdatePrunes(func(l *prunes.List) { l.Finish(rule, false); l.SetPins(&pins) })
		for _, part := range parts {
			if part.guard != nil {
				part.guard.Release()
			}
		}
		m.nextStep = nil
	}
	count := func() {
		var got int
		if got, rule, pins.Mark = m.log.CountPruned(rule); got != want {
			m.Fatalf("the prune at %d counts %d aborts, want %d", rule.CSN, got, want)
		}
		m.nextStep = finish
	}
	if m.nextStep = count; p.Deferred() {
		m.nextStep = finish
	}
}

// compact runs one compaction. It keeps a snapshot of the directory before, whose answers must not change.
func (m *model) compact() {
	if m.oneIn(2) {
		m.capture()
	}
	d := m.log.Current()
	m.log.Compact(&m.table)
	m.checkMoved(d)
	if dropped, oldest := m.log.Current().Dropped(), m.table.Oldest(); dropped > oldest {
		m.Fatalf("I14: the CSN %d is dropped, but a guard is at %d", dropped, oldest)
	}
}

// checkMoved notes the Moved words of the open transactions in d, and checks that no earlier one has changed.
func (m *model) checkMoved(d *Directory) {
	for _, x := range m.open {
		if c := d.Cell(d.Segment(x), x); c != nil && status.Word(c.Load()).State() == status.Moved {
			m.moved[c] = status.Word(c.Load())
		}
	}
	for c, w := range m.moved {
		if now := status.Word(c.Load()); now != w {
			m.Fatalf("I24: the word %#x has become %#x", w, now)
		}
	}
}

// first returns the first xid in [x, end) whose outcome matches, or end.
func (m *model) first(x, end core.Xid, matches func(outcome) bool) core.Xid {
	for x < end && !matches(m.outcomes[x]) {
		x++
	}
	return x
}

func (m *model) checkSnapshot() { m.checkAnswers(m.earlier()) }

// mayBeReused reports whether s may have lost a CSN to the reuse of an array.
func (m *model) mayBeReused(s *snapshot) bool {
	return m.log.recycle && s.csn < m.log.Current().Dropped()
}

func (m *model) checkLookups(s *snapshot, from core.Xid) {
	for x := from; x < s.xmax; x++ {
		o := m.outcomes[x]
		got, err := s.d.Lookup(x, s.csn)
		if err == nil && got != (o.visible <= s.csn) && !o.unused() || err != nil && !m.mayBeReused(s) {
			m.Fatalf("Lookup(%d, %d) = %v, %v; the outcome is %+v", x, s.csn, got, err, o)
		}
	}
}

// checkAnswers asks s about every xid. Only a snapshot without a guard may be too old, and only for a reason.
func (m *model) checkAnswers(s *snapshot) {
	m.checkLookups(s, 1)
	reused, swept := m.mayBeReused(s), s.guard == nil && s.csn < m.lastPrune
	var invisible, inProgress core.XidSet
	for x := range s.xmax {
		o := m.outcomes[x]
		if o.visible <= s.csn {
			continue
		}
		if got, err := s.d.RolledBack(x, s.csn); err == nil && got != o.aborted() || err != nil && !swept {
			m.Fatalf("RolledBack(%d, %d) = %v, %v; the outcome is %+v", x, s.csn, got, err, o)
		}
		if invisible = append(invisible, x); o.finished > s.csn {
			inProgress = append(inProgress, x)
		}
	}
	differ := func(got, want core.XidSet) bool {
		unused := func(x core.Xid) bool { return m.outcomes[x].unused() }
		return !slices.Equal(slices.DeleteFunc(slices.Clone(got), unused), want)
	}
	if got, err := s.d.Invisible(s.xmax, s.csn); err == nil && differ(got, invisible) || err != nil && !reused {
		m.Fatalf("Invisible at %d = %v, %v; want %v", s.csn, got, err, invisible)
	}
	got, err := s.d.InProgress(1, s.xmax, s.csn)
	if err == nil && differ(got, inProgress) || err != nil && !reused && !swept {
		m.Fatalf("InProgress at %d = %v, %v; want %v", s.csn, got, err, inProgress)
	}

	for _, kept := range []*census{m.log.inProgress.Load(), m.log.invisible.Load()} {
		if kept != nil && len(kept.xids) > 1<<m.log.shift {
			m.Fatalf("the log keeps a result of %d xids, which is larger than an array", len(kept.xids))
		}
	}

	from := m.upTo(s.xmax)
	want := m.first(from, s.xmax, func(o outcome) bool { return o.finished > s.csn })
	if x, active, known := s.d.FirstActiveAt(from, s.xmax, s.csn); known && (x != want || active != (x < s.xmax)) {
		m.Fatalf("FirstActiveAt(%d, %d, %d) = %d, %v; want %d", from, s.xmax, s.csn, x, active, want)
	}
	// A thread that moves the low mark may have stalled with this directory.
	want = m.first(from, s.xmax, func(o outcome) bool { return o.visible == clock.Never })
	if x := s.d.firstUncommitted(from, s.xmax); x > want {
		m.Fatalf("I16: a scan from %d reaches %d, but %d has not committed", from, x, want)
	}
}

// checkScans checks the low mark, the horizon and the oldest active xid in the current directory.
func (m *model) checkScans() {
	l, from, next, oldest := m.log, m.upTo(m.next()), m.next(), m.table.Oldest()
	l.AdvanceLow(l.Low.Due())
	want := m.first(1, next, func(o outcome) bool { return o.visible == clock.Never })
	if low, settled := l.Low.Load(), l.Current().settled; max(low, settled) > want {
		m.Fatalf("I6, I16: the marks are at %d and %d, but %d has not committed", settled, low, want)
	}

	h := l.Advance(Horizon{Xid: from}, next, oldest)
	want = m.first(from, next, func(o outcome) bool { return !o.aborted() && o.finished > oldest })
	// The horizon may stop early at an unused xid that has no word to seal.
	if h.CSN > oldest || h.Xid > want || h.Xid < want && (l.Current().Covers(h.Xid) || !m.outcomes[h.Xid].unused()) {
		m.Fatalf("Advance from %d at %d = %+v, want xid %d", from, oldest, h, want)
	}
	passed := max(h.CSN, l.Current().Dropped())
	if x := m.first(from, h.Xid, func(o outcome) bool { return !o.aborted() && o.finished > passed }); x < h.Xid {
		m.Fatalf("the horizon %+v has passed xid %d, whose outcome is %+v", h, x, m.outcomes[x])
	}

	x := l.Current().SkipFinished(from, next)
	for active := false; !active && x < next; {
		x, active = l.Current().FirstActive(x, next)
	}
	if want = m.first(from, next, outcome.active); x != want {
		m.Fatalf("the first active xid from %d is %d, want %d", from, x, want)
	}
}

// checkShrinks ends all guards and prunes. Compactions must then drop every rule, and the CSNs of every old segment
// that has no active transaction. No snapshot may have changed its answers.
func (m *model) checkShrinks() {
	for m.oldestGuarded() != nil {
		m.release()
	}
	for m.nextStep != nil || len(m.deferred) > 0 {
		m.prune()
	}
	m.log.Thresholds.Budget = (m.log.maxNewest + 1) * visitCost // This just suffices to visit all the newest segments.
	for left := 10 + 4*m.next()>>m.log.shift; !m.shrunk(); left-- {
		if m.compact(); left == 0 {
			m.Fatalf("the log stays at %+v and %d rules", m.log.Usage(), len(m.log.Current().prunes.Rules()))
		}
	}
	m.capture()
	for _, s := range m.snapshots {
		m.checkLookups(s, s.xmax-min(s.xmax, 100))
	}
	m.checkAnswers(m.snapshots[len(m.snapshots)-1])
}

func (m *model) shrunk() bool {
	d := m.log.Current()
	for i, s := d.next(0, true); s != nil && core.Xid(i+3)<<d.shift < d.end(); i, s = d.next(i+1, true) {
		if !slices.ContainsFunc(m.open, s.Has) {
			return false
		}
	}
	visible := func(t long) bool { return m.outcomes[t.xid].visible != clock.Never }
	return len(d.prunes.Rules()) == 0 && !slices.ContainsFunc(d.long, visible)
}

package guards

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"xidlab/internal/test/testsize"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/placement"
)

// TestModel compares a table with a list of readers, each of which takes one step at a time. Their number rises and
// falls, so the table grows and shrinks while some of them are inside Retain or Release.
//
//ci:skip race -- It runs one goroutine at a time.
func TestModel(t *testing.T) {
	for seed := range testsize.Pick[uint64](60, 1000) {
		m := &model{rng: rand.New(rand.NewPCG(seed, 0))}
		if !t.Run(fmt.Sprint("seed=", seed), m.run) {
			return
		}
	}
}

type model struct {
	*testing.T
	rng     *rand.Rand
	clock   clock.Clock
	table   Table
	readers [40]reader
	passed  uint64 // It is the largest CSN that a vacuum has reached.
}

type reader struct {
	nextStep func() // It is nil while the reader is idle.
	lease    Lease
	csn      uint64
	holds    bool // Horizons must count the guard.
	live     bool // Prunes must count the guard.
}

func (m *model) run(t *testing.T) {
	m.T = t
	m.clock.Init()
	// With a single place, the choice of a slot does not depend on the address of the stack.
	m.table.Init(&m.clock, 1, m.rng.Int64N(50), placement.ByStack, nil, nil)
	for i := range m.readers {
		m.readers[i].lease = m.table.NewLease()
	}
	starts := []func(*reader){m.retain, m.retainLeased, m.request}
	for range 12 {
		// In each phase, only the busy readers take new guards, and a few of these readers are stalled.
		busy, stalled, kinds := 1+m.rng.IntN(1+m.rng.IntN(len(m.readers))), m.rng.IntN(4), starts[m.rng.IntN(3):]
		for range 600 {
			switch i := m.rng.IntN([]int{busy, len(m.readers)}[m.rng.IntN(2)]); {
			case m.rng.IntN(8) == 0:
				m.vacuum()
			case i < stalled:
			case m.readers[i].nextStep != nil:
				m.readers[i].nextStep()
			case i < busy:
				kinds[m.rng.IntN(len(kinds))](&m.readers[i])
			}
		}
	}
	for i := range m.readers {
		for r := &m.readers[i]; r.nextStep != nil; {
			r.nextStep()
		}
	}
	for range 50 {
		m.table.Age(int64(m.table.Len()))
	}
	if n := m.table.Len(); n != 1 {
		m.Errorf("%d slots remain without any guard", n)
	}
}

// capture reads the claim and the clock. The reader's next step tries to announce, and the one after that releases.
func (m *model) capture(r *reader, claim func() uint64, announce func(claim, csn uint64) bool, release func()) {
	word, csn := claim(), m.clock.Capture()
	r.nextStep = func() {
		if !announce(word, csn) {
			m.capture(r, claim, announce, release)
			return
		}
		if csn < m.passed {
			m.Fatalf("I7: a guard is announced at %d after a vacuum has reached %d", csn, m.passed)
		}
		r.csn, r.holds, r.live, r.nextStep = csn, true, true, release
	}
}

func (m *model) retain(r *reader) {
	s := m.table.Place().Slot()
	if !s.TryClaim() {
		s = m.table.Search(m.table.Place())
	}
	token := s.Token()
	announce := func(claim, csn uint64) bool { return s.Announce(claim, csn, token) }
	m.capture(r, s.Claim, announce, func() { m.release(r, s, token) })
}

func (m *model) retainLeased(r *reader) {
	m.capture(r, r.lease.Claim, r.lease.Announce, func() { r.lease.Release(); r.end() })
}

// request guards an earlier CSN. The reader's next step completes or refuses the grant.
func (m *model) request(r *reader) {
	now := m.clock.Capture()
	r.csn, r.holds = now-m.rng.Uint64N(min(now, 8)), true
	g := m.table.Request(r.csn)
	r.nextStep = func() {
		if m.rng.IntN(4) == 0 {
			g.Refuse()
			r.end()
			return
		}
		g.Complete()
		r.live, r.nextStep = true, func() { m.release(r, g.slot, g.token) }
	}
}

// release calls Slot.Release, or imitates a call that stalls between its two steps.
func (m *model) release(r *reader, s *Slot, token uint64) {
	if m.rng.IntN(2) == 0 {
		s.uses.Add(1)
		r.live, r.nextStep = false, func() { s.word.Store(free); r.end() }
	} else if r.end(); !s.Release(token) {
		m.Fatalf("the guard at %d had ended before its Release", r.csn)
	}
	if s.Release(token) {
		m.Fatalf("the guard at %d was released twice", r.csn)
	}
}

func (r *reader) end() { r.holds, r.live, r.nextStep = false, false, nil }

// vacuum advances the clock, ages the table, or compares one kind of search with a scan of the readers.
func (m *model) vacuum() {
	held, live := m.clock.Now(), uint64(clock.Never)
	for _, r := range m.readers[:] {
		if r.holds {
			held = min(held, r.csn)
		}
		if r.live {
			live = min(live, r.csn)
		}
	}
	switch m.rng.IntN(4) {
	case 0:
		m.clock.Obtain()
	case 1:
		m.table.Age(m.rng.Int64N(50))
	case 2:
		if got := m.table.OldestSince(m.passed); got != held {
			m.Fatalf("I15: the oldest CSN is %d, want %d", got, held)
		}
		m.passed = max(m.passed, held)
	case 3:
		if got := m.table.OldestLive(m.clock.Now()); got != live {
			m.Fatalf("I15: the oldest live guard is at %d, want %d", got, live)
		}
	}
}

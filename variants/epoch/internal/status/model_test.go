package status

import (
	"math/rand/v2"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
)

// A member is a transaction that commits through a group, and the model of its word.
type member struct {
	cell      Cell
	state     State  // It is InProgress or Registered.
	hidden    uint64 // It is the largest CSN of a reader that has found the member unfinished.
	committed uint64 // It is the CSN of the commit, or 0.
	nextStep  func()
}

// TestModel lets readers push between the steps of many group commits, so that the table of groups grows and reuses its
// entries. A map says which links still lead to a group.
//
//ci:skip race -- It runs one goroutine at a time.
func TestModel(t *testing.T) {
	for seed := range testsize.Pick[uint64](30, 3000) {
		rng, ws, groups := rand.New(rand.NewPCG(seed, 0)), newWords(), map[Word]*Group{}
		require := func(ok bool, otherwise string) {
			if !ok {
				t.Fatalf("seed %d: %s", seed, otherwise)
			}
		}
		start := func(m *member) {
			g := NewGroup([]core.Xid{1})
			if m.state == Registered {
				g.Registered = 1
			}
			entry := ws.Enter(g)
			link := g.Link(1)
			_, seen := groups[link]
			require(!seen && ws.Group(link) == g, "the id of a new group is not new, or does not lead to it")
			groups[link] = g
			before := Word(m.cell.Load())
			m.cell.Store(uint64(link))
			leave := func() {
				w := ws.Resolve(&m.cell, link)
				restored := Finishing // I26
				if m.state == Registered {
					restored = Registered
				}
				require(m.committed != 0 || w.State() == restored && w.CSN() > before.CSN() && w.CSN() >= m.hidden,
					"I2, I12: a failed group has not restored its member with a new bound")
				entry.Store(nil)
				groups[link], m.nextStep = nil, nil
			}
			// The commit step stalls after it has obtained its CSN.
			w, csn := g.Load(), ws.clock.Obtain()
			m.nextStep = func() {
				if rng.IntN(2) == 0 && g.Cell.CompareAndSwap(uint64(w), uint64(New(Committed, csn))) {
					require(csn > m.hidden, "I1: a commit has changed the answer of a reader")
					m.committed = csn
				}
				ws.Abort(g)
				m.nextStep = leave
			}
		}
		members := make([]member, 1+seed%30)
		for range 1000 {
			switch m := &members[rng.IntN(len(members))]; {
			case m.state == Reserved || m.committed != 0 && m.nextStep == nil:
				m.state, m.hidden, m.committed = InProgress+State(rng.IntN(2)), 0, 0
				m.cell.Store(uint64(New(m.state, 0)))
			case rng.IntN(2) == 0:
				csn := ws.clock.Capture() - rng.Uint64N(3)
				if w := ws.LoadAndPush(&m.cell, csn); m.committed != 0 {
					require(w == New(Committed, m.committed), "a reader has missed the commit of a group")
				} else {
					require(w.Unfinished(), "a member has finished without its group")
					m.hidden = max(m.hidden, csn)
				}
			case m.nextStep != nil:
				m.nextStep()
			default:
				start(m)
			}
		}
		for link, g := range groups {
			require(ws.Group(link) == g, "a link leads to the wrong group")
		}
	}
}

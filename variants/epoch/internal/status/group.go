package status

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/invariants"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// A Group stands for transactions that commit together. While their words are links to it, readers
// push the group's own word instead. group.go in package epoch has the algorithm.
//
//	I12 A group that fails gives each member a lower bound that the member never had before.
//	    So a late helper's CAS cannot link a member to a group that has ended.
type Group struct {
	Cell       Cell       // InProgress, Committed, or Aborted with the members' new lower bound
	Members    []core.Xid // in ascending order
	Registered core.Xid   // the member that is serializable, or None
	id         uint64
	inline     [5]core.Xid // the storage of a short Members slice, which saves an allocation
}

// NewGroup returns an undecided group with a copy of the members.
func NewGroup(members []core.Xid) *Group {
	g := new(Group)
	g.Members = append(g.inline[:0], members...)
	slices.Sort(g.Members)
	g.Cell.Store(uint64(New(InProgress, 0)))
	return g
}

func (g *Group) Load() Word { return Word(g.Cell.Load()) }

// Link returns the word that links the member x to g.
func (g *Group) Link(x core.Xid) Word {
	if x == g.Registered {
		return New(RegisteredLink, g.id)
	}
	return New(Link, g.id)
}

// Unlinked returns the word that replaces the link w once its group has this outcome.
func (w Word) Unlinked(outcome Word) Word {
	if outcome.State() == Committed {
		return outcome
	}
	if w.State() == RegisteredLink {
		return New(Registered, outcome.CSN())
	}
	return New(Finishing, outcome.CSN()) // I26: the link may have replaced the mark of a waiter
}

// Abort makes g fail, unless it is decided already.
func (ws *Words) Abort(g *Group) {
	for w := g.Load(); w.Unfinished(); w = g.Load() {
		ws.clock.Obtain() // I12: makes the next Capture exceed every lower bound of the group and its members
		bound := ws.clock.Capture()
		if invariants.Enabled && bound <= w.CSN() {
			panic("epoch: a failed group reuses a lower bound")
		}
		g.Cell.CompareAndSwap(uint64(w), uint64(New(Aborted, bound)))
	}
}

// Resolve returns the current word of c, from which the link w was loaded. If w's group is decided, Resolve first
// removes the link. Scans call it so that a group whose own thread has stalled does not stop them.
func (ws *Words) Resolve(c *Cell, w Word) Word {
	if g := ws.Group(w); g != nil {
		outcome := g.Load()
		if outcome.Unfinished() {
			return w
		}
		c.CompareAndSwap(uint64(w), uint64(w.Unlinked(outcome)))
	}
	return Word(c.Load())
}

// pushGroup is Push for the link w. It pushes the group's word if that is undecided.
func (ws *Words) pushGroup(c *Cell, w Word, csn uint64) bool {
	g := ws.Group(w)
	if g == nil {
		return false
	}
	if v := g.Load(); v.Unfinished() {
		return ws.Push(&g.Cell, v, csn)
	}
	ws.Resolve(c, w)
	return false
}

// A groupTable maps ids to groups. It is a list of chunks that double in size, and never shrinks.
type groupTable struct {
	entries []groupEntry
	next    atomic.Pointer[groupTable]
}

// A groupEntry holds one group at a time. An id combines the entry's index and its use count, so no
// id recurs. An entry is not used again after maxUses groups.
type groupEntry struct {
	group atomic.Pointer[Group]
	uses  atomic.Uint64
	_     [112]byte
}

const (
	indexBits = 24 // the low bits of an id, which hold the entry's index
	maxUses   = 1<<(64-stateBits-indexBits) - 1
)

// Enter gives g an id. Links to g can be followed until the caller stores nil in the result.
func (ws *Words) Enter(g *Group) *atomic.Pointer[Group] {
	for t, first := &ws.groups, uint64(0); ; {
		start := sync.Local(len(t.entries))
		for i := range t.entries {
			index := (start + i) & (len(t.entries) - 1)
			entry := &t.entries[index]
			if entry.group.Load() != nil {
				continue
			}
			use := entry.uses.Add(1)
			g.id = use<<indexBits | first + uint64(index)
			if use <= maxUses && entry.group.CompareAndSwap(nil, g) {
				return &entry.group
			}
		}
		next := t.next.Load()
		if next == nil {
			next = &groupTable{entries: make([]groupEntry, 2*len(t.entries))}
			if !t.next.CompareAndSwap(nil, next) {
				next = t.next.Load()
			}
		}
		t, first = next, first+uint64(len(t.entries))
	}
}

// Group follows a link. It returns nil if the group has left the table: then all its links are gone.
func (ws *Words) Group(link Word) *Group {
	t, index := &ws.groups, link.CSN()&(1<<indexBits-1)
	for ; index >= uint64(len(t.entries)); t = t.next.Load() {
		index -= uint64(len(t.entries))
	}
	if g := t.entries[index].group.Load(); g != nil && g.id == link.CSN() {
		return g
	}
	return nil
}

package levels

import (
	"container/heap"
	"errors"
	"fmt"

	"xidlab/harness/internal/isolation"
)

// Count holds two measures of how many serialization failures were false
// positives.
type Count struct {
	// Needless counts the failed transactions that could each be added, unchanged,
	// to the committed ones without breaking serializability.
	Needless int

	// Avoidable counts the failed transactions that could each have committed without
	// breaking serializability, if later transactions had seen their writes. That is, a
	// transaction that began after the failure is assumed to read the failed
	// transaction's version of a key instead of the previous version, and still to write
	// the same keys. Avoidable includes most of the failures that Needless counts, and
	// exceeds Needless when keys are contended.
	Avoidable int
}

// Needless counts the false positives among the failed transactions, given as
// indices into h.Txns. h must contain only registers, and every write must record
// the version that it replaced. Needless returns an error for other histories, and
// if the committed transactions are not serializable.
func Needless(h *isolation.History, refused []int) (n Count, err error) {
	g, err := newGraph(h)
	if err != nil {
		return n, err
	}
	for _, i := range refused {
		if !g.closesCycle(i, false) {
			n.Needless++
		}
		if !g.closesCycle(i, true) {
			n.Avoidable++
		}
	}
	return n, nil
}

// A version of a key.
type version struct {
	key   uint32
	value int64
}

// A graph is the dependencies of the committed transactions of a history: an edge
// to who has to come later.
type graph struct {
	h       *isolation.History
	writer  map[version]int   // who installed it
	next    map[version]int   // who replaced it
	readers map[version][]int // by whom it was read
	later   map[int][]int     // the edges
	rank    map[int]int       // in an order that has all edges forward
}

var errNotRegisters = errors.New("levels: only histories of register reads and writes are supported")

func newGraph(h *isolation.History) (*graph, error) {
	g := &graph{h, map[version]int{}, map[version]int{}, map[version][]int{}, map[int][]int{}, map[int]int{}}
	for i := range h.Txns {
		t := &h.Txns[i]
		for _, o := range t.Ops {
			if o.Kind != isolation.ReadRegister && (o.Kind != isolation.Write && o.Kind != isolation.Delete || !o.Knew) {
				return nil, errNotRegisters
			}
			switch {
			case t.Status != isolation.Committed:
			case o.Kind == isolation.ReadRegister:
				v := version{o.Key, o.Value}
				g.readers[v] = append(g.readers[v], i)
			default:
				g.writer[version{o.Key, o.Value}] = i
				g.next[version{o.Key, o.Over}] = i
			}
		}
	}
	for i := range h.Txns {
		if h.Txns[i].Status != isolation.Committed {
			continue
		}
		g.later[i] = append(g.later[i], g.after(i)...)
		for _, before := range g.before(i) {
			g.later[before] = append(g.later[before], i)
		}
	}
	return g, g.order()
}

// after returns who must come after i for what i read, or wrote over which.
func (g *graph) after(i int) []int { return g.others(i, g.next) }

// before returns who must come before i for what i read, or wrote over.
func (g *graph) before(i int) []int { return g.others(i, g.writer) }

// others looks up each version that i read or replaced, and leaves out i itself.
func (g *graph) others(i int, txnOf map[version]int) (js []int) {
	for _, o := range g.h.Txns[i].Ops {
		v := version{o.Key, o.Value}
		if o.Kind != isolation.ReadRegister {
			v.value = o.Over
		}
		if j, ok := txnOf[v]; ok && j != i {
			js = append(js, j)
		}
	}
	return js
}

// order ranks the committed transactions: as they completed, so far as edges allow.
func (g *graph) order() error {
	waits := map[int]int{}
	committed := 0
	ready := byCompletion{h: g.h}
	for _, js := range g.later {
		for _, j := range js {
			waits[j]++
		}
	}
	for i := range g.h.Txns {
		if g.h.Txns[i].Status == isolation.Committed {
			committed++
			if waits[i] == 0 {
				heap.Push(&ready, i)
			}
		}
	}
	for ready.Len() > 0 {
		i := heap.Pop(&ready).(int)
		g.rank[i] = len(g.rank)
		for _, j := range g.later[i] {
			if waits[j]--; waits[j] == 0 {
				heap.Push(&ready, j)
			}
		}
	}
	if len(g.rank) < committed {
		return fmt.Errorf("levels: %d committed transactions are in a dependency cycle or depend on one", committed-len(g.rank))
	}
	return nil
}

// closesCycle reports whether there would be a cycle if i, which was refused, had
// committed; and, if seen is set, whoever began later had seen that.
func (g *graph) closesCycle(i int, seen bool) bool {
	t := &g.h.Txns[i]
	before, after := g.before(i), g.after(i)
	for _, o := range t.Ops {
		if o.Kind == isolation.ReadRegister {
			continue
		}
		for _, j := range g.readers[version{o.Key, o.Over}] {
			switch {
			case j == i:
			case !seen || g.h.Txns[j].Invoked < t.Completed:
				before = append(before, j)
			default:
				after = append(after, j)
			}
		}
	}
	last := -1
	ends := map[int]bool{}
	for _, j := range before {
		ends[j] = true
		last = max(last, g.rank[j])
	}
	met := map[int]bool{}
	for len(after) > 0 {
		j := after[len(after)-1]
		after = after[:len(after)-1]
		if ends[j] {
			return true
		}
		if met[j] || g.rank[j] > last {
			continue
		}
		met[j] = true
		after = append(after, g.later[j]...)
	}
	return false
}

// byCompletion is a heap of transactions, the first to complete on top.
type byCompletion struct {
	h  *isolation.History
	of []int
}

func (b byCompletion) Len() int      { return len(b.of) }
func (b byCompletion) Swap(i, j int) { b.of[i], b.of[j] = b.of[j], b.of[i] }
func (b byCompletion) Less(i, j int) bool {
	return b.h.Txns[b.of[i]].Completed < b.h.Txns[b.of[j]].Completed
}
func (b *byCompletion) Push(x any) { b.of = append(b.of, x.(int)) }
func (b *byCompletion) Pop() any {
	last := b.of[len(b.of)-1]
	b.of = b.of[:len(b.of)-1]
	return last
}

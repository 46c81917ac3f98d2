package explore

import (
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
)

// A session is what a serializable transaction did that has committed, by the
// answers of one execution.
type session struct {
	xid    core.Xid
	sees   core.XidSet // by its snapshot, asked in the end
	known  bool        // whether it could be asked
	reads  []any
	writes []any
}

// An edge says that one session comes before another in every serial order.
type edge struct {
	to  int
	why string
}

// anomaly returns, in words, a cycle of committed serializable transactions: each
// comes before the next in any serial order. It returns nothing if there is none.
//
// This knows nothing of the specification and its rule. Which of two committed
// first is not asked either: what a transaction has read is what its snapshot
// includes. (Transactions that overlap and write one key are the program's
// mistake; of those no order is claimed.)
func (c *client) anomaly() (cycle []string) {
	all := c.sessions()
	edges := make([][]edge, len(all))
	for i, a := range all {
		for j, b := range all {
			if i == j {
				continue
			}
			if k := meet(a.reads, b.writes); k != nil && a.known && !a.sees.Has(b.xid) {
				edges[i] = append(edges[i], edge{j, fmt.Sprintf("%s read %s before %s wrote it", follow.Name(a.xid), keyText(k), follow.Name(b.xid))})
			}
			if k := meet(b.reads, a.writes); k != nil && b.known && b.sees.Has(a.xid) {
				edges[i] = append(edges[i], edge{j, fmt.Sprintf("%s read %s after %s wrote it", follow.Name(b.xid), keyText(k), follow.Name(a.xid))})
			}
			if k := meet(a.writes, b.writes); k != nil && b.known && b.sees.Has(a.xid) {
				edges[i] = append(edges[i], edge{j, fmt.Sprintf("%s wrote %s after %s wrote it", follow.Name(b.xid), keyText(k), follow.Name(a.xid))})
			}
		}
	}
	for i := range all {
		if path := shortest(edges, i); path != nil && (cycle == nil || len(path) < len(cycle)) {
			cycle = path
		}
	}
	return cycle
}

// shortest returns the shortest way from i back to it.
func shortest(edges [][]edge, i int) []string {
	to := map[int][]string{}
	for todo := []int{i}; len(todo) > 0; todo = todo[1:] {
		for _, e := range edges[todo[0]] {
			if _, ok := to[e.to]; !ok {
				to[e.to] = append(slices.Clone(to[todo[0]]), e.why)
				todo = append(todo, e.to)
			}
		}
	}
	return to[i]
}

// meet returns what is in both of them; a whole that was read contains its parts.
func meet(as, bs []any) any {
	for _, a := range as {
		for _, b := range bs {
			row, isRow := b.(core.RowKey)
			entry, isEntry := b.(core.VaultKey)
			if a == b || isRow && a == collection(row.Collection) || isEntry && a == entry.Scope() {
				return a
			}
		}
	}
	return nil
}

// sessions returns the serializable transactions that have committed.
func (c *client) sessions() (committed []*session) {
	all := map[core.Xid]*session{}
	of := func(x core.Xid) *session {
		if all[x] == nil {
			all[x] = &session{xid: x}
		}
		return all[x]
	}
	c.eachAnswer(func(st *step, a *follow.Answer) {
		if !a.OK() {
			return
		}
		switch st.Op {
		case follow.BeginSerializable:
			s := of(st.with(c.xids).Xid())
			s.sees, s.known = a.Set, !a.Yes
		case follow.RecordRead, follow.RecordCollectionRead, follow.RecordVaultRead:
			s := of(st.with(c.xids).Xid())
			s.reads = append(s.reads, st.args[1].key)
		case follow.CommitSerializable:
			s := of(st.with(c.xids).Xid())
			committed = append(committed, s)
			for _, k := range st.args[1:] {
				if k.key != nil {
					s.writes = append(s.writes, k.key)
				}
			}
		}
	})
	return committed
}

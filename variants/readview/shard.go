package readview

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/sync"
)

// A shard holds the active transactions of one residue class of ids. InnoDB's lock
// system looks up a row's writer here; the model maintains it for its cost only.
type shard struct {
	mutex  sync.Mutex
	active sync.Cell[[]core.Xid]      // ascending
	inline [ledger.ShardXids]core.Xid // the first storage of active
}

func (m *Manager) shard(x core.Xid) *shard { return &m.shards[int(x)&(len(m.shards)-1)] }

// toggle adds x, or removes it if present. Begin and the finish each call it once, in
// either order: a thread that guesses x can finish it before Begin returns.
func (s *shard) toggle(x core.Xid) {
	s.mutex.Lock()
	active := s.active.Write()
	switch last := len(*active) - 1; {
	case last < 0 || (*active)[last] < x:
		*active = append(*active, x)
	case (*active)[last] == x:
		remove(active, last)
	default:
		if i, found := ledger.Find(*active, x); found {
			remove(active, i)
		} else {
			*active = slices.Insert(*active, i, x)
		}
	}
	if room := cap(*active); room > len(s.inline) && len(*active) <= room/8 {
		*active = append(s.inline[:0], *active...) // frees the storage of a burst
	}
	s.mutex.Unlock()
}

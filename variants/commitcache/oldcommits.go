package commitcache

import (
	"maps"

	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/sync"
)

// oldCommits is the old-commit map: the evicted entries that are newer than some
// registered snapshot (I4).
type oldCommits struct {
	mutex sync.RWMutex
	state sync.Cell[oldState] // written under commitQueue and mutex, read under either
}

type oldState struct {
	floor uint64             // every evicted entry with a larger CSN is in pages
	pages map[core.Xid]*page // by xid / pageXids
	swept uint64             // the floor at the last sweep of pages
	peak  int                // the most pages that this Go map has held at a sweep
}

const pageXids = ledger.PageXids

type page struct {
	csns   [pageXids]uint64 // 0 if absent
	newest uint64
}

func (o *oldCommits) add(x core.Xid, csn uint64) {
	o.mutex.Lock()
	defer o.mutex.Unlock()
	s := o.state.Write()
	if s.pages == nil {
		s.pages = map[core.Xid]*page{}
	}
	p := s.pages[x/pageXids]
	if p == nil {
		p = new(page)
		s.pages[x/pageXids] = p
	}
	p.csns[x%pageXids], p.newest = csn, max(p.newest, csn)
}

// finishedBy is [Manager.finishedBy] for an evicted x.
func (o *oldCommits) finishedBy(x core.Xid, at uint64) answer {
	o.mutex.RLock()
	defer o.mutex.RUnlock()
	s := o.state.Read()
	if p := s.pages[x/pageXids]; p != nil && p.csns[x%pageXids] != 0 {
		return answerOf(p.csns[x%pageXids] <= at)
	}
	if s.floor <= at {
		return yes
	}
	return discarded
}

// setFloor discards the pages that have no CSN above floor. That sweep reads every page, so it
// waits until the floor has risen by one CSN for each.
func (o *oldCommits) setFloor(floor uint64, lost *loss) {
	if floor == o.state.Read().floor {
		return
	}
	o.mutex.Lock()
	defer o.mutex.Unlock()
	s := o.state.Write()
	s.floor = floor
	if floor < s.swept+uint64(len(s.pages)) {
		return
	}
	s.swept, s.peak = floor, max(s.peak, len(s.pages))
	for key, p := range s.pages {
		if p.newest <= floor {
			for i, csn := range &p.csns {
				lost.add(key*pageXids+core.Xid(i), csn)
			}
			delete(s.pages, key)
		}
	}
	if len(s.pages) == 0 {
		s.pages, s.peak = nil, 0 // a Go map never shrinks
	} else if ledger.Oversized(len(s.pages), s.peak) {
		s.pages, s.peak = maps.Collect(maps.All(s.pages)), 0
	}
}

// A loss bounds the discarded entries that an unregistered snapshot may have needed.
// Commits that preceded every snapshot, such as an initial load, do not count.
type loss struct {
	firstSnapshot uint64 // Manager.first at the last advance
	maxCSN        uint64
	minXid        core.Xid
}

func (l *loss) add(x core.Xid, csn uint64) {
	if csn > l.firstSnapshot {
		l.maxCSN, l.minXid = max(l.maxCSN, csn), min(l.minXid, x)
	}
}

package commitcache

import (
	"xidlab/core"
	"xidlab/internal/ledger"
	"xidlab/internal/ledger/contract"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// prepared holds the unfinished xids: in the heap, or in the delayed set once the
// eviction bound has passed them.
type prepared struct {
	anyDelayed atomic.Bool // written under mutex

	_       contract.Pad
	mutex   sync.RWMutex
	delayed sync.Cell[delayedSet]

	_         contract.Pad
	heapMutex sync.Mutex
	top       atomic.Uint64 // the heap's minimum, or noXid
	heap      sync.Cell[ledger.Ascending]
	_         contract.Pad
}

type delayedSet struct {
	xids    ledger.Ascending
	commits map[core.Xid]uint64 // the CSNs of those that were evicted before their removal
}

func (p *prepared) push(x core.Xid) {
	p.heapMutex.Lock()
	heap := p.heap.Write()
	if heap.Len() == 0 {
		atomic.StorePlain(&p.top, uint64(x))
	}
	heap.Push(x)
	p.heapMutex.Unlock()
}

func (p *prepared) remove(x core.Xid, subs []core.Xid) {
	p.mutex.Lock()
	p.heapMutex.Lock()
	p.erase(x)
	for _, sub := range subs {
		p.erase(sub)
	}
	p.publishTop()
	p.heapMutex.Unlock()
	p.mutex.Unlock()
}

func (p *prepared) erase(x core.Xid) {
	if p.heap.Write().Remove(x) {
		return
	}
	d := p.delayed.Write()
	d.xids.Remove(x)
	d.commits = nil // all belong to the group that is being removed
	if d.xids.Len() == 0 {
		p.anyDelayed.Store(false)
	}
}

func (p *prepared) publishTop() {
	top := noXid
	if heap := p.heap.Read(); heap.Len() > 0 {
		top = heap.Min()
	}
	atomic.StorePlain(&p.top, uint64(top))
}

// delay moves the xids up to bound from the heap to the delayed set.
func (p *prepared) delay(bound core.Xid) {
	if core.Xid(p.top.Load()) > bound {
		return
	}
	p.mutex.Lock()
	p.heapMutex.Lock()
	for heap := p.heap.Write(); heap.Len() > 0 && heap.Min() <= bound; {
		x := heap.Min()
		p.delayed.Write().xids.Push(x)
		heap.Remove(x)
	}
	p.anyDelayed.Store(true) // before the top rises: oldest reads them in the other order
	p.publishTop()
	p.heapMutex.Unlock()
	p.mutex.Unlock()
}

func (p *prepared) commitDelayed(x core.Xid, csn uint64) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	d := p.delayed.Write()
	if d.commits == nil {
		d.commits = map[core.Xid]uint64{}
	}
	d.commits[x] = csn
}

// findDelayed reports whether x is delayed, and its CSN if that was evicted, or else 0.
func (p *prepared) findDelayed(x core.Xid) (csn uint64, found bool) {
	if !p.anyDelayed.Load() {
		return 0, false
	}
	p.mutex.RLock()
	if d := p.delayed.Read(); d.xids.Has(x) {
		csn, found = d.commits[x], true
	}
	p.mutex.RUnlock()
	return csn, found
}

// oldest returns min_uncommitted, given a value of nextXid read before the call: every
// smaller xid has a published CSN (I1). Under commitQueue it is exact.
func (p *prepared) oldest(next core.Xid) core.Xid {
	x := min(next, core.Xid(p.top.Load()))
	if p.anyDelayed.Load() {
		p.mutex.RLock()
		if xids := &p.delayed.Read().xids; xids.Len() > 0 {
			x = min(x, xids.Min())
		}
		p.mutex.RUnlock()
	}
	return x
}

// below returns the prepared xids below next, in ascending order.
func (p *prepared) below(next core.Xid) []core.Xid {
	p.mutex.RLock()
	defer p.mutex.RUnlock()
	p.heapMutex.Lock()
	defer p.heapMutex.Unlock()
	xids := p.heap.Read().AppendTo(p.delayed.Read().xids.AppendTo(nil))
	n, _ := ledger.Find(xids, next)
	return xids[:n]
}

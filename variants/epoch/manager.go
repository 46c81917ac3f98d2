package epoch

import (
	"cmp"
	"runtime"

	"xidlab/core"
	"xidlab/core/ssi"
	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
	"xidlab/internal/tsc"
	"xidlab/variants/epoch/internal/allocator"
	"xidlab/variants/epoch/internal/clock"
	"xidlab/variants/epoch/internal/commitlog"
	"xidlab/variants/epoch/internal/guards"
	"xidlab/variants/epoch/internal/placement"
	"xidlab/variants/epoch/internal/status"
	"xidlab/variants/internal/backoff"
	"xidlab/variants/internal/waiters"
)

// A Manager is a lock-free snapshot manager with every optional capability of package core. It is
// safe for concurrent use.
//
// It is linearizable. A commit or abort takes effect when it obtains its final CSN, and a snapshot
// when it captures its CSN. Pushes make each answer of a snapshot depend only on these two CSNs.
// Status and OldestActive answer as the latest possible snapshot would, and push its CSN.
type Manager struct {
	// Fields that are written often have cache lines of their own.
	_     [128]byte   // a nil check reads the first byte
	clock clock.Clock // placed after xids, it slows the workload session-horizon by 3 % on an Intel Xeon
	log   commitlog.Log
	xids  allocator.Allocator

	oldest    atomic.Uint64 // every xid below it has finished; see OldestActive
	horizon   atomic.Uint64 // the largest xid that a scan of OldestRequired has published
	passed    atomic.Uint64 // a CSN that is at least that of every commit below the horizon; see publish
	abandoned atomic.Uint64 // the xid up to which sealAbandoned has last read the log
	_         [96]byte

	request     atomic.Uint64 // asks the next Begin to extend and compact the log; see prepare.go
	halfSegment core.Xid
	words       status.Words
	tally       *sync.Tally
	ssi         *ssi.Tracker
	fallback    error
	waiters     waiters.Table
	_           [24]byte

	guards guards.Table

	maintenance sync.Mutex
	// gapsLeft is the number of gaps that remained after ObserveCommitted last compacted the log.
	// The maintenance mutex protects it.
	gapsLeft sync.Cell[uint64]
	replayed sync.Cell[core.Xid] // ObserveCommitted has left no reserved xid below it; protected likewise
	credit   sync.Cell[int]      // see stepOver; protected likewise

	turns backoff.Turns // of the scans that race for oldest or horizon
}

var _ core.Collapser = (*Manager)(nil) // TestCapabilities checks those that all variants have
var _ core.Explainer = (*Manager)(nil)
var _ core.Waiter = (*Manager)(nil)

// New returns an empty manager with the default options.
func New() *Manager { return With(Options{}) }

// With returns an empty manager with these options. Tests use small sizes to reach the slow paths.
func With(o Options) *Manager { return newManager(o, tsc.Check) }

func newManager(o Options, checkCounter func() (skew uint64, err error)) *Manager {
	m := &Manager{tally: new(sync.Tally)}
	policy := placement.ByStack
	if m.clock.Init(); o.Clock == Hardware {
		var skew uint64
		if skew, m.fallback = checkCounter(); m.fallback == nil {
			m.clock.UseHardware(skew)
			policy = placement.ByProcessor
		}
	}
	l := o.layout(runtime.GOMAXPROCS(0), m.clock.IsHardware())
	o.Serializable.Block = cmp.Or(o.Serializable.Block, l.block)
	m.ssi, m.halfSegment = ssi.New(o.Serializable), core.Xid(l.segment/2)
	m.oldest.Store(1)
	m.horizon.Store(1)
	m.xids.Init(l.block, l.cursors, policy, m.tally)
	if o.Unpadded {
		m.xids.Unpad()
	}
	m.words.Init(&m.clock, m.tally, l.places/2)
	m.guards.Init(&m.clock, l.places, l.ShrinkAfter, policy, m.runDeferred, m.awaitPrune)
	config := commitlog.Config{Segment: l.segment, Fan: l.fan, LowStep: l.lowStep, Recycle: o.Reclaim == Recycle, Thresholds: l.Thresholds}
	m.log.Init(config, &m.clock, &m.xids, &m.words, m.tally)
	return m
}

// Ordered reports whether xids are handed out in real-time order, which requires an [Options.Block] of 1.
func (m *Manager) Ordered() bool { return m.xids.BlockSize() == 1 }

// Collapses returns true: RetainSnapshot refuses a snapshot once compaction has dropped a CSN above the snapshot's.
// Whether such a snapshot can still answer lookups depends on [Options.Reclaim].
func (m *Manager) Collapses() bool { return true }

// Clock returns the clock in use, which never changes.
func (m *Manager) Clock() Clock {
	if m.clock.IsHardware() {
		return Hardware
	}
	return Logical
}

// Fallback returns why the Logical clock is in use although [Options.Clock] asked for
// Hardware. It returns nil if the manager has the clock that was asked for.
func (m *Manager) Fallback() error { return m.fallback }

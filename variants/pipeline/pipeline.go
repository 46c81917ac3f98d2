// Package pipeline hands out the timestamps of an engine whose rows have commit timestamps and no xids. Commits run in
// parallel, and become visible in the order of their timestamps, as in Pebble's commit pipeline. Readers take no lock.
// [Engine] has the correctness argument.
//
// # Invariants
//
//   - I1: every commit up to visible has finished its apply.
//   - I2: a sleeping commit is published as soon as its predecessor is.
//   - I3: a reader claims a word before it reads the floor, and a scan raises the floor before it reads any word.
//   - I4: a word keeps its timestamp from its claim until its last reader has left.
//   - I5: a table is dropped only after all its words are sealed, and a sealed word never changes.
package pipeline

import (
	"cmp"
	"math/bits"
	"runtime"
	"slices"

	"xidlab/internal/sync"
	"xidlab/internal/sync/atomic"
)

// An Engine implements [xidlab/core/timestamp.Engine], with ListReaders. Its first commit gets the timestamp 1, so
// a store that restarts adds its last stored timestamp to all of them. A reader must end within 2^47 commits. A burst
// of readers grows a table, which takes memory and slows each scan until the last reader in it has ended.
//
// Suppose that visible is 6, and that the commits 7 and 8 are running. If 8 finishes its apply first, it cannot
// publish, because a reader at 8 would miss the rows of 7 (I1). It spins briefly, and then sleeps. Commit 7 sets
// visible to 7, finds the sleeper, and publishes 8 for it (I2). So a sleeper delays no later commit. A slow apply
// delays all later commits, but no reader.
//
// A reader takes visible as its timestamp, and registers in a word that counts the readers of that timestamp. A scan
// for the vacuum reads visible too, say 8, raises the floor to 8, and reads all words. It must find every reader below
// 8. A reader that claims a word for 6 either does so before the floor rises, or sees that floor and starts again (I3).
// So every word with readers at 6 was claimed before the scan began. The scan finds such a word unless its last reader
// has left (I4). Readers of one timestamp are interchangeable, so each may join or leave any word with that timestamp.
type Engine struct {
	readers []shard // one for each processor
	sizes   Options
	floor   atomic.Uint64 // the highest value of visible that a scan has read

	_        [128]byte
	latest   atomic.Uint64 // the last timestamp that a commit has obtained
	visible  atomic.Uint64
	sleepers atomic.Int64 // the size of asleep
	_        [128]byte

	mu     sync.Mutex
	asleep sync.Cell[map[uint64]*sync.Mutex] // by timestamp; each mutex is locked until its commit is published
}

// Options are the sizes of an [Engine]. Small ones make its slow paths frequent, for tests. Zero selects a default.
type Options struct {
	Shards int // of the readers; it is rounded up to a power of two, and the default is GOMAXPROCS
	Bucket int // words in a bucket of their hash tables
	Share  int // readers in one word, at most 65,534
	Spins  int // times that a commit looks for its predecessor before it sleeps
}

// New returns an engine without any commit.
func New() *Engine { return With(Options{}) }

// With is like [New], with the given sizes.
func With(o Options) *Engine {
	o.Shards = 1 << bits.Len(uint(cmp.Or(max(o.Shards, 0), runtime.GOMAXPROCS(0))-1))
	o.Bucket = cmp.Or(max(o.Bucket, 0), 8) // a cache line
	o.Share = min(cmp.Or(max(o.Share, 0), claimed), claimed-1)
	o.Spins = cmp.Or(max(o.Spins, 0), 2000)
	e := &Engine{readers: make([]shard, o.Shards), sizes: o}
	for i := range e.readers {
		e.readers[i].tables.Store(&[]table{newTable(0, o.Bucket)})
	}
	*e.asleep.Write() = map[uint64]*sync.Mutex{}
	return e
}

// Commit calls apply with a new timestamp, and returns once that is visible. If apply panics, no later Commit returns.
func (e *Engine) Commit(apply func(ts uint64)) {
	ts := e.latest.Add(1)
	apply(ts)
	for spins := e.sizes.Spins; e.visible.Load() != ts-1; { // I1
		if spins--; spins == 0 || e.sleepers.Load() > 0 {
			e.sleep(ts)
			return
		}
	}
	e.visible.Store(ts)
	if e.sleepers.Load() > 0 { // I2: a sleeper that this misses reads visible later
		e.mu.Lock()
		e.publishSleepers()
		e.mu.Unlock()
	}
}

// sleep returns once the applied commit ts is visible.
func (e *Engine) sleep(ts uint64) {
	published := new(sync.Mutex)
	published.Lock()
	e.mu.Lock()
	(*e.asleep.Write())[ts] = published
	e.sleepers.Add(1)   // before it reads visible, while the predecessor writes visible before it reads sleepers
	e.publishSleepers() // I2: so at least one of the two sees the other
	e.mu.Unlock()
	published.Lock() // waits for the Unlock in publishSleepers
	defer published.Unlock()
}

// publishSleepers publishes and wakes the sleepers that follow visible without a gap. The caller holds mu.
func (e *Engine) publishSleepers() {
	asleep := *e.asleep.Write()
	for ts := e.visible.Load() + 1; asleep[ts] != nil; ts++ {
		e.visible.Store(ts) // before the commit wakes, so that a reader sees it once it has returned
		e.sleepers.Add(-1)
		asleep[ts].Unlock()
		delete(asleep, ts)
	}
}

// StartRead registers a reader at the latest visible commit. It is lock-free.
func (e *Engine) StartRead() uint64 {
	own := &e.readers[sync.Processor(len(e.readers))]
	for {
		ts := e.visible.Load()
		w, joined := own.enter(ts, &e.sizes)
		if joined { // I4: the word's first reader has checked the floor
			return ts
		}
		if e.floor.Load() <= ts { // I3
			w.Store(key(ts) + 1)
			return ts
		}
		w.Store(free)
	}
}

// A search for a reader fails only if others of its timestamp start and end meanwhile, in the right order.
const mostSearches = 1 << 12

// EndRead ends a reader, also from another goroutine. It is lock-free. It panics if no reader has that timestamp.
func (e *Engine) EndRead(ts uint64) {
	own := sync.Processor(len(e.readers))
	for i := range mostSearches * len(e.readers) {
		if e.readers[(own+i)&(len(e.readers)-1)].leave(ts, &e.sizes) {
			return
		}
	}
	panic("pipeline: EndRead found no reader with its timestamp; call it once for each result of StartRead")
}

// Discardable returns the timestamp of the oldest reader, or else of the latest visible commit. Beside a StartRead,
// the result can be below an earlier one, which still holds.
func (e *Engine) Discardable() uint64 {
	from := e.raiseFloor()
	oldest := from
	for i := range e.readers {
		e.readers[i].scan(from, &e.sizes, func(ts uint64) { oldest = min(oldest, ts) })
	}
	return oldest
}

// ListReaders returns the timestamps of the readers in ascending order. Any other reader has at least from.
func (e *Engine) ListReaders() (timestamps []uint64, from uint64) {
	from = e.raiseFloor()
	for i := range e.readers {
		e.readers[i].scan(from, &e.sizes, func(ts uint64) { timestamps = append(timestamps, ts) })
	}
	slices.Sort(timestamps)
	return slices.Compact(timestamps), from
}

// raiseFloor begins a scan (I3), and returns the latest visible commit.
func (e *Engine) raiseFloor() uint64 {
	ts := e.visible.Load()
	for floor := e.floor.Load(); floor < ts && !e.floor.CompareAndSwap(floor, ts); {
		floor = e.floor.Load()
	}
	return ts
}

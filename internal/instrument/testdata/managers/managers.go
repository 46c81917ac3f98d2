// Package managers wraps a built-in manager. Two threads call Commit, with i = 0 and 1, and
// each row of the table adds some code to that call.
package managers

import (
	"container/list"
	"maps"
	"math/rand/v2"
	"runtime"
	"slices"
	"sort"
	locks "sync"
	"sync/atomic"
	"time"
	"unsafe"

	"golang.org/x/sys/cpu"

	"xidlab/core"
	"xidlab/internal/instrument/testdata/lib"
	"xidlab/variants/rwmutex"
)

type manager struct {
	core.Manager
	locks.Mutex
	_ [8 - unsafe.Sizeof(locks.Mutex{})]byte
	_ cpu.CacheLinePad
	*pair

	extra    func(m *manager, i int)
	rw       locks.RWMutex
	spin     lib.Spin
	flag     atomic.Int32
	word     uint64
	n        int
	bytes    [2]byte
	ints     []int
	set      map[int]int
	pointers map[*atomic.Int32]bool
	slots    []atomic.Int32
	queue    list.List
	mailbox
}

type pair struct{ a, b int }

func (p pair) first() int { return p.a }

func (m *manager) Commit(x core.Xid) error {
	m.extra(m, int(x)-1)
	return m.Manager.Commit(x)
}

func (m *manager) grow() int {
	m.Lock()
	m.ints = append(m.ints, make([]int, 8)...)
	return 1
}

func with(extra func(m *manager, i int)) func() core.Manager {
	return func() core.Manager {
		m := &manager{Manager: rwmutex.New(), extra: extra, pair: new(pair), set: map[int]int{1: 1, 2: 2, 3: 3}}
		m.ints, m.slots = append(make([]int, 0, 4), 2, 1), make([]atomic.Int32, 4)
		m.pointers = map[*atomic.Int32]bool{new(atomic.Int32): true}
		m.pointers[&m.flag] = true
		return m
	}
}

// beside runs a in one thread and b in the other.
func beside(a, b func(m *manager)) func() core.Manager {
	return with(func(m *manager, i int) { []func(*manager){a, b}[i](m) })
}

func assert(ok bool) {
	if !ok {
		panic("assertion")
	}
}

var (
	globalLock lib.Spin
	globalSet  = map[int]*pair{0: {}}
	global     int
	lazy       = locks.OnceValue(func() *atomic.Int32 { return new(atomic.Int32) })
)

// Table returns the managers. The comment after a row is a regular expression for the start
// of its verdict, in which @ stands for the row's file and line.
func Table() map[string]func() core.Manager {
	raise := func(m *manager) { m.Lock(); m.n = 1; m.Unlock(); m.flag.Store(1) }
	return map[string]func() core.Manager{
		"embedded mutex":    with(func(m *manager, i int) { m.Lock(); defer m.Unlock(); m.n++ }),               // complete
		"adjacent bytes":    with(func(m *manager, i int) { m.bytes[i]++; m.ints[i]++ }),                       // complete
		"spin lock":         with(func(m *manager, i int) { m.spin.Lock(); m.n++; m.spin.Unlock() }),           // complete
		"test and set":      with(testAndSet),                                                                  // complete
		"call before store": with(func(m *manager, i int) { m.ints[9] = m.grow(); m.Unlock() }),                // complete
		"map order":         with(rangeOverMaps),                                                               // complete
		"globals":           with(useGlobals),                                                                  // complete
		"processors":        with(func(*manager, int) { assert(runtime.NumCPU()*runtime.GOMAXPROCS(0) == 4) }), // complete
		"megabytes":         with(func(*manager, int) { clear(make([]byte, 4<<20)) }),                          // complete
		"syntax":            with(func(*manager, int) { syntax() }),                                            // complete
		"evaluation order":  with(func(*manager, int) { evaluationOrder() }),                                   // complete
		"random shard":      with(func(m *manager, i int) { m.slots[rand.IntN(4)].Add(rand.Int32()) }),         // incomplete
		"sleeping poll":     beside(func(m *manager) { poll(m, time.Sleep) }, raise),                           // incomplete

		"busy poll":  beside(func(m *manager) { poll(m, func(time.Duration) {}) }, raise), // no verdict: .*managers.go.*Gosched
		"empty loop": with(emptyLoop),                                                     // no verdict: .*emptyLoop.*still runs
		"long scan":  with(longScan),                                                      // no verdict: .*longScan.*limit of 10000 steps

		"field":           with(func(m *manager, i int) { m.n++ }),                                                                  // data race: A writes m.n \(@\) via managers.go:\d+, B writes m.n \(@\) via managers.go:\d+
		"read lock":       with(func(m *manager, i int) { m.rw.RLock(); m.n++; m.rw.RUnlock() }),                                    // data race(?s).*RLock\(\), RUnlock\(\) m.rw #0 +@.*<html.*m.rw #0.*@
		"global":          with(func(*manager, int) { global++ }),                                                                   // data race: A writes global \(@\)
		"dependency":      with(func(m *manager, i int) { lib.Put(m.set, i, i) }),                                                   // data race: A writes m\[k\] \(lib.go:21\) via @
		"append":          with(func(m *manager, i int) { _ = append(m.ints, i) }),                                                  // data race: .*@.*@
		"list":            with(func(m *manager, i int) { m.queue.PushBack(i) }),                                                    // data race: .*m.queue \(@\)
		"shard collision": with(func(m *manager, i int) { m.bytes[rand.N(2)^i]++ }),                                                 // data race: .*@.*@
		"delete":          beside(func(m *manager) { delete(m.set, 1) }, func(m *manager) { _ = len(m.set) }),                       // data race: .*@.*@
		"sort":            beside(func(m *manager) { sort.Ints(m.ints) }, func(m *manager) { _ = m.ints[0] }),                       // data race: .*@.*@
		"copy":            beside(func(m *manager) { copy(m.ints, m.ints[1:]) }, func(m *manager) { _ = slices.Clone(m.ints) }),     // data race: .*@.*@
		"range":           beside(func(m *manager) { m.ints[1] = 0 }, sum),                                                          // data race: .*@.*B reads m.ints
		"value receiver":  beside(func(m *manager) { m.b++ }, func(m *manager) { m.first() }),                                       // data race: .*@.*@
		"half atomic":     beside(func(m *manager) { atomic.AddUint64(&m.word, 1) }, func(m *manager) { _ = m.word }),               // data race: .*@.*@(?s).*Add\(1\) = 1 +m.word
		"moved atomics":   beside(func(m *manager) { m.slots[0].Add(1) }, func(m *manager) { _ = append(m.slots, atomic.Int32{}) }), // data race: .*@.*@
		"plain spin":      beside(plainSpin, raise),                                                                                 // data race: A reads m.n

		"unsorted keys":    with(func(m *manager, i int) { assert(slices.IsSorted(slices.Collect(maps.Keys(m.set)))) }), // panic(?s).*@
		"forgotten unlock": with(func(m *manager, i int) { m.rw.Lock() }),                                               // deadlock: .*@. waits for a lock that is never unlocked(?s).*Lock.. +m.rw
	}
}

func testAndSet(m *manager, _ int) {
	for m.flag.Swap(1) == 1 {
	}
	m.n++
	m.flag.Store(0)
}

func rangeOverMaps(m *manager, _ int) {
	for k := range m.set {
		m.slots[k].Add(1)
	}
	for p := range m.pointers {
		p.Add(1)
	}
}

func useGlobals(_ *manager, i int) {
	globalLock.Lock()
	defer globalLock.Unlock()
	global++
	globalSet[0].a++
	globalSet[i+1] = nil
	assert(global <= 2 && globalSet[0].a == global && len(globalSet) == global+1 && int(lazy().Add(1)) == global)
}

func poll(m *manager, sleep func(time.Duration)) {
	for n := 0; n == 0; sleep(time.Hour) {
		m.Lock()
		n = m.n
		m.Unlock()
	}
}

func longScan(*manager, int) {
	slots := make([]atomic.Int32, 1<<14)
	for i := range slots {
		slots[i].Load()
	}
}

func emptyLoop(_ *manager, i int) {
	for i == 1 {
	}
}

func sum(m *manager) {
	for _, v := range m.ints {
		m.n += v
	}
}

func plainSpin(m *manager) {
	for m.n == 0 {
	}
}

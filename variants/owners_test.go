//go:build !sim

package variants

import (
	"reflect"
	"runtime"
	"runtime/debug"
	"slices"
	"testing"
	"weak"

	"xidlab/core"
)

// eachFull runs a memory test on every variant with all capabilities.
func eachFull(t *testing.T, run func(t *testing.T, open func() fullManager)) {
	for _, v := range All {
		if _, ok := v.New().(fullManager); ok {
			t.Run(v.Name, func(t *testing.T) { run(t, func() fullManager { return v.New().(fullManager) }) })
		}
	}
}

// kept returns the bytes that a new manager keeps after use.
func kept(open func() fullManager, use func(fullManager)) float64 {
	before := liveHeap()
	m := open()
	use(m)
	defer runtime.KeepAlive(m)
	return liveHeap() - before
}

// Long transactions take a snapshot for each statement, in turn with short ones that leave their records behind.
//
//ci:skip race -- It measures the heap of one goroutine.
func TestLaterSnapshotsTakeNoMemory(t *testing.T) {
	const statements = 10_000
	eachFull(t, func(t *testing.T, open func() fullManager) {
		run := func(again bool) float64 {
			return kept(open, func(m fullManager) {
				long := beginOwners(m, 3)
				for i := range statements {
					short := m.Begin()
					m.Snapshot(short)
					must(m.Commit(short))
					if again {
						m.Snapshot(long[i%len(long)])
					}
				}
			})
		}
		if once, again := run(false), run(true); again > once+4*statements {
			t.Errorf("%d later snapshots raise the live heap from %.0f to %.0f bytes", statements, once, again)
		}
	})
}

// No horizon follows the burst, which would free its records anyway.
//
//ci:skip race -- It measures the heap of one goroutine.
func TestBurstOfOwnersIsFreed(t *testing.T) {
	const burst, calm = 10_000, 70_000 // commitcache looks at them when its cache is full
	ends := map[string]func(fullManager, []core.Xid){
		"commit": func(m fullManager, xs []core.Xid) {
			for _, x := range arrange(xs, descending) {
				must(m.Commit(x))
			}
		},
		"group": func(m fullManager, xs []core.Xid) { must(m.CommitGroup(xs...)) },
	}
	eachFull(t, func(t *testing.T, open func() fullManager) {
		for name, end := range ends {
			run := func(owned bool) float64 {
				return kept(open, func(m fullManager) {
					xs := collect(burst, m.Begin)
					for _, x := range xs {
						if !owned {
							x = core.None
						}
						m.Snapshot(x)
					}
					end(m, xs)
					for range calm {
						must(m.Commit(beginOwners(m, 1)[0]))
					}
				})
			}
			if plain, owned := run(false), run(true); owned > plain+heapSlack {
				t.Errorf("%s: the manager keeps %.0f bytes, and %.0f if the snapshots had no owners", name, owned, plain)
			}
		}
	})
}

// The last transactions of a burst hold the largest copies of the active set, and no call follows their commits.
//
//ci:skip race -- It measures the heap of one goroutine.
func TestIdleManagerDropsTheCopiesOfOwners(t *testing.T) {
	for _, name := range []string{"rwmutex", "sharded", "procarray", "readview"} {
		v, err := Find(name)
		if err != nil {
			t.Fatal(err)
		}
		open := func() fullManager { return v.New().(fullManager) }
		run := func(owners int) float64 {
			return kept(open, func(m fullManager) {
				xs := collect(10_000, func() core.Xid { m.AllocateCommitted(); return m.Begin() })
				for _, x := range xs[len(xs)-owners:] {
					m.Snapshot(x)
				}
				for _, x := range xs {
					must(m.Commit(x))
				}
			})
		}
		for owners, plain := 1, run(0); owners <= 3; owners++ {
			if owned := run(owners); owned > plain+40_000 { // half a copy
				t.Errorf("%s keeps %.0f bytes after %d snapshots, and %.0f without any", name, owned, owners, plain)
			}
		}
	}
}

// Each owner of a burst has a large copy of the active set of its own. Long transactions stay open, and the first of
// them has the oldest snapshot. No later call takes a snapshot with an owner, or asks for a horizon.
//
//ci:skip race -- It measures the heap of one goroutine.
func TestAnyLaterWorkloadFreesFinishedOwners(t *testing.T) {
	const long, burst, calm = 1500, 100, 3000
	register := func(m fullManager) core.Xid {
		x := m.Begin()
		_, err := m.(core.Serializer).BeginSerializable(x)
		must(err)
		return x
	}
	workloads := map[string]func(fullManager, core.Session){
		"commits":     func(m fullManager, _ core.Session) { must(m.Commit(m.Begin())) },
		"autocommits": func(m fullManager, _ core.Session) { m.AllocateCommitted() },
		"aborts":      func(m fullManager, _ core.Session) { must(m.Rollback(m.Begin())) },
		"groups":      func(m fullManager, _ core.Session) { must(m.CommitGroup(m.Begin(), m.Begin())) },
		"sessions": func(_ fullManager, s core.Session) {
			_, err := s.Begin()
			must(err)
			must(s.Commit())
		},
		"serializable commits": func(m fullManager, _ core.Session) {
			must(m.(core.Serializer).CommitSerializable(register(m), core.Writes{}))
		},
		"serializable aborts": func(m fullManager, _ core.Session) { must(m.Rollback(register(m))) },
	}
	for _, name := range []string{"rwmutex", "sharded", "procarray", "readview"} {
		v, err := Find(name)
		if err != nil {
			t.Fatal(err)
		}
		for workload, step := range workloads {
			m := v.New().(fullManager)
			m.Snapshot(m.Begin())
			open := collect(long, func() core.Xid { m.AllocateCommitted(); return m.Begin() })
			for range calm {
				m.AllocateCommitted()
			}
			var first weak.Pointer[byte]
			for i, x := range open[:burst] {
				must(m.Commit(x))
				open[i] = m.Begin()
				if view, _, _, _, _ := m.Snapshot(open[i]).Parts(); i == 0 {
					first = weak.Make((*byte)(reflect.ValueOf(view).UnsafePointer()))
				}
			}
			for _, x := range arrange(open[:burst], descending) {
				must(m.Commit(x))
			}
			s := core.Open(m)
			for range calm {
				step(m, s)
			}
			runtime.GC()
			if first.Value() != nil {
				t.Errorf("%s keeps a finished transaction's snapshot through %d %s", name, calm, workload)
			}
			s.Close()
		}
	}
}

// The runtime lists every sync.Pool that was used, so a pool inside a manager would keep it for another cycle.
func TestOneCycleFreesADroppedManager(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(-1))
	for _, v := range All {
		dropped := make([]weak.Pointer[byte], 20)
		for i := range dropped {
			m := v.New()
			s := core.Open(m)
			_, err := s.Retain()
			must(err)
			s.Close()
			if serializer, ok := m.(core.Serializer); ok {
				x := m.Begin()
				_, err := serializer.BeginSerializable(x)
				must(err)
				must(serializer.CommitSerializable(x, core.Writes{}))
			}
			dropped[i] = weak.Make((*byte)(reflect.ValueOf(m).UnsafePointer()))
		}
		runtime.GC()
		if slices.ContainsFunc(dropped, func(m weak.Pointer[byte]) bool { return m.Value() != nil }) {
			t.Errorf("%s: a dropped manager is alive after a cycle of the GC", v.Name)
		}
	}
}

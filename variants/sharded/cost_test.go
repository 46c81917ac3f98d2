//go:build !sim && !invariants && !race

// These tests hold for the shipped sizes.

package sharded

import (
	"runtime"
	"runtime/debug"
	"testing"
	"unsafe"
	"weak"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// TestShardsAreApart: a shard's fields share one cache line, and no two shards share a pair of lines.
func TestShardsAreApart(t *testing.T) {
	for n := 1; n <= 1024; n *= 2 {
		shards, previous := NewShards(n).shards, uintptr(0)
		for k := range shards {
			first := uintptr(unsafe.Pointer(&shards[k]))
			last := uintptr(unsafe.Pointer(&shards[k].fates)) + unsafe.Sizeof(shards[k].fates) - 1
			if first/64 != last/64 || first/line == previous/line {
				t.Fatalf("shard %d of %d is at %#x to %#x, and the one before ends at %#x", k, n, first, last, previous)
			}
			previous = last
		}
	}
}

func guardedTransaction(s core.Session) {
	_, err := s.Begin()
	must(err)
	_, err = s.Retain()
	must(err)
	must(s.Commit())
	must(s.Release())
}

// withLongTransactions returns a manager with n open transactions that have left the windows.
func withLongTransactions(shards, n int) (m *Manager, long []core.Xid) {
	m = NewShards(shards)
	for range n {
		long = append(long, m.Begin())
	}
	for range 128 * shards {
		m.AllocateCommitted()
	}
	m.Snapshot(core.None)
	return m, long
}

// TestOnlyChangedListsAreCopied: short transactions copy no list, and the end of a long one costs a copy of its shard.
func TestOnlyChangedListsAreCopied(t *testing.T) {
	m, long := withLongTransactions(8, 4096)
	s, before := m.Open(), m.tally.Sum(copiedXids)
	for range 1000 {
		older := m.Begin() // it commits out of order, but within the window
		for range 100 {
			guardedTransaction(s)
		}
		must(m.Commit(older))
	}
	if n := m.tally.Sum(copiedXids) - before; n != 0 {
		t.Errorf("short transactions have copied %d xids, want none", n)
	}
	must(m.Commit(long[100]))
	guardedTransaction(s)
	m.Snapshot(core.None)
	if n, locked := m.tally.Sum(copiedXids)-before, m.tally.Sum(fallbacks); n != 4096/8-1 || locked != 0 {
		t.Errorf("one commit has caused a copy of %d xids and %d fallbacks, want %d and none", n, locked, 4096/8-1)
	}
}

// TestSessionAllocations: a session allocates its views in slabs, and none while nothing finishes.
func TestSessionAllocations(t *testing.T) {
	for _, c := range []struct{ shards, long, most int }{{2, 10, 20}, {16, 10, 20}, {64, 10, 20}, {2, 5000, 160}} {
		m, _ := withLongTransactions(c.shards, c.long)
		s := m.Open()
		allocations := func(op func()) float64 {
			return testing.AllocsPerRun(10, func() {
				for range 160 {
					op()
				}
			})
		}
		if n := allocations(func() { guardedTransaction(s) }); n > float64(c.most) {
			t.Errorf("%+v: 160 transactions allocate %v times", c, n)
		}
		read := func() {
			_, err := s.Retain()
			must(err)
			must(s.Release())
		}
		if n := allocations(read); n != 0 {
			t.Errorf("%+v: 160 guards without a commit allocate %v times, want none", c, n)
		}
	}
}

// TestShortSessionIsSmall: a session with one transaction allocates no whole slab.
func TestShortSessionIsSmall(t *testing.T) {
	m, _ := withLongTransactions(16, 10)
	s := &session{m: m}
	guardedTransaction(s)
	c := s.tenancy.held().cache.Read()
	if views, windows := len(c.views), len(c.windows); views > 0 || windows > 16 {
		t.Errorf("the session has room for %d more views and %d windows, want none and at most 16", views, windows)
	}
}

// TestManySessionsShareSlabs: sessions that take turns allocate their views in slabs, although few hold a lease.
func TestManySessionsShareSlabs(t *testing.T) {
	m, _ := withLongTransactions(2, 10)
	sessions := make([]core.Session, 160)
	for i := range sessions {
		sessions[i] = m.Open()
	}
	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // the Go GC empties the pool
	if n := testing.AllocsPerRun(10, func() {
		for _, s := range sessions {
			guardedTransaction(s)
		}
	}); n > 22 { // two caches each need a slab of views and one of windows for about 16 views
		t.Errorf("160 transactions allocate %v times, want at most 22", n)
	}
}

// TestBusySessionHoldsLease: a session that stays busy stops borrowing, even if an idle one has every slot.
func TestBusySessionHoldsLease(t *testing.T) {
	m := NewShards(2)
	for k := range m.guards {
		m.guards[k].slot.lease.Store(&lease{holder: new(ticket)})
	}
	s := &session{m: m}
	for range 2 { // another session replaces the first lease
		for i := range ledger.Borrows {
			if s.tenancy.held() != nil {
				t.Fatalf("the session has replaced a lease after only %d snapshots", i)
			}
			guardedTransaction(s)
		}
		if s.tenancy.held() == nil {
			t.Fatalf("the session still borrows after %d snapshots", ledger.Borrows)
		}
		s.tenancy.slot.lease.Store(&lease{holder: new(ticket)})
	}
}

// Two busy sessions with one home would otherwise replace each other's lease for ever.
func TestTakeoverFollowsTheProcessor(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	m := NewShards(2)
	here, home := &m.guards[0], &m.guards[1]
	home.slot.lease.Store(&lease{holder: new(ticket)})
	s := &session{m: m, home: home}
	for range ledger.Borrows {
		s.snapshot(new(core.Snapshot))
	}
	if s.tenancy.slot != &here.slot {
		t.Error("the session has not taken the slot of its present processor")
	}
}

// TestIdleSessionsAreSmall measures what becomes free with the sessions, so the manager's own memory does not count.
// Each session is busy at another time, so that they would share no view and no list.
func TestIdleSessionsAreSmall(t *testing.T) {
	heap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.GC() // a pool keeps its content for one cycle
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	for _, c := range []struct {
		shards, long, rounds int
		aborts, visited      bool
	}{
		{2, 900, 20, false, false}, {2, 900, 20, false, true}, {2, 900, ledger.Borrows + 20, false, false},
		{2, 0, 20, true, false}, {64, 900, 20, true, true}, {64, 100, 20, false, false}, {128, 2000, 2, true, true},
	} {
		m, long := withLongTransactions(c.shards, c.long)
		sessions := make([]core.Session, 200)
		for i := range sessions {
			s := m.Open()
			if c.aborts {
				must(m.Rollback(m.Begin()))
			}
			for range c.rounds {
				guardedTransaction(s)
			}
			_, err := s.Retain()
			if must(err); c.visited {
				m.OldestRequired()
			}
			must(s.Release())
			if sessions[i] = s; c.long > 0 {
				must(m.Commit(long[i%c.long]))
				long[i%c.long] = m.Begin()
			}
		}
		with := heap()
		clear(sessions)
		m.OldestRequired() // the manager forgets them
		if each := (with - heap()) / len(sessions); each > 1024 {
			t.Errorf("%+v: each idle session keeps %d bytes, want at most 1024", c, each)
		}
		runtime.KeepAlive(m)
	}
}

// TestHorizonAllocatesNoGuards: a horizon finds many new guards of sessions, and registers them in their own memory.
func TestHorizonAllocatesNoGuards(t *testing.T) {
	m := NewShards(2)
	sessions := make([]core.Session, 10*ledger.MaxSpares)
	for i := range sessions {
		sessions[i] = m.Open()
	}
	if n := testing.AllocsPerRun(10, func() {
		for _, s := range sessions {
			_, err := s.Retain()
			must(err)
			m.AllocateCommitted()
		}
		m.OldestRequired()
		for _, s := range sessions {
			must(s.Release())
		}
	}); n != 0 {
		t.Errorf("%d guards and a horizon allocate %v times, want none", len(sessions), n)
	}
}

// TestBurstIsFreed: nothing that has ended keeps the lists of a burst alive, even if no snapshot follows.
func TestBurstIsFreed(t *testing.T) {
	m, long := withLongTransactions(2, 5000)
	idle, visited := m.Open(), m.Open()
	guardedTransaction(idle)
	_, err := visited.Retain()
	must(err)
	m.OldestRequired()
	must(visited.Release())
	for range 2 { // the second view is shared
		m.Retain(core.None).Release()
	}
	lists := weak.Make(m.backlog.Load())
	for _, x := range long {
		must(m.Commit(x))
	}
	if runtime.GC(); lists.Value() != nil {
		t.Error("the copy of 5000 finished transactions is still in memory")
	}
	runtime.KeepAlive([]core.Session{idle, visited})
}

// TestIdleSessionKeepsFewLists: the backlogs that one slab keeps alive are small together, not only one by one.
func TestIdleSessionKeepsFewLists(t *testing.T) {
	m, long := withLongTransactions(2, 400)
	s := m.Open()
	var backlogs []weak.Pointer[backlog]
	for _, x := range long[:47] {
		must(m.Commit(x))
		guardedTransaction(s)
		backlogs = append(backlogs, weak.Make(m.backlog.Load()))
	}
	runtime.GC()
	kept := 0
	for _, b := range backlogs {
		if b := b.Value(); b != nil {
			kept += b.count
		}
	}
	if kept > ledger.SmallBuffer {
		t.Errorf("a session keeps copies of %d xids, want at most %d", kept, ledger.SmallBuffer)
	}
	runtime.KeepAlive(s)
}

// TestLoneSnapshotDoesNotAllocate holds for every number of shards that xbench accepts.
func TestLoneSnapshotDoesNotAllocate(t *testing.T) {
	for shards := 1; shards <= 1024; shards *= 2 {
		m := NewShards(shards)
		if n := testing.AllocsPerRun(10, func() { x := m.Begin(); m.Snapshot(x); must(m.Commit(x)) }); n != 0 {
			t.Errorf("%d shards: a lone transaction allocates %v times", shards, n)
		}
	}
}

// TestPruneEndsCostOfAborts: after a prune, at once or deferred, a lone transaction needs no view again.
func TestPruneEndsCostOfAborts(t *testing.T) {
	for _, deferred := range []bool{false, true} {
		m := NewShards(2)
		must(m.Rollback(m.Begin()))
		var g core.Guard
		if deferred {
			g = m.Retain(core.None)
		}
		m.PruneAborted(m.PeekNext())
		g.Release()
		if n := testing.AllocsPerRun(10, func() { x := m.Begin(); m.Snapshot(x); must(m.Commit(x)) }); n != 0 {
			t.Errorf("deferred %v: a lone transaction allocates %v times after the prune", deferred, n)
		}
	}
}

// TestSessionsAreFreed: a closed session leaves the manager at once, and an idle one at the next horizon.
func TestSessionsAreFreed(t *testing.T) {
	m := NewShards(2)
	var sessions []weak.Pointer[session]
	live := func() (n int) {
		runtime.GC()
		for _, s := range sessions {
			if s.Value() != nil {
				n++
			}
		}
		return n
	}
	var open []core.Session
	for range 100 {
		s := m.Open()
		guardedTransaction(s)
		open, sessions = append(open, s), append(sessions, weak.Make(s.(*session)))
	}
	for i := range 60 {
		open[i*7%100].Close()
	}
	clear(open)
	if n := live(); n != 40 {
		t.Errorf("%d sessions are in memory, want the 40 open ones", n)
	}
	if m.OldestRequired(); live() != 0 {
		t.Error("a horizon has left idle sessions in the lists")
	}
	runtime.KeepAlive(m)
}

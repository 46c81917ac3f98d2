package ledger

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
)

// TestSortedMap compares with a map over bursts in each order. It counts an update's work as
// the entries whose address it changes.
func TestSortedMap(t *testing.T) {
	const n = 16 * maxMove
	rng := rand.New(rand.NewPCG(4, 4))
	up := slices.Sorted(slices.Values(rng.Perm(n)))
	down := slices.Clone(up)
	slices.Reverse(down)
	orders := [][]int{up, down, rng.Perm(n)}
	for i := range 9 {
		var m sortedMap[uint64]
		want := map[core.Xid]uint64{}
		moved := 0 // estimated from one entry of n in each step
		for step, key := range slices.Concat(orders[i/3], orders[i%3]) {
			x, witness := core.Xid(3*key), core.Xid(3*rng.IntN(n))
			before := m.get(witness)
			if step < n {
				want[x] = rng.Uint64()
				m.insert(x, want[x])
			} else if delete(want, x); !m.remove(x) || m.remove(x) || m.remove(x+1) {
				t.Fatalf("orders %d: %d did not leave exactly once", i, x)
			}
			after := m.get(witness)
			if v, ok := want[witness]; ok != (after != nil) || ok && *after != v || m.len() != len(want) {
				t.Fatalf("orders %d, step %d: wrong length, or value of %d", i, step, witness)
			}
			if before != after {
				moved += n
			}
			if len(m.lower) > 1+m.len()/(maxMove/4) {
				t.Fatalf("orders %d: %d entries in %d chunks", i, m.len(), len(m.lower))
			}
			if step%1000 == 0 {
				var keys []core.Xid
				for x := range m.all() {
					keys = append(keys, x)
				}
				if !slices.Equal(keys, slices.Sorted(maps.Keys(want))) || m.first() != keys[0] || m.last() != keys[len(keys)-1] {
					t.Fatalf("orders %d, step %d: wrong keys", i, step)
				}
			}
		}
		// In the smallest chunks, growing and splitting move more entries than shifting does.
		if each := moved / (2 * n); each > max(maxMove*3/4, 6) {
			t.Errorf("orders %d: an update moves %d entries", i, each)
		}
		if cap(m.top.keys) > SmallBuffer || m.popped+cap(m.lower) >= 8 {
			t.Errorf("orders %d: an empty map has room for %d entries and %d chunks", i, cap(m.top.keys), cap(m.lower))
		}
	}
}

// TestOldAbortMovesFewWords rolls back one old transaction after n younger ones, and counts the
// words whose address changes. The bound holds for that one call, not only on average.
func TestOldAbortMovesFewWords(t *testing.T) {
	for n := core.Xid(1000); n <= 1_000_000; n *= 10 {
		for _, old := range []core.Xid{1, n / 2} {
			a := NewAborts(Class{}, new(Index))
			for x := core.Xid(1); x <= n; x++ {
				if x/64 != old/64 { // so that old needs a new word
					a.Add(x, 0)
				}
			}
			sets := []*sortedMap[uint64]{&a.aborted.words, &a.prunable.words}
			addresses := map[*uint64]core.Xid{}
			for _, m := range sets {
				for key := range m.all() {
					addresses[m.get(key)] = key
				}
			}
			a.Add(old, 0)
			for _, m := range sets {
				moved := 0
				for key := range m.all() {
					if was, ok := addresses[m.get(key)]; !ok || was != key {
						moved++
					}
				}
				if moved > maxMove+2 { // a full chunk, and the new word
					t.Errorf("after %d aborts, that of xid %d moves %d words", n, old, moved)
				}
			}
		}
	}
}

// TestSortedMapAsQueue counts the chunks that removals at the front move in the list of chunks.
func TestSortedMapAsQueue(t *testing.T) {
	const n = 200 * maxMove
	var m sortedMap[uint64]
	for x := range core.Xid(n) {
		m.insert(x, 0)
	}
	chunks, moved := len(m.lower), 0
	slots := chunks // in the array that holds the list, at least
	for x := core.Xid(0); len(m.lower) > 1; x++ {
		last := &m.lower[len(m.lower)-1]
		m.remove(x)
		if last != &m.lower[len(m.lower)-1] {
			moved, slots = moved+len(m.lower), len(m.lower)
		}
		if len(m.lower) < slots/8 {
			t.Fatalf("%d chunks keep an array of %d alive", len(m.lower), slots)
		}
	}
	if moved > chunks {
		t.Errorf("removing %d chunks moved %d", chunks, moved)
	}
}

// TestRemovalFromPushedSet: a removal in the middle splits the chunk that Push has filled.
func TestRemovalFromPushedSet(t *testing.T) {
	const n = 16 * maxMove
	var s Ascending
	var want []core.Xid
	for x := range core.Xid(n) {
		s.Push(x)
		want = append(want, x)
	}
	if !s.Remove(n/2) || !slices.Equal(s.AppendTo(nil), slices.Delete(want, n/2, n/2+1)) {
		t.Fatal("the set has the wrong elements")
	}
	for k := range len(s.set.lower) + 1 {
		if size := s.set.chunk(k).len(); size > maxMove {
			t.Errorf("chunk %d has %d entries", k, size)
		}
	}
}

// An abortsModel is an Aborts beside the plain history of each Xid.
type abortsModel struct {
	Aborts
	index          Index
	pins           Pins
	waiting        Prunes
	ended, forgot  map[core.Xid]uint64
	dropped, prune uint64 // instants
}

// release runs the prunes up to the instant since, and returns how many Xids each side forgot.
func (m *abortsModel) release(since, now uint64) (got, want int) {
	for _, p := range m.waiting {
		for x, ended := range m.ended {
			if p.At <= since && ended < p.At && x < p.Below && m.pins.Count(x) == 0 && m.forgot[x] == 0 {
				m.forgot[x] = now
				want++
			}
		}
	}
	got = m.Forget(m.waiting.Take(since), now, &m.pins, since < now)
	m.Drop(since)
	m.dropped = since
	return got, want
}

// ask checks what a snapshot of the instant at learns about x.
func (m *abortsModel) ask(t *testing.T, x core.Xid, at uint64) {
	ended, forgot := m.ended[x], m.forgot[x]
	if got := m.Aborted(x); got != (ended != 0 && forgot == 0) {
		t.Fatalf("Aborted(%d) = %v", x, got)
	}
	want := ended == 0 || forgot != 0 && forgot <= at
	guarded := at >= m.dropped
	if got, err := m.Committed(x, at); err == nil && got != want || err != nil && guarded {
		t.Fatalf("Committed(%d, %d) = %v, %v, want %v", x, at, got, err, want)
	}
	got, known := m.index.Committed(x, at)
	if known && got != want || m.index.RulesOut(x, at) && !want {
		t.Fatalf("the index is wrong about %d at %d", x, at)
	}
	if !known && guarded && (ended == 0 || x > m.maxForgotten) {
		t.Fatalf("%d at %d needs the lock", x, at)
	}
}

func TestAbortsModel(t *testing.T) {
	for seed := range testsize.Pick[uint64](12, 600) {
		rng := rand.New(rand.NewPCG(seed, 5))
		class := []Class{{}, {1, 1}, {3, 5}}[seed%3]
		spread := []uint64{1, 3, 50, 1 << 40}[seed%4]
		m := &abortsModel{ended: map[core.Xid]uint64{}, forgot: map[core.Xid]uint64{}}
		m.Aborts = NewAborts(class, &m.index)
		for now := uint64(1); now < 2000; now++ {
			x := core.Xid(1+spread*(now/4+rng.Uint64N(100)))<<class.Shift | class.Rest
			switch op := rng.IntN(32); {
			case op < 12 && m.ended[x] == 0:
				m.ended[x] = now
				m.Add(x, m.prune)
			case op == 12:
				m.prune = now
				m.waiting = append(m.waiting, Prune{x + core.Xid(rng.IntN(3)) - 1, now})
			case op == 13:
				if got, want := m.release(min(now, m.dropped+rng.Uint64N(80)), now); got != want {
					t.Fatalf("seed %d: forgot %d, want %d", seed, got, want)
				}
				set := m.AppendTo(nil)
				if lo, hi := m.Bounds(); len(set) != len(m.ended)-len(m.forgot) || !slices.IsSorted(set) || len(set) > 0 && (lo != set[0] || hi != set[len(set)-1]) {
					t.Fatalf("seed %d: the set is %v, from %d to %d", seed, set, lo, hi)
				}
			case op > 27:
				if err := m.pins.Add(x); err != nil {
					t.Fatal(err)
				}
			default:
				m.pins.Remove(x)
				m.Unpin(x)
			}
			m.ask(t, x, now)
			m.ask(t, x, rng.Uint64N(now))
		}
	}
}

// TestScatteredAborts: the journal grows only while a prune waits, which spares those aborts.
func TestScatteredAborts(t *testing.T) {
	a := NewAborts(Class{}, new(Index))
	for i, x := range rand.New(rand.NewPCG(6, 6)).Perm(2000) {
		if i == 1000 && len(a.recent.entries) > maxRecent {
			t.Errorf("%d entries in the journal", len(a.recent.entries))
		}
		a.Add(core.Xid(1+x), uint64(i/1000))
	}
	for at := uint64(1); at <= 2; at++ {
		if n := a.Forget([]Prune{{core.MaxXid, at}}, 2+at, new(Pins), false); n != 1000 {
			t.Errorf("prune %d forgot %d, want 1000", at, n)
		}
	}
}

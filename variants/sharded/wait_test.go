package sharded

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/ledger"
)

// A trim and a waiter share one word (I13).
func TestTrimEndsOnlyItsOwnCare(t *testing.T) {
	m := NewShards(1)
	careful := func(x core.Xid) bool { return x <= m.shard(x).fates.Read().carefulUpTo }
	awaited := m.Begin()
	if !(*watcher)(m).Watch(awaited) {
		t.Fatal("the transaction is not active")
	}
	m.scheduleTrim(0)
	if !careful(m.PeekNext()) {
		t.Error("a new transaction would not look for the trim")
	}
	for m.trimFrom.Load() != never {
		m.AllocateCommitted()
	}
	m.AllocateCommitted()
	if !careful(awaited) || careful(m.PeekNext()) {
		t.Errorf("after the trim, the awaited xid needs care: %t, and a new one: %t", careful(awaited), careful(m.PeekNext()))
	}
}

// Each shard returns to the fast path at its first commit after the trim. The newest Xids have waiters at that time.
func TestTrimKeepsTheCareOfTheNewestXids(t *testing.T) {
	for _, shards := range []int{1, 2, 4} {
		m := NewShards(shards)
		var older, awaited []core.Xid
		for range ledger.TrimEvery + shards {
			older = append(older, m.Begin())
		}
		for range shards {
			x := m.Begin()
			awaited = append(awaited, x)
			(*watcher)(m).Watch(x)
		}
		m.scheduleTrim(0)
		for _, x := range older {
			if err := m.Commit(x); err != nil {
				t.Fatal(err)
			}
		}
		for _, x := range awaited {
			if upTo := m.shard(x).fates.Read().carefulUpTo; upTo < x || upTo >= m.PeekNext() {
				t.Errorf("%d shards: care ends at %d after the trim, want an allocated xid from the awaited %d on", shards, upTo, x)
			}
		}
	}
}

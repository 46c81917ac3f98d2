package sharded

import (
	"testing"

	"xidlab/core"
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

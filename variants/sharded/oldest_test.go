//go:build !sim

package sharded

import (
	"reflect"
	"testing"

	"xidlab/variants/internal/backoff"
)

func TestOnlyAYoungActiveXidIsACollision(t *testing.T) {
	for active, want := range []bool{false, true, true, false, false} {
		m := NewShards(2)
		for range active {
			m.Begin()
		}
		m.OldestActive()
		if got := !reflect.DeepEqual(&m.turns, new(backoff.Turns)); got != want {
			t.Errorf("with %d active xids, a collision is counted: %v", active, got)
		}
	}
}

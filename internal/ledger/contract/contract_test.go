package contract

import (
	"runtime"
	"slices"
	"testing"

	"xidlab/core"
)

// TestConnectionForEachCPU: every CPU can hold a connection at once, and Opened finds them all.
func TestConnectionForEachCPU(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	for _, c := range []struct{ cpus, option, want int }{{1, 0, 64}, {96, 0, 128}, {96, 2, 2}, {1, 5000, MaxConnections}} {
		runtime.GOMAXPROCS(c.cpus)
		var cs Connections[int]
		if cs.Init(c.option); len(cs.all) != c.want {
			t.Fatalf("%+v: there are %d connections", c, len(cs.all))
		}
		for range c.want {
			cs.Acquire()
		}
		if opened := slices.Collect(cs.Opened); len(opened) != c.want || opened[c.want-1] != &cs.all[c.want-1] {
			t.Errorf("%+v: %d connections are opened, or the last is missing", c, len(opened))
		}
	}
}

// TestCovering: a horizon reads only the part of a guard's list that can lower it.
func TestCovering(t *testing.T) {
	xids := []core.Xid{2, 4, 6, 8}
	if got := newList(nil, xids, Sorted).covering(4, 8); !slices.Equal(got, xids[1:3]) {
		t.Errorf("%v covers [4, 8), want %v", got, xids[1:3])
	}
	if l := newList(nil, xids, Unsorted); l.covering(9, 20) != nil || l.covering(0, 2) != nil || l.covering(8, 9) == nil {
		t.Error("an unsorted list must be read exactly if its bounds overlap the range")
	}
}

package guards

import (
	"testing"

	"xidlab/core"
)

// A finished owner keeps its slot for a while. Neither that slot nor a newer active owner protects its snapshot.
func TestAnyUpToNeedsAnOwnerThatIsActiveAndOld(t *testing.T) {
	const finished, active core.Xid = 1, 2
	o := newTable().OpenOwners(func(core.Xid, uint64) bool { return false })
	o.Search(o.Place()).Own(Claimed, 10, finished)
	o.Search(o.Place()).Own(Claimed, 20, active)
	for csn, want := range map[uint64]bool{10: false, 19: false, 20: true, 21: true} {
		if got := o.AnyUpTo(csn, func(x core.Xid) bool { return x == active }); got != want {
			t.Errorf("AnyUpTo(%d) = %t beside an active owner at 20, want %t", csn, got, want)
		}
	}
}

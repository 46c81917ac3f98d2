package progen

import (
	"strings"
	"testing"
)

func TestInSessions(t *testing.T) {
	for _, c := range []struct {
		text, want string // want lacks the end
		whole      bool
	}{
		{"w=c.Retain c.Release(w); g=c.Retain || AllocateCommitted OldestRequired; OldestRequired",
			"g1=c.Retain() c.Release(g1); g2=c.Retain() || x3=a.Begin() a.Commit(x3) OldestRequired", true},
		{"x=Begin y=Begin; Commit(x) s=Snapshot(y) Includes(s, x) || Rollback(y) Status(x) GuardCSNs",
			"x1=a.Begin() x2=b.Begin(); a.Commit(x1) g3=b.Retain(x2) Includes(g3,x1) || " +
				"g4=c.Retain() Includes(g4,x1) c.Release(g4) GuardCSNs", false},
		{"x=Begin s=Snapshot; Includes(s, x) || Commit(x) Pin(x)",
			"x1=a.Begin() g2=b.Retain(); Includes(g2,x1) || a.Commit(x1)", false},
		{"Begin Commit(1) || PruneAborted", "; x1=a.Begin() || OldestRequired", false},
		{"x=Begin; Commit(x) || Rollback(x)", "", false},
		{"x=Begin; Commit(x) || Pin(x)", "", false},
		{"x=c.Begin; c.Commit(x) || g=d.Retain Includes(g, x) OldestRequired", "", false},
	} {
		got, whole := InSessions(c.text)
		if got = got[:max(strings.LastIndex(got, ";"), 0)]; got != c.want || whole != c.whole {
			t.Errorf("%s:\n got %s, %v\nwant %s, %v", c.text, got, whole, c.want, c.whole)
		}
	}
}

package progen

import "strings"

// In these start states x is open, y is the newest xid, and z has finished. The last two have enough xids between x and
// y to slide a small window or to fill a small table.
var refusalStates = []string{
	"x=Begin y=Begin",
	"z=Begin x=Begin y=Begin s=Snapshot g=Retain Rollback(z) Release(g)",
	"x=Begin Begin Begin Begin Begin Begin y=Begin",
	"x=Begin s=Snapshot z=AllocateCommitted " + strings.Repeat("AllocateCommitted ", 4) + "y=Begin",
}

const (
	// refused are calls that fail in each of the refusalStates. A group fails at its last member.
	refused = `CommitGroup(y,y) CommitGroup(x,y,x) CommitGroup(y,x,99) CommitGroup(x,y,z) Commit(z) Commit(99)
		Rollback(z) Rollback(99) ObserveCommitted(y) BeginSerializable(z)`

	// afterRefusal takes three snapshots, because a manager may share one only if nothing has changed for a while.
	afterRefusal  = "Snapshot Snapshot Snapshot"
	besideRefusal = "Commit(x) Commit(z) Rollback(y) Snapshot OldestActive"
)

// leftovers has each refused call alone and beside another call, and then the programs of closes.
func leftovers(has func(string) bool, seed uint64) (texts []string) {
	for _, setup := range refusalStates {
		s := state{strings.Join(state{setup, has}.possible(setup), " "), has}
		for _, call := range s.possible(refused) {
			texts = append(texts, s.setup+"; "+call+"; "+afterRefusal)
			for _, other := range s.possible(besideRefusal) {
				texts = append(texts, s.setup+"; "+call+" || "+other+"; "+afterRefusal)
			}
		}
	}
	if has("Retain") {
		texts = append(closes(seed), texts...) // they are fewer, so a short search reaches both kinds
	}
	return texts
}

// closes lets session c close beside a horizon. Session d has taken a guard before or after c, or takes one after the
// horizon, where it may get the place of c. The end of each program checks that the guard of d is not lost.
func closes(uint64) (texts []string) {
	for _, setup := range []string{"cR", "cR eH", "cR dR", "dR cR", "dRE cR", "cR dRE"} {
		for _, other := range []string{"dH", "dHR", "dRH", "dHER", "dHX"} {
			if text, ok := sessionProgram(setup, "cX", other); ok {
				texts = append(texts, text)
			}
		}
	}
	return texts
}

package evidence

import (
	"strings"
	"testing"
)

// TestPrint: each state has its form and its line, and one that no search has, none.
func TestPrint(t *testing.T) {
	e := &Explore{WallSeconds: 4, Searches: []Search{
		{Program: "snapshot", Text: "a", Subject: "rwmutex", State: Complete, Executions: 12, Redundant: 3, Seconds: 2},
		{Program: "snapshot", Text: "a", Subject: "epoch", State: Bounded, Bound: 2, Executions: 5, Seconds: 1},
		{Program: "groups", Text: "b", Subject: "rwmutex", State: Lacks},
		{Program: "groups", Text: "b", Subject: "epoch", State: Cut, Executions: 40, Seconds: 3},
		{Text: "c", Subject: "rwmutex", State: NotSearched},
	}}
	const want = `EXECUTIONS checked, one per order of memory accesses

   program       rwmutex  epoch
  snapshot            12    5/2
    groups             -    >40
  (custom)  not searched       

   1 searches  complete: every interleaving was checked
   1 searches  n/b, complete within the bound: every schedule with at most b preemptions
   1 searches  >n: incomplete, limited by the strategy or the budget
   1 searches  not searched: skipped for lack of time, or no verdict
60 executions in 4s, 10 per second in each process.

`
	var b strings.Builder
	if err := e.Print(&b); err != nil || b.String() != want {
		t.Errorf("%v:\n%s", err, b.String())
	}
	b.Reset()
	if err := (&Explore{}).Print(&b); err != nil || b.Len() > 0 {
		t.Errorf("no search: %v, %q", err, b.String())
	}
	ms := &Mutants{Mutants: []Mutant{{Name: "OffByOne", Layers: []Layer{
		{Name: LayerExplore, How: "bound, 7"}, {Name: LayerProgress}, {Name: LayerKit, How: "promises, 6"}, {Name: LayerStress, How: "lives"},
	}}}}
	b.Reset()
	const row = `
mutant    explore   progress  suite        stress
OffByOne  bound, 7            promises, 6  lives
`
	if err := ms.Print(&b); err != nil || !strings.HasSuffix(b.String(), row) {
		t.Errorf("%v:\n%s", err, b.String())
	}
}

func TestFlushDoesNotSplitARow(t *testing.T) {
	flush := Move{Call: -1, Kind: MoveAccess}
	x := Interleaving{
		Calls: []Call{{Text: "Begin", Answer: "1", Called: true, Returned: true}},
		Moves: []Move{{Kind: MoveCall}, flush, {Kind: MoveReturn}, flush},
	}
	if rows := x.Rows(); len(rows) != 1 || rows[0] != (Row{Text: "Begin", Note: "→ 1"}) {
		t.Errorf("rows %+v", rows)
	}
}

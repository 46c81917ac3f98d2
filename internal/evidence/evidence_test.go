package evidence

//ci:skip-package race

import (
	"testing"

	"xidlab/internal/test/testtext"
)

// lost is a snapshot that reads at two instants.
var lost = Interleaving{
	Subject: "TornSnapshot", Program: "snapshot", Text: "x=Begin; Commit(x) || s=Snapshot Includes(s, x)",
	Kind: "not linearizable", Failure: "no sequence of instants explains these answers", Mistake: "a snapshot reads at two instants",
	Why:    []string{"A: Commit(x) -> ok returned before B: Includes(s, x) was called.", "After all that: B: Includes(s, x) -> false, want true."},
	Before: []Call{{Text: "x=Begin", Answer: "1", Called: true, Returned: true}},
	Calls: []Call{
		{Thread: 0, Text: "Commit(x)", Answer: "ok", Called: true, Returned: true},
		{Thread: 1, Text: "s=Snapshot", Answer: "{} below 2", Called: true, Returned: true},
		{Thread: 1, Text: "Includes(s, x)", Answer: "false", Called: true, Returned: true, Failing: true},
	},
	After: []Call{{Text: "Status(x)", Answer: "committed", Called: true, Returned: true}},
	Moves: []Move{
		{Thread: 1, Call: 1, Kind: MoveCall}, {Thread: 1, Call: 1, Kind: MoveAccess, What: "Load() = 2", On: "m.next"},
		{Thread: 0, Call: 0, Kind: MoveCall}, {Thread: 0, Call: 0, Kind: MoveAccess, What: "Store(1)", On: "m.state"}, {Thread: 0, Call: 0, Kind: MoveReturn},
		{Thread: 1, Call: 1, Kind: MoveAccess, What: "Load() = 1", On: "m.state"}, {Thread: 1, Call: 1, Kind: MoveReturn},
		{Thread: 1, Call: 2, Kind: MoveCall}, {Thread: 1, Call: 2, Kind: MoveReturn},
	},
	Schedule: "BAB", Found: "source-DPOR, in execution 3", Executions: 3,
}

func TestMarkdown(t *testing.T) {
	const want = "Before: `x=Begin` → 1.\n\n" +
		"| | A | B |\n" +
		"|--:|---|---|\n" +
		"| 1 | | `s=Snapshot` begins |\n" +
		"| 2 | `Commit(x)` → ok | |\n" +
		"| 3 | | … `s=Snapshot` → {} below 2 |\n" +
		"| 4 | | **`Includes(s, x)` → false** |\n" +
		"\nAfterwards: `Status(x)` → committed.\n" +
		"\n- A: Commit(x) -> ok returned before B: Includes(s, x) was called.\n" +
		"- After all that: B: Includes(s, x) -> false, want true.\n"
	if got := lost.Markdown(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestText(t *testing.T) {
	const want = `before  x=Begin → 1
        A               B
     1                  s=Snapshot begins
     2  Commit(x) → ok
     3                  … s=Snapshot → {} below 2
     4                  Includes(s, x) → false
after   Status(x) → committed
A: Commit(x) -> ok returned before B: Includes(s, x) was called.
After all that: B: Includes(s, x) -> false, want true.
`
	if got := lost.String(); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// TestHanging shows what does not return, and what is never called.
func TestHanging(t *testing.T) {
	x := lost
	x.Calls = []Call{{Thread: 0, Text: "Commit(x)", Answer: "waits for the lock", Called: true}, {Thread: 0, Text: "Begin"}}
	x.Moves = []Move{{Thread: 0, Call: 0, Kind: MoveCall}, {Thread: 0, Call: 0, Kind: MoveAccess}}
	text := x.String()
	testtext.Contains(t, text, "Commit(x) begins", "… Commit(x) does not return: waits for the lock", "Begin is not called")
}

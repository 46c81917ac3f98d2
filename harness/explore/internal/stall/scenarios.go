package stall

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/catalog"
)

// A need is what a stalled call may hold. A call needs nothing unless [needs] lists it.
type need uint8

const (
	newTransaction need = 1 << iota
	arguments           // the transactions that it was given stay open
	effect              // the pin, guard or registration that the completed call leaves
	newGuard            // a guard taken at the start of the call
	oldGuard            // the guard that it releases

	owner = arguments | effect // the open transaction, with the snapshot that it protects
)

var needs = map[string]need{
	"Begin":             newTransaction,
	"AllocateCommitted": newTransaction,
	"Commit":            arguments,
	"Rollback":          arguments,
	"CommitGroup":       arguments,
	"Pin":               effect,
	"Snapshot":          owner,
	"Retain":            newGuard,
	"RetainSnapshot":    newGuard | effect,
	"Release":           oldGuard,

	"Session.Begin":    newTransaction,
	"Session.Commit":   arguments,
	"Session.Rollback": arguments,
	"Session.Retain":   newGuard,
	"Session.Release":  oldGuard,
	"Session.Close":    arguments | oldGuard,

	"BeginSerializable":    arguments | newGuard | effect,
	"RecordRead":           arguments | newGuard,
	"RecordCollectionRead": arguments | newGuard,
	"RecordVaultRead":      arguments | newGuard,
	"WouldBeDangerous":     arguments | newGuard,
	"CommitSerializable":   arguments | newGuard,
}

// stateSize is the size of the catalog's states: more guards than a small manager's first
// slot table holds, and several segments of xids.
const stateSize = 8

const newManager = "a new manager"

// quickStates names the states of the catalog that a [Quick] check uses.
var quickStates = []string{
	newManager, "many aborts", "many guards", "many commits and aborts while a guard is held",
	"a prune waiting for a guard", "many gaps",
}

// longHistory costs far more than [historySlack] until its guard is released. It is the
// state in which a call that takes a guard must not keep what is older.
var longHistory = catalog.State{Name: "a long run of transactions while a guard is held", Needs: catalog.Always, Build: func(f *catalog.Fixture) {
	f.Guards = append(f.Guards, f.Retain(core.None))
	for range 256 {
		f.Must(f.Commit(f.Begin()))
		f.Snapshot(core.None) // the next commit gets another CSN
	}
}}

// A load is the kind of transaction that the other thread repeats.
type load struct {
	name    string
	guards  bool
	session bool // makes the calls
}

var loads = []load{
	{name: "commits"},
	{name: "commits with guards and horizons", guards: true},
	{name: "a session's commits with guards and horizons", guards: true, session: true},
}

// A scenario is a call in a state, beside a load.
type scenario struct {
	open  func() core.Manager
	op    catalog.Operation
	need  need
	state catalog.State
	call  int // see catalog.Fixture.Call
	load  load
}

func scenarios(open func() core.Manager, name string, depth Depth) (list []scenario) {
	op := catalog.Operations[slices.IndexFunc(catalog.Operations, func(op catalog.Operation) bool { return op.Name == name })]
	m, need := open(), needs[name]
	states := slices.DeleteFunc(slices.Clone(catalog.States), func(s catalog.State) bool {
		return !s.Needs(m) || depth == Quick && !slices.Contains(quickStates, s.Name)
	})
	if need&newGuard != 0 {
		states = append(states, longHistory)
	}
	calls := 2
	if depth == Full {
		calls = catalog.Calls
	} else if need&newTransaction != 0 {
		calls = 4 // one at each position of a small segment
	}
	for _, state := range states {
		for call := range calls {
			for _, load := range loads {
				if !load.session || catalog.Has[core.Opener](m) && (depth == Full || state.Name == newManager) {
					list = append(list, scenario{open, op, need, state, call, load})
				}
			}
		}
	}
	return list
}

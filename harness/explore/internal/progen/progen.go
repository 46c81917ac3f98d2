// Package progen generates programs for the model checker, in the notation of explore.Program.
// Programs that are written one by one test only the cases that their author thought of.
package progen

import (
	"slices"
	"strings"
)

// A Family is a set of programs that is searched and reported as one.
type Family struct {
	Name, Purpose, Shape string

	// Texts returns the programs for a manager that supports the operations for which has is true.
	Texts generator
	// Sampled says that the programs have too many schedules for a systematic search.
	Sampled bool
}

type generator func(has func(operation string) bool, seed uint64) []string

// OnlySessions reports whether a manager with these operations lacks the plain calls.
func OnlySessions(has func(operation string) bool) bool { return !has("Snapshot") }

func either(plain generator, sessions func(seed uint64) []string) generator {
	return func(has func(string) bool, seed uint64) []string {
		if OnlySessions(has) {
			return sessions(seed)
		}
		return plain(has, seed)
	}
}

// Families lists all of them.
var Families = []Family{
	{"generated-sequences", "a wrong answer after a long history of overlapping guards, pins and prunes", "(long random programs of one thread)", either(sequences, sessionSequences), false},
	{"generated-pairs", "a wrong answer to any two operations", "(each start state; operation || operation)",
		afterThreeReaders(either(pairs, sessionPairs)), false},
	{"generated-rounds", "a wrong answer to an operation that stalls during a write, a read and a vacuum", "(each start state; operation || writer reader vacuum)", either(rounds, sessionRounds), false},
	{"generated-queues", "a waiter that its leader forgets, or a request that a full channel loses", "(four or five threads with like calls; bursts of one kind of transaction)", either(queues, sessionQueues), true},
	{"generated-leftovers", "a refused call that changes something, or a Close that loses another session's guard",
		"(refused call || operation; snapshots) (Close || horizon and guard)", either(leftovers, closes), false},
}

// Find returns the family with a name, or nil.
func Find(name string) *Family {
	if i := slices.IndexFunc(Families, func(f Family) bool { return f.Name == name }); i >= 0 {
		return &Families[i]
	}
	return nil
}

// In the start states x and y are open, z has aborted, s is a snapshot and g a guard. Calls have no
// spaces, so that strings.Fields splits them.
var states = []string{
	"x=Begin y=Begin s=Snapshot(x) g=Retain(x) Retain(y)",
	"x=Begin g=Retain Retain Retain",
	"z=Begin x=Begin Rollback(z) s=Snapshot g=Retain Pin(z) PruneAborted",
	"z=Begin x=Begin s=Snapshot Rollback(z) AllocateCommitted AllocateCommitted AllocateCommitted y=Begin",
	"",
}

const (
	// changes are the operations that change the specification's state, or take a snapshot of it.
	changes = `Begin AllocateCommitted Commit(x) Commit(y) Rollback(x) CommitGroup(x,y) Snapshot Retain Retain(x)
		RetainSnapshot(s) Release(g) OldestRequired Pin(x) Unpin(z) PruneAborted ObserveCommitted(9) CheckpointProjection`
	questions = `Includes(s,x) Includes(g,x) Scan(s,z) InProgress(s) Status(x) Status(z) OldestActive PeekNext
		PinCount(x) OldestPinned CheckpointExcluded ReservesUniqueKey(x,y)`

	writers = "Commit(x) Rollback(x) AllocateCommitted"
	readers = "Snapshot Retain Release(g)"
	vacuums = "OldestRequired PruneAborted"
)

// A state is a setup without the operations that the manager lacks.
type state struct {
	setup string
	has   func(string) bool
}

func statesFor(has func(string) bool) (all []state) {
	for _, setup := range states {
		all = append(all, state{strings.Join(state{setup, has}.possible(setup), " "), has})
	}
	return all
}

// possible returns those of the calls that the manager supports and whose arguments s defines.
func (s state) possible(calls string) []string {
	undefined := func(r rune) bool { return 'a' <= r && r <= 'z' && !strings.Contains(s.setup, string(r)+"=") }
	return slices.DeleteFunc(strings.Fields(calls), func(call string) bool {
		operation, args, _ := strings.Cut(call[strings.Index(call, "=")+1:], "(")
		return !s.has(operation) || strings.ContainsFunc(args, undefined)
	})
}

// pairs has each change beside each operation. Of a || b and b || a it has one.
func pairs(has func(string) bool, _ uint64) (texts []string) {
	for _, s := range statesFor(has) {
		all := s.possible(changes + " " + questions)
		if strings.Contains(s.setup, "x=") { // the final questions would ask too late
			all = append(all, "t=Snapshot Includes(t,x)")
		}
		for i, a := range s.possible(changes) {
			for _, b := range all[i:] {
				texts = append(texts, s.setup+"; "+a+" || "+b)
			}
		}
	}
	return texts
}

func rounds(has func(string) bool, _ uint64) (texts []string) {
	for _, s := range statesFor(has) {
		last := s.possible(vacuums)
		if len(last) == 0 {
			last = []string{"OldestActive"}
		}
		texts = append(texts, product([]string{s.setup + ";"}, s.possible(changes), []string{"||"}, s.possible(writers), s.possible(readers), last)...)
	}
	return texts
}

// product returns every text that has one word of each list.
func product(lists ...[]string) (texts []string) {
	if len(lists) == 1 {
		return lists[0]
	}
	rests := product(lists[1:]...)
	for _, first := range lists[0] {
		for _, rest := range rests {
			texts = append(texts, first+" "+rest)
		}
	}
	return texts
}

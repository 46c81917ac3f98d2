package coretest

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/test/spectest"
)

// These checks of the suite have one goroutine. The suite is one or two levels below the test that runs it.
// The variants' tests have two levels, and the step sim runs them for their assertions.
//
//ci:skip sim,race ./^(Promises|Cases|Misuse|(Session)?Specification)$
//ci:skip race ././^(Promises|Cases|Misuse|(Session)?Specification)$
//ci:skip sim,race ./^Serializability$/(^a_committed_transaction_is_tracked|^each_|on_one_thread$)
//ci:skip race ././^Serializability$/(^a_committed_transaction_is_tracked|^each_|on_one_thread$)

func newLockedSpec() core.Manager { return spectest.New() }

// The specification is slow: it does the work of -short.
func TestSpec(t *testing.T) { RunSuite(t, newLockedSpec, true) }

// A manager without capabilities is checked for what it has.
func TestBareManager(t *testing.T) {
	RunSuite(t, func() core.Manager { return struct{ core.Manager }{newLockedSpec()} }, true)
}

// FuzzSpec fuzzes the interpreter, on the specification against itself.
func FuzzSpec(f *testing.F) { FuzzManager(f, func() core.Manager { return spec.New() }) }

//ci:skip race -- It runs one goroutine at a time.
func TestCheckFindsNothingWrongWithTheSpecification(t *testing.T) {
	for f := range Check(newLockedSpec) {
		t.Error(f)
	}
}

// forgetful is the specification with a mistake: it answers Commit and does
// nothing, once xid 3 is reached.
type forgetful struct{ *spec.Manager }

func (m forgetful) Commit(x core.Xid) error {
	if x == 3 {
		return nil
	}
	return m.Manager.Commit(x)
}

// A failing program is shrunk to the operations that matter: three begins, the
// commit, and nothing else.
func TestShrink(t *testing.T) {
	open := func() core.Manager { return forgetful{spec.New()} }
	for seed := range uint64(50) {
		prog := generate(seed)
		if runProgram(open, prog) == nil {
			continue
		}
		text := explain(open, prog)
		if n := strings.Count(text, "Begin() ="); n > 3 {
			t.Errorf("seed %d: %d begins left:\n%s", seed, n, text)
		}
		if n := strings.Count(text, "\n"); n > 6 {
			t.Errorf("seed %d: %d lines:\n%s", seed, n, text)
		}
		if seed == 3 {
			t.Log(text)
		}
		return
	}
	t.Error("no seed of 50 found the mistake")
}

// A wasteful manager reserves so many xids at its first Begin, and then finds none.
type wasteful struct {
	*spec.Manager
	reserves core.Xid
}

func (m wasteful) Begin() core.Xid {
	m.Reserve(m.PeekNext() + m.reserves)
	panic(core.ErrExhausted)
}

func TestExhaustionMayReserveTheLastXids(t *testing.T) {
	const left = 5
	prog := []op{{code: opObserve, a: 255, b: left}, {code: opBegin}}
	for reserves, right := range map[core.Xid]bool{left: true, left - 1: false, left + 1: false} {
		found := runProgram(func() core.Manager { return wasteful{spec.New(), reserves} }, prog)
		if (found == nil) != right {
			t.Errorf("it reserves %d of %d xids: got %v", reserves, left, found)
		}
	}
}

// Programs survive the fuzzer's encoding, and every seed makes one.
func TestProgramsAreBytes(t *testing.T) {
	for seed := range uint64(100) {
		prog := generate(seed)
		back := decode(append(encode(prog), 1, 2))
		if len(back) != len(prog) {
			t.Fatalf("seed %d: %d ops became %d", seed, len(prog), len(back))
		}
		for i := range prog {
			if back[i] != prog[i] {
				t.Fatalf("seed %d: op %d: %v became %v", seed, i, prog[i], back[i])
			}
		}
	}
	if found := runProgram(newLockedSpec, decode([]byte{255, 1, 2})); found != nil {
		t.Error(found)
	}
}

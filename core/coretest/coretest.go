// Package coretest is the conformance suite: it checks an implementation of [core.Manager], and
// its optional capabilities, against the contract in package core.
//
// A test of a manager is one line, and a fuzz target another:
//
//	func TestManager(t *testing.T) { coretest.TestManager(t, func() core.Manager { return New() }) }
//	func FuzzManager(f *testing.F) { coretest.FuzzManager(f, func() core.Manager { return New() }) }
//
// The suite has seven layers. "Promises" tests each guarantee of the contract with a few
// operations. "Cases" reproduces bugs of other systems. "Misuse" checks that invalid calls return
// the documented error and change nothing. "Serializability" and "Sessions" do the same for
// [core.Serializer] and for [core.Open]. "Specification" runs seeded random programs in lockstep with
// the sequential specification, and shrinks a program whose results differ. "Stress" runs real
// threads, records when each operation was called and returned, and gives that history to the history checker.
//
// For a [core.Opener], the last two run again with a random part of the calls made through sessions.
// A [core.Lagger] also gets the layer "Lag". Three of its checks may end in a warning, which a test
// reports as the reason of a skip. A [core.Limiter] skips the checks that exceed its
// limit. Each manager that has a method Close is closed. A [core.SessionsOnly] gets two layers instead of the
// seven. "SessionsOnly" is sequential and may warn likewise. Its "Stress" gives each thread a session, and warns if
// GOMAXPROCS is 1 or if a check stops at its limit of one second.
// A [core.Sequencer] of either kind also gets the layer "Sequencer", and a [core.GuardLister] the layer "GuardLister".
// A [core.Waiter] gets the layer "Waiter".
//
// The suite cannot prove that every interleaving is correct. The stress layer sees only those that
// the machine happens to produce; with the sim build tag it perturbs the scheduler to see more.
package coretest

import (
	"fmt"
	"iter"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/internal/stack"
)

// TestManager checks that the managers that newManager returns satisfy the
// contract of [core.Manager] and of every capability they implement; it logs
// which those are. Each call of newManager returns a new manager, unrelated to
// the others. With -short, and under -race, it does a tenth of the random work.
func TestManager(t *testing.T, newManager func() core.Manager) {
	RunSuite(t, newManager, false)
}

// RunSuite runs the same checks as [TestManager], but lets the caller shorten them,
// which helps when a test covers many configurations. If short is true, every check
// does a tenth of its random work, as it does with -short.
func RunSuite(t *testing.T, newManager func() core.Manager, short bool) {
	short = short || testing.Short() || raceEnabled
	have, layers := suiteFor(newManager, false)
	t.Logf("capabilities: %v", have)
	for _, layer := range layers {
		t.Run(layer.name, func(t *testing.T) {
			if layer.parallel {
				t.Parallel()
			}
			for _, c := range layer.checks {
				if !have.all(c.needs) {
					continue
				}
				t.Run(c.name, func(t *testing.T) {
					newTrial(t, newManager, short).perform(c)
				})
			}
		})
	}
}

// Check runs the checks that TestManager runs under -short, and yields the failures
// instead of failing a test. It stops when the caller stops iterating. Use it to test
// the suite itself on managers with known bugs.
//
// It sets GOMAXPROCS to 1 while it runs, so that a goroutine that yields inside an
// operation lets another one run. With two processors on a busy machine, the goroutine
// would resume at once and few operations would overlap.
func Check(newManager func() core.Manager) iter.Seq[Failure] {
	return func(yield func(Failure) bool) {
		defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
		have, layers := suiteFor(newManager, false)
		for _, layer := range layers {
			for _, c := range layer.checks {
				if !have.all(c.needs) {
					continue
				}
				for _, f := range record(layer.name+"/"+c.name, c, newManager).failures {
					if !yield(f) {
						return
					}
				}
			}
		}
	}
}

// A Failure is a violation of the contract.
type Failure struct {
	Check string // the layer and the name of the check that failed
	Ops   int    // the number of manager calls that the check made before it failed
	Text  string // the operations, and the rule that they violate
}

func (f Failure) Error() string {
	return fmt.Sprintf("%s: after %d operations: %s", f.Check, f.Ops, f.Text)
}

// layers are the layers of the kit, in the order in which they run: the quick
// and sharp ones first.
var layers = []layer{
	{"Promises", slices.Concat(promises, ownership, sharing, endings), true},
	{"Cases", cases, true},
	{"Misuse", misuses, true},
	{"Serializability", serializability, true},
	{"Sessions", sessions, true},
	{"Specification", matching, true},
	{"Stress", slices.Concat(stresses, endingStresses), false}, // needs the processors for itself
}

type layer struct {
	name     string
	checks   []check
	parallel bool // the check is one thread's work
}

// A check is one named property. It is run with a manager of its own.
type check struct {
	name  string // a sentence
	needs capabilities
	run   func(*trial)
}

// capabilities is the set of interfaces that a manager offers, or that a check
// needs, beside core.Manager.
type capabilities uint

const (
	allocates capabilities = 1 << iota
	retains
	pins
	prunes
	recovers
	checkpoints
	reserves
	groupCommits
	serializes
)

var capabilityNames = []string{
	"CommittedAllocator", "Retainer", "Pinner", "Pruner",
	"Recoverer", "Checkpointer", "KeyReserver", "GroupCommitter", "Serializer",
}

func (c capabilities) all(needs capabilities) bool { return c&needs == needs }

func (c capabilities) String() string {
	var names []string
	for i, name := range capabilityNames {
		if c.all(1 << i) {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ", ")
}

func capabilitiesOf(m core.Manager) (c capabilities) {
	if r, ok := m.(*router); ok {
		m = r.Manager
	}
	is := func(bit capabilities, ok bool) {
		if ok {
			c |= bit
		}
	}
	_, ok := m.(core.CommittedAllocator)
	is(allocates, ok)
	_, ok = m.(core.Retainer)
	is(retains, ok)
	_, ok = m.(core.Pinner)
	is(pins, ok)
	_, ok = m.(core.Pruner)
	is(prunes, ok)
	_, ok = m.(core.Recoverer)
	is(recovers, ok)
	_, ok = m.(core.Checkpointer)
	is(checkpoints, ok)
	_, ok = m.(core.KeyReserver)
	is(reserves, ok)
	_, ok = m.(core.GroupCommitter)
	is(groupCommits, ok)
	_, ok = m.(core.Serializer)
	is(serializes, ok)
	return c
}

// A reporter is the part of *testing.T that checks use. A recorder stands in
// for it where a failure is what the test wants to see.
type reporter interface {
	Helper()
	Logf(format string, args ...any)
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
	Skipf(format string, args ...any)
}

// A recorder collects failures. It is safe for concurrent use; Fatalf, as that
// of testing.T, only from the goroutine of the check.
type recorder struct {
	mu    sync.Mutex
	text  []string
	lacks string // if the check was skipped
}

func (r *recorder) Helper()             {}
func (r *recorder) Logf(string, ...any) {}

func (r *recorder) Errorf(format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.text = append(r.text, fmt.Sprintf(format, args...))
}

func (r *recorder) Fatalf(format string, args ...any) {
	r.Errorf(format, args...)
	runtime.Goexit()
}

func (r *recorder) Skipf(format string, args ...any) {
	r.lacks = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

// An outcome is the failures of a check, or what the manager lacks for it.
type outcome struct {
	failures []Failure
	lacks    string
	onlyLags bool
}

// record runs c in a goroutine of its own, so that Fatalf can end it, and turns
// a panic into a failure.
func record(name string, c check, newManager func() core.Manager) (found outcome) {
	var r recorder
	var t *trial
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer func() {
			if p := stack.Recovered(recover()); p != nil {
				r.Errorf("panic: %s", stack.Panic(p))
			}
		}()
		t = newTrial(&r, newManager, true)
		t.perform(c)
	}()
	<-done
	for _, text := range slices.Compact(r.text) {
		ops := 0
		if t != nil {
			ops = t.ops
		}
		found.failures = append(found.failures, Failure{name, ops, text})
	}
	found.lacks, found.onlyLags = r.lacks, t != nil && t.onlyLags
	return found
}

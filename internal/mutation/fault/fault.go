// Package fault selects the active mutant in code that package mutation has generated.
// Shipped code does not import it.
package fault

import "os"

// A Fault is the name of a mutant, such as "epoch/push-overwrites".
type Fault string

// Env is the environment variable that selects a mutant from the start of a process.
const Env = "XIDLAB_MUTANT"

// On is the active mutant, or "". It must not change while generated code runs.
var On = Fault(os.Getenv(Env))

// Switch activates f for the whole process, until off is called.
func Switch(f Fault) (off func()) {
	On = f
	return func() { On = "" }
}

// If returns mutated if f is active, and original otherwise.
func If[T any](f Fault, mutated, original T) T {
	if On == f {
		return mutated
	}
	return original
}

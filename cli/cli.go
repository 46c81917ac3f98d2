// Package cli is the xbench command as a library. A program that calls [Main]
// can measure, check and explore snapshot managers of its own:
//
//	func main() {
//		cli.Main(append(variants.All, variants.Variant{Name: "mine", New: newMine}))
//	}
//
// To include osic, hekaton and pipeline, append variants.SessionsOnly too. For a design with only sessions, let New
// return core.SessionsOnly{Design: newMine()}. The design of an engine is xids.Adapt(newMine()) or
// timestamp.Adapt(newMine()). To plot a parameter, pass one variant for each value, named like mine/slots=16.
//
// Such a program does not accept -with, and ends at a manager's crash. It cannot rewrite your code. To use explore with
// it, import xidlab/sim/sync and xidlab/sim/sync/atomic in place of the standard packages, and build with -tags sim.
package cli

import (
	"os"

	"xidlab/cli/internal/command"
	"xidlab/variants"

	// Generated code imports these, so go mod tidy and go mod vendor must keep them.
	_ "xidlab/harness/gate/workloads"
	_ "xidlab/sim/simulator"
)

// Main runs the xbench command line in os.Args on the given variants and exits
// the process. Each variant needs a New function and a unique name made of
// letters, digits, '-', '_' and '.'. Parameters may follow, as in "mine/slots=16".
//
// The explore and mutants commands start the executable again, without arguments, as worker
// processes. In those processes too, the program must call Main with the same variants, and must
// do so before it uses standard input or output.
func Main(list []variants.Variant) { os.Exit(command.Main(list)) }

// Package base has what several commands of xbench share: the invocation, the choice of variants and
// workloads, the rebuild for -with, and the saving of evidence.
package base

import (
	"bytes"
	"io"

	"xidlab/harness/evidence"
	"xidlab/harness/result"
	"xidlab/variants"
)

// An Invocation is one run of the command.
type Invocation struct {
	System
	Variants  []variants.Variant
	Tuned     []variants.Variant // the chosen variants with parameters
	Fallbacks []variants.Variant // those of variants that run under another name: see Resolved
	Stock     bool               // this program is xbench itself, so it can be built again
	Args      []string           // without the program name
	Out, Log  io.Writer          // results go to Out, everything else to Log
	Help      bytes.Buffer       // what package flag would print
	Test      *Test              // nil unless package xidtest runs the command

	GateReported bool   // see gatecmd.WithdrawReports
	Verdict      string // the last line of the output, which follows that of an error; or ""

	Evidence map[string][]SavedFile // by folder; see package saved
}

// A SavedFile has the fields of a report.File, whose package needs the plot library.
type SavedFile struct {
	Path     string
	Run      *result.Run
	Evidence *evidence.File
}

// A Test is a Go test that runs a command on its own engine.
type Test struct {
	Rerun      string   // the shell command that runs it alone
	Args       []string // lead a further process of the executable to the same call
	Executions int      // limits each search of the model checker
}

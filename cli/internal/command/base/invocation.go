// Package base has what several commands of xbench share: the invocation, the choice of variants and
// workloads, the rebuild for -with, and the saving of evidence.
package base

import (
	"io"

	"xidlab/harness/report"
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

	GateReported bool   // see gatecmd.WithdrawReports
	Verdict      string // the last line of the output, which follows that of an error; or ""

	stored *report.Stored
}

// Stored returns the reader of result files that all steps of the command share.
func (inv *Invocation) Stored() *report.Stored {
	if inv.stored == nil {
		inv.stored = report.NewStored(inv.Note)
	}
	return inv.stored
}

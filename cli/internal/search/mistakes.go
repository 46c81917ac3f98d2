//go:build sim

package search

import (
	"xidlab/harness/explore"
)

// mistakes are those that a published implementation of this design made, with
// programs that let a client see them. Each is as small as can be: the minimiser finds
// nothing to leave out.
var mistakes = []struct {
	mutant  string
	program explore.Program
}{
	{"OffByOne", explore.Program{Name: "off-by-one", Text: "x=Begin || s=Snapshot; Includes(s, x)",
		About: "an active transaction is visible to a snapshot that was taken just before the transaction began"}},
	{"OwnCeiling", explore.Program{Name: "own-ceiling", Text: "x=Begin y=Begin; Commit(y) || s=Snapshot(x) Includes(s, y)",
		About: "a statement in an older transaction does not see a newer transaction that has already committed"}},
	{"LeakyPool", explore.Program{Name: "leaky-pool", Text: "AllocateCommitted; s=Snapshot || y=AllocateCommitted; Includes(s, y)",
		About: "a snapshot wrongly includes an xid that was reserved before the snapshot was taken, but returned by AllocateCommitted only afterwards"}},
	{"ssi/check-apart", explore.Program{Name: "check-then-commit", Text: "x=Begin y=Begin BeginSerializable(x) BeginSerializable(y) RecordRead(x, a[1]) RecordRead(y, a[2]); CommitSerializable(x, a[2]) || CommitSerializable(y, a[1])",
		About: "write skew: two transactions validate concurrently, and both commit"}},
	{"OldestActiveDecides", explore.Program{Name: "oldest-active", Text: "d=Begin r=Begin; g=Retain(r) OldestRequired || Commit(d)",
		About: "vacuum may remove versions that a live guard still needs"}},
}

// Mistakes returns the jobs of xbench explore -mistakes.
func Mistakes() (jobs []Job) {
	for _, m := range mistakes {
		m.program.Asked = true
		jobs = append(jobs, Job{Layer: layerExplore, Mutant: m.mutant, Program: m.program})
	}
	return jobs
}

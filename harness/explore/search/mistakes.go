//go:build sim

package search

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"xidlab/harness/explore"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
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

// mistakeJobs returns the jobs of xbench explore -mistakes.
func mistakeJobs() (jobs []searchJob) {
	for _, m := range mistakes {
		m.program.Asked = true
		jobs = append(jobs, searchJob{Layer: layerExplore, Mutant: m.mutant, Program: m.program})
	}
	return jobs
}

// Mistakes searches the programs of five bugs of a published design, and shows the interleaving of each. Its report
// has no verdict line. It uses only the limits and the command of cfg.
func Mistakes(ctx context.Context, cfg Config) *Report {
	cfg.mistakes = true
	found, err := cfg.search(ctx, mistakeJobs(), func(*searchJob, *outcome) {})
	text, missed := describeMistakes(found.Explore)
	r := &Report{Text: text, Partial: err != nil, Evidence: found.Explore, Err: err}
	switch {
	case errors.Is(err, context.Canceled):
		r.Err = exit.WithCode(exit.Interrupted, errors.New("interrupted: the results cover only the searches so far"))
	case err == nil && missed != nil && found.Totals("").States[evidence.Complete] < len(missed):
		r.Err = exit.NoVerdict(errors.New("the searches did not end: raise -budget"))
	case err == nil && missed != nil:
		r.Err = exit.WithCode(exit.Failed, fmt.Errorf("not found: %s", strings.Join(missed, ", ")))
	}
	return r
}

// describeMistakes returns the counterexample of each search, and the programs of the searches that found none.
func describeMistakes(e *evidence.Explore) (text string, missed []string) {
	var b strings.Builder
	for i, s := range e.Searches {
		fmt.Fprintf(&b, "%d  %s: %s\n   %s\n\n", i+1, s.Program, s.About, s.Text)
		if s.Violation == nil {
			missed = append(missed, s.Program)
			b.WriteString("   not found\n\n")
			continue
		}
		fmt.Fprintf(&b, "%s\n%s on %s; %s\n\n", s.Violation, s.Violation.Kind, s.Subject, s.Violation.Found)
	}
	return strings.TrimSuffix(b.String(), "\n"), missed
}

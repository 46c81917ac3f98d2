//go:build sim

package search

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/format"
)

// findings is the result of a run of the model checker.
type findings struct {
	*evidence.Explore
	waits     waits
	gaps      []string // what was not checked
	mostRan   bool     // of the jobs
	failed    []string // managers
	undecided []string // why searches have no verdict, each reason of a variant once
}

// conclude returns the verdict and the error of the run. ended says why the run stopped early, or is nil.
func (f *findings) conclude(w io.Writer, cfg *Config, ended error) (string, error) {
	cause, gaps := f.fault(), f.gaps // of the verdict
	if ended != nil {
		gaps = []string{"the remaining searches"}
	}
	err := cmp.Or(ended, cause)
	if f.failed == nil {
		cause = err
	}
	if len(f.undecided) > 0 {
		text := f.undecided[0]
		if more := len(f.undecided) - 1; more > 0 {
			text += fmt.Sprintf(" (and %d more)", more)
			fmt.Fprintf(w, "\nnot searched:\n  %s\n", strings.Join(f.undecided, "\n  "))
		}
		gaps = append(gaps, "the searches without a verdict")
		err, cause = exit.Join(err, exit.UsageError(errors.New(text))), cmp.Or(cause, errors.New(text))
	}
	gaps = append(gaps, cfg.Gaps...)
	t := f.Totals("")
	passed := fmt.Sprintf("no violation in %s executions; %d of %d searches were complete", format.Compact(t.Executions), t.States[evidence.Complete], t.Searched())
	if len(f.Searches) == 0 {
		passed, gaps = "the progress check found no violation", append(gaps, "the results of the calls (leave out -program none)")
	} else if f.ProgramsChosen {
		gaps = append(gaps, "the other programs")
	}
	return exit.Verdict(cause, passed, append(gaps, "real threads and long histories (xbench check)")...), err
}

var errNoTime = errors.New("the time was over before most searches had started: raise -budget")

// fault returns an error if some managers have failed, or if nothing ran although no job lacks a verdict.
// A search is one program on one subject, however many jobs it takes.
func (f *findings) fault() error {
	t := f.Totals("")
	switch ran := len(f.Searches) - t.States[evidence.Lacks]; {
	case t.States[evidence.Wrong] > 0:
		return exit.WithCode(exit.Failed, fmt.Errorf("%d of %d searches found a violation, in %s", t.States[evidence.Wrong], ran, format.List(f.failed, "and")))
	case f.failed != nil:
		return exit.WithCode(exit.Failed, errors.New("the progress check found a violation, in "+format.List(f.failed, "and")))
	case f.undecided != nil:
	case ran == 0 && len(f.Searches) > 0:
		return exit.NoVerdict(errors.New("every chosen program needs a capability that the manager lacks: choose others with -program"))
	case t.States[evidence.NotSearched] > len(f.Searches)/2 || len(f.Searches) > 0 && t.Searched() == 0,
		len(f.Searches) == 0 && !f.mostRan:
		return exit.NoVerdict(errNoTime)
	case len(f.Searches) == 0 && len(f.waits.Subjects) > 0 && len(f.Waits) == 0:
		return exit.NoVerdict(errors.New("no program of the progress check ran, because they make plain calls: leave out -program none"))
	}
	return nil
}

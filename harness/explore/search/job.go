//go:build sim

package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/explore"
	"xidlab/harness/explore/internal/progen"
	"xidlab/internal/format"
	"xidlab/internal/parameter"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// A searchJob is one search, for a process of its own: the explorer has a process to
// itself, and a manager that is wrong may hang it, or end it.
type searchJob struct {
	Layer   string // of the tests: one of the constants below
	Variant string // or
	Mutant  string
	Program explore.Program
	Any     bool // all small programs, until one finds something
	Deepen  bool // raise the bound for as long as there is time
	Config  sched.Config
	Limit   time.Duration // is handed in when it starts
	Spare   time.Duration // likewise: what the minimisation of a violation may take beyond Limit

	SessionsOnly bool // the variant skips nearly all written programs
}

const (
	layerExplore  = "explore"
	layerProgress = "progress"
	layerKit      = "kit"
	layerStress   = "stress"
)

// An outcome is what a job has found.
type outcome struct {
	Config    sched.Config // of the search that Stats is about
	Stats     sched.Stats
	Took      time.Duration
	Lacks     []string
	Violation *explore.Violation
	Progress  []explore.OpProgress
	Blocked   string // an operation that blocks, against its claim
	Kit       *coretest.Failure
	Stress    *stressed
	Error     string // the manager has ended the process, or the job itself failed
	NoVerdict string // why the manager is shown neither right nor wrong
	EndsTest  bool   // the worker runs in a Go test that the manager has failed; what the test prints follows

	Late      bool            // the job's limit has ended it
	LeftOut   string          // programs of a family that exceed a limit of the model checker
	Sizes     map[string]bool // see [sched.Sizes]
	Unchecked []string        // see [sched.Unchecked]

	SkipsCatchUp bool // see [explore.Result]
}

// failed reports whether a search or a progress check has shown the manager wrong.
func (o *outcome) failed() bool { return o.Violation != nil || o.Error != "" }

// open returns the managers that the job is about, and how to end its fault.
func (j *searchJob) open(list []variants.Variant) (open opener, off func(), err error) {
	if j.Mutant != "" {
		m, err := FindMutant(j.Mutant)
		if err != nil {
			return nil, nil, err
		}
		return m.New, m.Switch(), nil
	}
	var known []string
	for _, v := range list {
		known = append(known, v.Name)
	}
	name := j.Variant
	if !slices.Contains(known, name) {
		name = parameter.Base(name)
	}
	if err := format.CheckName("variant", name, known); err != nil {
		return nil, nil, fmt.Errorf("%w (-with PACKAGE adds your own)", err)
	}
	v := list[slices.Index(known, name)]
	if v.Name != j.Variant {
		if v, err = variants.Find(j.Variant); err != nil {
			return nil, nil, err
		}
	}
	if j.Program.Measures != "" {
		return v.Roomy, func() {}, nil
	}
	return v.Small, func() {}, nil
}

type opener = func() core.Manager

func (j *searchJob) subject() string { return cmp.Or(j.Variant, j.Mutant) }

// isUsers reports whether the job is about a variant that is not built in.
func (j *searchJob) isUsers() bool {
	_, unknown := variants.Find(j.Variant)
	return j.Variant != "" && unknown != nil
}

// String names the job in progress lines and errors.
func (j *searchJob) String() string {
	name := j.subject() + " " + cmp.Or(j.Program.Name, j.Program.Text)
	if j.Layer == layerProgress {
		name += ", one thread stopped"
	}
	return name
}

// checkExplorable refuses, before any worker starts, a variant whose synchronization is
// plainly invisible to the explorer. Each search repeats the check on its own program.
func checkExplorable(v variants.Variant) error {
	ended := make(chan error, 1)
	go sched.Sequential(func() {
		defer close(ended) // a panic is left for the searches to report
		_, err := explore.Search(context.Background(), v.Small, explore.Program{Text: "Begin || Begin"}, sched.Config{MaxExecutions: 1})
		ended <- err
	})
	var err error
	select {
	case err = <-ended:
	case <-time.After(grace):
		err = fmt.Errorf("%w: two calls of Begin hang", explore.ErrInvisible)
	}
	if errors.Is(err, explore.ErrInvisible) {
		return fmt.Errorf("variant %q gets %w; instrument its package with xbench explore -with, test it with xbench check, or choose others with -variant", v.Name, err)
	}
	return nil
}

// jobOf returns a job that knows its variant.
func jobOf(v variants.Variant) searchJob {
	j := searchJob{Variant: v.Name}
	sched.Sequential(func() { // the searches report a panic
		supported, err := explore.Operations(v.Small)
		j.SessionsOnly = err == nil && progen.OnlySessions(func(op string) bool { return slices.Contains(supported, op) })
	})
	return j
}

// outcomeOf returns the outcome of a search that ended with err.
func outcomeOf(err error) outcome {
	if errors.Is(err, explore.ErrNoVerdict) {
		return outcome{NoVerdict: err.Error()}
	}
	return outcome{Error: err.Error()}
}

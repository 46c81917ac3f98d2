package compare

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// A Finding compares the workloads stage, and beside it the store stage. Each has its own joint confidence, so the
// store changes no interval or verdict of the workloads. If -row selects only cases of the store, they
// are the only table.
type Finding struct {
	*comparison
	Store *comparison `json:"store,omitempty"`

	command []string // of the run whose variants are compared, or nil
}

// withStore compares two runs, and then their store stages.
func withStore(a, b *measured.Run, o Options,
	judge func(a, b *measured.Run) (*comparison, error)) (Finding, error) {
	part := func(r *measured.Run) *measured.Run {
		store := r.Without([]string{measured.Reference}).StoreRun() // a slower store must not count as drift
		references := slices.DeleteFunc(slices.Clone(r.Rows), func(row measured.Row) bool {
			return row.Variant != measured.Reference // these tell the machine's drift
		})
		store.Rows = slices.Concat(store.Rows, references)
		return store
	}
	main, err := judge(a, b)
	store, _ := judge(part(a), part(b)) // most runs have no store stage
	selected := func(row *measured.Row) bool { return o.Rows == nil || o.Rows.MatchString(row.Name()) }
	switch {
	case errors.Is(err, errNothing) && store != nil:
		if !slices.ContainsFunc(append(a.Measured(), b.Measured()...), selected) {
			return Finding{comparison: store}, nil
		}
		err = fmt.Errorf("%w; -row 'Ycsb|Tpc' compares the store stage", err)
	case err == nil && (len(a.Store) == 0) != (len(b.Store) == 0):
		main.Warnings = append(main.Warnings, "Only one run has a store stage, so that is not compared.")
	}
	return Finding{comparison: main, Store: store}, err
}

// compareRuns leaves out each variant that violated the contract. If -row selects one of its cases, that is a problem.
func compareRuns(a, b *measured.Run, o Options) (Finding, error) {
	var problems []string
	for side, r := range []*measured.Run{a, b} {
		for _, variant := range r.Failed() {
			if o.Rows == nil || slices.ContainsFunc(slices.Concat(r.Rows, r.Store), func(row measured.Row) bool {
				return row.Variant == variant && o.Rows.MatchString(row.Name())
			}) {
				problems = append(problems, "AB"[side:side+1]+": "+violated(variant))
			}
		}
	}
	c, err := withStore(a.Without(a.Failed()), b.Without(b.Failed()), o,
		func(a, b *measured.Run) (*comparison, error) { return twoRuns(a, b, o) })
	if err == nil {
		c.Problems = append(c.Problems, problems...)
	} else if problems != nil {
		err = fmt.Errorf("%w (%s)", err, problems[0])
	}
	return c, err
}

func violated(variant string) string {
	return format.Line(variant) + " violated the contract, so its times do not count"
}

func (f Finding) setFiles(a, b string) {
	for _, c := range []*comparison{f.comparison, f.Store} {
		if c != nil {
			c.A.File, c.B.File = a, b
		}
	}
}

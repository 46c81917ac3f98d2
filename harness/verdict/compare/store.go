package compare

import (
	"errors"
	"fmt"
	"slices"

	"xidlab/harness/verdict"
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

// withStore compares two runs, and then the cases that ofStore selects from each.
func withStore(a, b *measured.Run, o Options, ofStore func(*measured.Run) []measured.Row,
	judge func(a, b *measured.Run) (*comparison, error)) (Finding, error) {
	part := func(r *measured.Run) *measured.Run {
		store := r.StoreRun()
		references := slices.DeleteFunc(slices.Clone(r.Rows), func(row measured.Row) bool {
			return row.Variant != measured.Reference // these tell the machine's drift
		})
		store.Rows = slices.Concat(ofStore(r), references)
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
	rows := latestRows
	if o.Across { // ratios need paired rows
		rows = func(r *measured.Run) []measured.Row { return r.Store }
	}
	c, err := withStore(a.Without(a.Failed()), b.Without(b.Failed()), o, rows,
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

// pairedRows returns the final if it has both variants, and else the first samples.
// Only the rows of one stage are paired.
func pairedRows(r *measured.Run, a, b string) []measured.Row {
	if finalists := verdict.FinalCases(r).Variants(); slices.Contains(finalists, a) && slices.Contains(finalists, b) {
		return r.Final
	}
	return r.Store
}

// latestRows returns the rows of the store, with those of the final for the finalists.
func latestRows(r *measured.Run) []measured.Row {
	rows := slices.Clone(r.Store)
	for i := range rows {
		if k := slices.IndexFunc(r.Final, func(row measured.Row) bool { return row.Name() == rows[i].Name() }); k >= 0 {
			rows[i] = r.Final[k]
		}
	}
	return rows
}

func (f Finding) setFiles(a, b string) {
	for _, c := range []*comparison{f.comparison, f.Store} {
		if c != nil {
			c.A.File, c.B.File = a, b
		}
	}
}

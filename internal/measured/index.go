package measured

// An Index finds the rows with which another row of a run is compared, in constant time. The run must not change while
// its index is in use.
type Index struct {
	// Baseline is the run's [Run.BaselineName].
	Baseline string

	run        *Run
	baselines  map[string]*Row // by [Row.Name]
	yardsticks map[placement]*Row
}

// A placement says how the workers of a row ran.
type placement struct {
	threads int
	pinned  bool
}

// Index reads all rows, so a loop over the rows makes one index before it starts.
func (r *Run) Index() *Index {
	x := &Index{r.BaselineName(), r, map[string]*Row{}, map[placement]*Row{}}
	for i := len(r.Rows) - 1; i >= 0; i-- { // the first of equal rows counts
		row := &r.Rows[i]
		if len(row.Slices) == 0 {
			continue
		}
		if row.Variant == x.Baseline {
			x.baselines[row.Name()] = row
		}
		if row.Variant == Reference && row.Workload == FetchAddPadded {
			x.yardsticks[placement{row.Threads, row.Pinned}] = row
		}
	}
	return x
}

// yardstick returns the FetchAddPadded row to measure row by: as many threads, and
// pinned as row is if there is one, otherwise pinned at least.
func (x *Index) yardstick(row *Row) *Row {
	if ref := x.yardsticks[placement{row.Threads, row.Pinned}]; ref != nil {
		return ref
	}
	return x.yardsticks[placement{row.Threads, true}]
}

// BaselineOf returns the [Baseline] row that differs from row only in the variant, or nil if no such
// row has samples. [RunFacts.Baseline] can name another variant.
func (x *Index) BaselineOf(row *Row) *Row {
	want := *row
	want.Variant = x.Baseline
	return x.baselines[want.Name()]
}

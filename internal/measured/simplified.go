package measured

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
)

// simplifications are the metrics with which a trace replay counts work that it
// skipped because the manager lacks a capability.
var simplifications = []struct{ metric, lacks string }{
	{"transaction-snapshots-unguarded", "core.Retainer"},
	{"prunes-skipped", "core.Pruner"},
	{"savepoints-with-parent-xid", "core.GroupCommitter"},
	{"serializable-as-snapshot-isolation-txns", "core.Serializer"},
}

// Lacks returns each missing capability that made r's variant skip work which one of the others did
// with the same workload, threads and mode. Such rows are not comparable.
func (r *Row) Lacks(others ...*Row) (capabilities []string) {
	for _, s := range simplifications {
		full := func(row *Row) bool {
			skipped, _ := row.Metric(s.metric)
			return skipped == 0
		}
		outdone := func(o *Row) bool {
			return o.Workload == r.Workload && o.Threads == r.Threads && o.Mode() == r.Mode() && full(o)
		}
		if !full(r) && slices.ContainsFunc(others, outdone) {
			capabilities = append(capabilities, s.lacks)
		}
	}
	return capabilities
}

// Lacking returns [Row.Lacks] for each of the rows among all of them.
func Lacking(rows []*Row) map[*Row][]string {
	type conditions struct {
		workload, mode string
		threads        int
	}
	lacking := map[*Row][]string{}
	for _, peers := range format.Groups(rows, func(r *Row) conditions { return conditions{r.Workload, r.Mode(), r.Threads} }) {
		for _, row := range peers {
			lacking[row] = row.Lacks(peers...)
		}
	}
	return lacking
}

// Comparable is like [Run.Measured], but omits each row whose variant skipped a part of the
// workload that another variant ran.
func (r *Run) Comparable() []*Row {
	all := r.Measured()
	lacking := Lacking(all)
	return slices.DeleteFunc(all, func(row *Row) bool { return len(lacking[row]) > 0 })
}

// Incomparable returns a sentence for each variant and workload that [Run.Comparable] omits.
func (r *Run) Incomparable() (warnings []string) {
	all := r.Measured()
	lacking := Lacking(all)
	for _, row := range all {
		if lacks := lacking[row]; len(lacks) > 0 {
			text := format.Line(fmt.Sprintf("%s skips part of %s for lack of %s: its figures are not comparable.", row.Variant, row.Workload, strings.Join(lacks, ", ")))
			warnings = append(warnings, text)
		}
	}
	return format.Distinct(warnings, func(text string) string { return text })
}

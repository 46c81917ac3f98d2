package render

import (
	"fmt"
	"io"

	"xidlab/harness"
	"xidlab/harness/workload"
	"xidlab/internal/format"
)

// List writes the variants and workloads.
func List(out io.Writer, variants []harness.Variant, builtinTrace string) error {
	w := format.Columns(out)
	fmt.Fprintf(w, "VARIANTS\n")
	for _, v := range variants {
		fmt.Fprintf(w, "  %s\t%s\n", v.Name, v.Summary)
	}
	fmt.Fprintf(w, "\nWORKLOADS\n")
	for _, l := range workload.All() {
		fmt.Fprintf(w, "  %s\t%s\n", l.Name(), l.Summary())
	}
	fmt.Fprintf(w, "  %s\t%s\n", builtinTrace, "a recorded PostgreSQL server: pgbench at several isolation levels, savepoints, a long reader")
	fmt.Fprintf(w, "\nSINGLE OPERATIONS, run by -costs or when named\n")
	for _, l := range workload.Operations() {
		fmt.Fprintf(w, "  %s\t%s\n", l.Name(), l.Summary())
	}
	fmt.Fprintf(w, "\nON AN MVCC STORE, run only when named; ssi selects all of them\n")
	for _, l := range workload.Stored() {
		fmt.Fprintf(w, "  %s\t%s\n", l.Name(), l.Summary())
	}
	fmt.Fprintf(w, "\n  txn-snapshot/active=N works with any N; txn-snapshot selects the four above; -trace FILE replays another trace\n")
	return w.Flush()
}

package render

import (
	"fmt"
	"io"

	"xidlab/harness"
	"xidlab/harness/workload"
	"xidlab/internal/format"
	"xidlab/internal/oltp"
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
	fmt.Fprintf(w, "  %s\t%s\n", builtinTrace, "replay of a PostgreSQL log: pgbench at several isolation levels, with savepoints and a long-running reader")
	for _, l := range oltp.All(oltp.DefaultRows) {
		fmt.Fprintf(w, "  %s\t%s\n", l.Name(), l.Summary())
	}
	fmt.Fprintf(w, "\nSINGLE OPERATIONS, measured by xbench run -costs or when named; old-rows and those below it also by default\n")
	for _, l := range workload.Operations() {
		fmt.Fprintf(w, "  %s\t%s\n", l.Name(), l.Summary())
	}
	fmt.Fprintf(w, "\nON AN MVCC STORE, run only when named; -workload ssi (serializable snapshot isolation) selects all\n")
	for _, l := range workload.Stored() {
		fmt.Fprintf(w, "  %s\t%s\n", l.Name(), l.Summary())
	}
	fmt.Fprintf(w, "\n  txn-snapshot/active=N works with any N; txn-snapshot alone selects the four listed above.\n"+
		"  ycsb-a, ycsb-b and tpc-b take /rows=N, and /ops=N for the operations or deposits in a transaction.\n"+
		"  xbench run -trace FILE replays a trace of your own.\n"+
		"  Begin, Snapshot, Includes and the like are methods of package core. Includes asks whether an xid is\n"+
		"  visible in a snapshot. A guard is a snapshot that Retain has registered, so that vacuum respects it.\n")
	return w.Flush()
}

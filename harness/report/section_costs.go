package report

import (
	"fmt"

	"xidlab/harness/verdict/costs"
	"xidlab/internal/measured"
)

// costs compares the cost of each operation with its performance target.
func (m *model) costs() *section {
	var blocks []block
	if len(m.judged) > 0 {
		blocks = []block{targets(m.judged[0]), references(m.judged[0])}
	}
	return measuredSection("costs", "Cost of each operation",
		"Targets are multiples of the costs of this machine's primitive operations: F1 is an uncontended fetch-and-add, C an interface call, R a load and compare, L a cache-line transfer. A missed target does not mean that another variant is faster.", blocks)
}

func targets(r *measured.Run) *dataTable {
	t := &dataTable{Caption: "Thread time per operation against its performance target.", Command: commandOf(r)}
	t.column("Variant", "Operation")
	t.figures("Threads", "ns", "B/op", "Target", "Ratio to target")
	t.column("Verdict")
	marks := map[costs.Verdict]mark{costs.Pass: good, costs.Miss: bad, costs.Unknown: doubtful}
	for _, l := range costs.Judge(r, r.Variants(), func(string) bool { return true }, max(r.Env.CPUs(), 1)) {
		ns, bytes, ratio := richText("–"), richText("–"), richText("–")
		if l.NsPerOp > 0 {
			ns = richText(digits(l.NsPerOp) + " ± " + percent(l.Spread))
		}
		if l.NsPerOp > 0 && l.Bytes >= 0 {
			bytes = richText(fmt.Sprintf("%.1f", l.Bytes))
		}
		if l.OfAim > 0 {
			ratio = richText(digits(l.OfAim))
		}
		verdict := tableCell{richText(l.Verdict), marks[l.Verdict]}
		if l.Reason != "" {
			verdict.Text += ": " + literal(l.Reason)
		}
		t.Rows = append(t.Rows, tableRow{Cells: append(plain(code(l.Variant), richText(l.Operation), whole(l.Threads), ns, bytes, richText(l.Aim), ratio), verdict)})
	}
	return t
}

func references(r *measured.Run) *dataTable {
	t := &dataTable{Caption: "Machine primitives in the same run. ? marks an unreliable measurement."}
	t.column("Primitive")
	t.figures("Threads", "ns")
	index := r.Index()
	for i := range r.Rows {
		if row := &r.Rows[i]; row.Variant == measured.Reference && len(row.Slices) > 0 {
			f := index.Figures(row)
			ns := flagged(digits(f.NsPerOp.Median)+" ± "+percent(f.NsPerOp.Spread()), r.Unreliable(row))
			t.Rows = append(t.Rows, tableRow{Cells: append(plain(code(row.Workload), whole(row.Threads)), ns)})
		}
	}
	return t
}

package scaling

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

// WriteRates prints the curves of one workload as a table, and then the cache line that limits each.
func WriteRates(w io.Writer, p *evidence.Prediction, curves []evidence.Curve) {
	columns := evidence.Longest(curves).Points
	fmt.Fprintf(w, "\n%s: predicted million %ss per second\n", curves[0].Workload, curves[0].Unit)
	t := format.RightColumns(w)
	width := len("cores")
	for _, c := range curves {
		width = max(width, format.Width(c.Variant+c.Remark()))
	}
	fmt.Fprintf(t, "%-*s\t", width, "cores")
	for _, pt := range columns {
		fmt.Fprint(t, strconv.Itoa(pt.Cores)+"\t")
	}
	fmt.Fprint(t, "band of the last\t\n")
	for _, c := range curves {
		fmt.Fprintf(t, "%-*s\t", width, c.Variant+c.Remark())
		for _, pt := range c.Points {
			fmt.Fprint(t, evidence.Millions(pt.Rate)+pt.Mark()+"\t")
		}
		fmt.Fprint(t, strings.Repeat("-\t", len(columns)-len(c.Points)))
		fmt.Fprintf(t, "%s to %s\t\n", evidence.Millions(c.Last().Low), evidence.Millions(c.Last().High))
	}
	t.Flush()
	for _, sentence := range p.Gaps(curves[0].Workload) {
		fmt.Fprint(w, format.Paragraph("", 2, sentence))
	}
	limits(w, curves)
}

func limits(w io.Writer, curves []evidence.Curve) {
	t := format.Columns(w)
	fmt.Fprint(t, "\n  \tcores\ttransfers/op\twaiting\tlimiting cache line\n")
	for _, c := range curves {
		field, transfers, waiting := c.Last().LimitCells()
		fmt.Fprintf(t, "  %s\t%5d\t%12s\t%7s\t%s\n", c.Variant+c.Remark(), c.Last().Cores, transfers, waiting, field)
	}
	t.Flush()
}

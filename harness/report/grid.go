package report

import (
	"strings"

	"xidlab/internal/evidence"
)

// A Grid is a table of the report as plain cells, for the paper.
type Grid struct {
	Head  []string
	Align string // "l" or "r" for each column
	Rows  [][]string
}

// EvidenceTable returns the table of a file's evidence, with the rows of one variant, or all rows for "".
func EvidenceTable(f *evidence.File, percent func(share float64) string, variant string) Grid {
	return evidenceTable(f, percent).plainCells(variant)
}

// LimitsTable returns what limits each predicted curve at its end.
func LimitsTable(curves []evidence.Curve) Grid { return limitsTable(curves).plainCells("") }

func (t *dataTable) plainCells(variant string) (g Grid) {
	if t == nil {
		return g
	}
	for _, c := range t.Columns {
		g.Head = append(g.Head, strings.ToLower(string(c.Head)))
		g.Align += map[bool]string{true: "r", false: "l"}[c.Number]
	}
	for _, r := range t.Rows {
		var row []string
		for _, c := range r.Cells {
			row = append(row, string(c.Text))
		}
		if variant == "" || r.Variant == variant {
			g.Rows = append(g.Rows, row)
		}
	}
	return g
}

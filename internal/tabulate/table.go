// Package tabulate has one table for each kind of evidence. The report and the paper show these tables,
// each in its own markup.
package tabulate

import (
	"strconv"

	"xidlab/internal/format"
)

// A Table has a cell in each row for each of its heads.
type Table struct {
	Heads []string
	Align string // as in format.Table
	Rows  []Row
}

// A Row is about one variant, unless Variant is "".
type Row struct {
	Variant string
	Cells   []Cell
}

// A Cell shows Code as code, and then Text as plain text.
type Cell struct {
	Code, Text string
	Mark       Mark
}

// A Mark says whether a cell is a pass or a failure. The values are those of report.Mark.
type Mark string

const (
	good     Mark = "good"
	bad      Mark = "bad"
	doubtful Mark = "doubtful"
)

const none = "–"

func (t *Table) add(variant string, cells ...Cell) { t.Rows = append(t.Rows, Row{variant, cells}) }

func text(s string) Cell { return Cell{Text: s} }
func code(s string) Cell { return Cell{Code: s} }
func whole(n int) Cell   { return text(format.Group(strconv.Itoa(n), "\u00a0")) }

package isolation

import (
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"slices"
)

//go:embed anomalies.html
var page string

var pageTemplate = template.Must(template.New("anomalies").Parse(page))

// WriteHTML writes anomalies of the history as a self-contained HTML page without
// scripts. Each cycle is a diagram of its transactions and their operations, with an
// arrow for each dependency. The page supports light and dark themes, and printing.
func (v *Verdict) WriteHTML(w io.Writer, anomalies []Anomaly) error {
	p := pageData{Title: v.History.Title, Verdict: v}
	for i := range anomalies {
		p.Anomalies = append(p.Anomalies, v.picture(&anomalies[i]))
	}
	return pageTemplate.Execute(w, p)
}

type pageData struct {
	Title string
	*Verdict
	Anomalies []picture
}

// A picture is an anomaly as SVG. Lengths are pixels.
type picture struct {
	*Anomaly
	Forbidden     string // by which level
	Width, Height int
	Boxes         []box
	Arrows        []arrow
}

// A box is a transaction: a title, and a row for each operation.
type box struct {
	X, Y, Width, Height int
	Title, Detail       string
	Rows                []row
}

type row struct {
	X, Y int
	Text string
	Part bool // of what is shown
}

// An arrow leads from one row to another, along the right side.
type arrow struct {
	Path           string
	LabelX, LabelY int
	Label          string
	Anti           bool
}

const (
	margin     = 12
	charWidth  = 8  // of the monospaced font, rounded up
	rowHeight  = 20 // of an operation
	headHeight = 46 // of a title
	boxGap     = 26
	laneWidth  = 34 // of arrows that lead down
	longestRow = 70 // characters
)

func (v *Verdict) picture(a *Anomaly) picture {
	h := v.History
	p := picture{Anomaly: a}
	if a.Level.Forbids(a, true) {
		p.Forbidden = a.Level.String()
		if a.Session {
			p.Forbidden = Model{a.Level, SessionOrder}.String()
		} else if !a.Level.Forbids(a, false) {
			p.Forbidden = "strict " + p.Forbidden
		}
	}
	parts := make([]map[int]bool, len(a.Txns)) // operations that take part
	for i := range parts {
		parts[i] = map[int]bool{}
	}
	ends := make([][2]int, len(a.Cycle)) // operations, -1 if none
	for i, d := range a.Cycle {
		j := (i + 1) % len(a.Txns)
		from, to := h.ends(d, a.Txns[i], a.Txns[j])
		ends[i] = [2]int{from, to}
		parts[i][from], parts[j][to] = true, true
	}
	longest, y := 0, margin
	rows := make([]map[int]int, len(a.Txns)) // by operation, the middle of its row
	for i, t := range a.Txns {
		tx := &h.Txns[t]
		b := box{X: margin, Y: y, Title: h.TxnName(t), Detail: detail(tx)}
		longest = max(longest, len(b.Title), len(b.Detail))
		rows[i] = map[int]int{}
		y += headHeight
		for _, shown := range chosen(tx.Ops, parts[i]) {
			r := row{X: margin + 10, Y: y + rowHeight/2 + 5, Text: "…"}
			if shown >= 0 {
				r.Text, r.Part = shortened(h.opText(&tx.Ops[shown], h.valueName)), parts[i][shown]
				rows[i][shown] = y + rowHeight/2
			}
			longest = max(longest, len([]rune(r.Text)))
			b.Rows = append(b.Rows, r)
			y += rowHeight
		}
		y += 8
		b.Height = y - b.Y
		p.Boxes = append(p.Boxes, b)
		y += boxGap
	}
	p.Height = y - boxGap + margin
	width := longest*charWidth + 24
	for i := range p.Boxes {
		p.Boxes[i].Width = width
	}
	right := margin + width
	label, forward := 0, 0 // of labels, where they end, and characters
	for _, d := range a.Cycle[:max(len(a.Cycle)-1, 0)] {
		forward = max(forward, len(d.label(h)))
	}
	for i, d := range a.Cycle {
		j := (i + 1) % len(a.Txns)
		from, ok := rows[i][ends[i][0]]
		if !ok {
			from = p.Boxes[i].Y + p.Boxes[i].Height - 6
		}
		to, ok := rows[j][ends[i][1]]
		if !ok {
			to = p.Boxes[j].Y + 12
		}
		// Two arrows that meet at one row stand a little apart.
		from, to = from+3, to-3
		at := right + laneWidth
		if j < i { // beyond the labels of the others
			at = right + (laneWidth+8+charWidth*forward)*4/3
		}
		ar := arrow{Label: d.label(h), Anti: d.Why.anti()}
		ar.Path = fmt.Sprintf("M%d %d C%d %d %d %d %d %d", right, from, at, from, at, to, right+2, to)
		ar.LabelX, ar.LabelY = right+(at-right)*3/4+6, (from+to)/2+4
		label = max(label, ar.LabelX+len(ar.Label)*charWidth)
		p.Arrows = append(p.Arrows, ar)
	}
	// Labels that would stand on each other move down.
	for i := range p.Arrows {
		for again := true; again; {
			again = false
			for j := range i {
				if d := p.Arrows[i].LabelY - p.Arrows[j].LabelY; d > -16 && d < 16 {
					p.Arrows[i].LabelY = p.Arrows[j].LabelY + 16
					again = true
				}
			}
		}
		p.Height = max(p.Height, p.Arrows[i].LabelY+margin)
	}
	p.Width = max(right, label) + margin
	return p
}

// detail is what is known of a transaction but for its operations.
func detail(tx *Txn) string {
	s := fmt.Sprintf("process %d, %v, %v", tx.Process, tx.Level, tx.Status)
	switch {
	case tx.Invoked == 0 && tx.Completed == 0:
	case tx.Completed == Never:
		s += fmt.Sprintf(", from %d on", tx.Invoked)
	default:
		s += fmt.Sprintf(", %d to %d", tx.Invoked, tx.Completed)
	}
	return s
}

// chosen returns which operations are shown; -1 stands for some that are left out.
func chosen(ops []Op, parts map[int]bool) (out []int) {
	const most = 12
	for i := range ops {
		switch {
		case len(ops) <= most || parts[i]:
			out = append(out, i)
		case len(out) == 0 || out[len(out)-1] >= 0:
			out = append(out, -1)
		}
	}
	return out
}

// shortened is a text with its end in place of what is too long.
func shortened(s string) string {
	r := []rune(s)
	if len(r) <= longestRow {
		return s
	}
	const end = 24
	return string(r[:longestRow-end-3]) + " … " + string(r[len(r)-end:])
}

// label is what stands at an arrow.
func (d *Dependency) label(h *History) string {
	if d.Why == RealTime || d.Why == ProcessOrder {
		return d.Why.String()
	}
	return d.Why.String() + " " + h.KeyName(d.Key)
}

// ends returns the operations of two transactions that make one come before the
// other, or -1 where it is none.
func (h *History) ends(d Dependency, from, to int) (int, int) {
	wrote := func(t int, version int64) int {
		return slices.IndexFunc(h.Txns[t].Ops, func(o Op) bool { return o.Kind.writes() && o.Key == d.Key && o.Value == version })
	}
	read := func(t int, version int64) int {
		return slices.IndexFunc(h.Txns[t].Ops, func(o Op) bool { return h.observes(&o, d.Key, version, d.Why) })
	}
	switch d.Why {
	case WriteWrite:
		return wrote(from, d.Before), wrote(to, d.After)
	case WriteRead:
		return wrote(from, d.After), read(to, d.After)
	case ReadWrite, PredicateRead:
		return read(from, d.Before), wrote(to, d.After)
	}
	return -1, -1
}

// observes reports whether an operation read a version of a key; of a list, whether
// it is the last element, but for own ones, or, if it was read, any.
func (h *History) observes(o *Op, key uint32, version int64, why EdgeKind) bool {
	switch o.Kind {
	case ReadRegister:
		return o.Key == key && o.Value == version
	case ReadList:
		return o.Key == key && (version == 0 || slices.Contains(o.List, version))
	case Scan:
		if h.Keys[key].Scope != o.Key+1 {
			return false
		}
		i := slices.IndexFunc(o.Seen, func(s Seen) bool { return s.Key == key })
		return i >= 0 && o.Seen[i].Value == version || i < 0 && version == 0 && why == PredicateRead
	}
	return false
}

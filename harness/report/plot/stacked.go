package plot

import (
	"image/color"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// drawStacked draws a bar for each variant, whose three categories follow each other. The first is grey, the second has
// the variant's colour, and the third only its outline. A legend comes first.
func (c *Chart) drawStacked(dc draw.Canvas, in *inline) {
	pn := plotter{c, c.panels[0], in}
	total := func(l line) (sum float64) {
		for _, pt := range l.points {
			sum += pt.y
		}
		return sum
	}
	most := 0.0
	for _, l := range pn.lines {
		most = max(most, total(l))
	}
	style := words(c.bars.text, ink, false)
	style.YAlign = draw.YCenter
	left, row := dc.Min.X+c.barLabelsWidth(), min(dc.Size().Y/vg.Length(len(pn.lines)+1), tallestRow)
	scale := (dc.Max.X - left - c.bars.value) / vg.Length(most)
	box := func(from, to, y, height vg.Length, fill, outline color.Color) {
		corners := []vg.Point{{X: from, Y: y - height/2}, {X: to, Y: y - height/2}, {X: to, Y: y + height/2}, {X: from, Y: y + height/2}}
		dc.FillPolygon(fill, corners)
		dc.StrokeLines(draw.LineStyle{Color: outline, Width: 1}, append(corners, corners[0]))
	}
	x, y := left, dc.Max.Y-row/2
	for i, name := range c.categories {
		box(x, x+c.bars.text, y, c.bars.text, []color.Color{hairline, faint, paper}[i], []color.Color{hairline, faint, faint}[i])
		dc.FillText(style, vg.Point{X: x + 1.5*c.bars.text, Y: y + 2}, name)
		x += style.Width(name) + 3*c.bars.text
	}
	for _, l := range pn.lines {
		pens := pn.pens(l)
		x, y, style.Color, style.XAlign = left, y-row, pens.label, draw.XLeft
		dc.FillText(style, vg.Point{X: dc.Min.X, Y: y + 2}, l.name)
		dc.FillText(style, vg.Point{X: left + scale*vg.Length(total(l)) + 5, Y: y + 2}, c.figure.text(total(l)))
		for i, pt := range l.points {
			width, text := scale*vg.Length(pt.y), c.figure.text(pt.y)
			box(x, x+width, y, 0.65*row, []color.Color{hairline, pens.series, pens.hollow}[i], []color.Color{hairline, pens.series, pens.series}[i])
			style.Color, style.XAlign = []color.Color{pens.label, pens.hollow, pens.label}[i], draw.XCenter
			if style.Width(text)+4 < width {
				dc.FillText(style, vg.Point{X: x + width/2, Y: y + 2}, text)
			}
			in.mark(vg.Point{X: x + width/2, Y: y}, c, pn.panel, l, pt)
			x += width
		}
	}
}

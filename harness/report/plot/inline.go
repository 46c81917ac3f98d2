package plot

import (
	"bytes"
	"fmt"
	"html"
	"image/color"
	"math"
	"regexp"
	"strings"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgsvg"
)

// Inline draws the chart as an HTML fragment: an svg for each panel, inside a div of class "panels" if
// there are several. The page must show the title, subtitle and caption itself.
//
// Each svg has a viewBox but no fixed size, and is legible at 280 CSS pixels or wider. It has
// role="img", a title, a desc and the colours of [CSS]. Circles of class "pt" give the points
// native tooltips. All element ids start with id, which must be unique in the page. The output is
// deterministic.
func (c *Chart) Inline(id string) (string, error) {
	if c.review {
		return c.inlineParts(id)
	}
	if c.bars == largeBars || c.bars == reviewBars {
		return c.inLayout(phoneBars).InlineWide(id)
	}
	if len(c.panels) == 1 {
		return c.inlinePanel(id, c.panels[0])
	}
	var b strings.Builder
	b.WriteString("<div class=\"panels\">\n")
	c = c.withShared()
	for i, p := range c.panels {
		svg, err := c.inlinePanel(fmt.Sprintf("%s-%d", id, i+1), p)
		if err != nil {
			return "", err
		}
		b.WriteString(svg)
	}
	b.WriteString("</div>\n")
	return b.String(), nil
}

// inlineParts draws the parts of a slide below each other.
func (c *Chart) inlineParts(id string) (all string, err error) {
	for i, part := range c.Parts() {
		alone := *part
		alone.review = false
		svg, err := alone.Inline(fmt.Sprint(id, "-", i+1))
		if err != nil {
			return "", err
		}
		if c.beside != nil {
			all += "<p>" + html.EscapeString(part.head) + "</p>\n"
		}
		all += svg
	}
	return all, nil
}

// The size of a panel in a page, in the units of its viewBox.
const (
	inlineWidth  = vg.Length(280)
	inlineHeight = vg.Length(205)
	lowHeight    = vg.Length(125)
)

// InlineWide is [Chart.Inline] in landscape format: one svg with all panels, legible at 800 CSS pixels
// or wider. It returns "" for a chart that has no such layout.
func (c *Chart) InlineWide(id string) (string, error) {
	if c.review {
		const width, height = 640, 190
		_, h := c.leastSize(width)
		return c.inlineSVG(id, c.title, c.Alt(), width, max(h+headHeight, height), c.drawParts)
	}
	if !c.grouped {
		return "", nil
	}
	if c.bars == largeBars {
		c = c.inLayout(pageBars)
	}
	w, h := c.groupedSize()
	return c.inlineSVG(id, c.title, c.Alt(), w+4, h+6, c.drawGrouped)
}

func (c *Chart) inlinePanel(id string, p panel) (string, error) {
	w, h := inlineWidth, inlineHeight
	if c.low {
		h = lowHeight
	}
	if c.categories != nil {
		h = 50 + c.legendHeight(w-4) + c.dotsHeight()
	} else if c.keyed {
		h += c.legendHeight(w - 4)
	}
	_, labels := c.labelsSize()
	h = max(h, vg.Length(math.Ceil(float64(labels+aroundData))))
	title := c.title
	if p.title != "" && len(c.panels) > 1 {
		title += " (" + p.title + ")"
	}
	return c.inlineSVG(id, title, c.alt([]panel{p}), w, h, func(dc draw.Canvas, in *inline) {
		if c.categories != nil || c.keyed {
			dc = c.legend(dc, plotter{chart: c, in: in}.pens)
		}
		if c.categories != nil {
			dc = draw.Crop(dc, 8, 0, 0, 0) // half of the first tick's label
		}
		c.drawPanels(dc, []panel{p}, 1, in)
	})
}

func (c *Chart) inlineSVG(id, title, desc string, w, h vg.Length, paint func(draw.Canvas, *inline)) (string, error) {
	in := &inline{id: id, height: h, expressions: map[string]string{}, standIns: map[string]color.RGBA{}}
	for _, r := range roles {
		in.expressions[hex(r.light)] = "var(--" + r.name + ")"
	}
	canvas := vgsvg.New(w, h)
	paint(draw.Crop(draw.New(canvas), 2, -2, 2, -4), in)
	var out bytes.Buffer
	if _, err := canvas.WriteTo(&out); err != nil {
		return "", fmt.Errorf("draw %s: %w", c.Name, err)
	}
	return in.fragment(compact(out.String()), w, h, title, desc)
}

// An inline is a panel that is drawn for a page. The canvas knows no variables, so
// what is a variant's is drawn in colours that stand for CSS expressions.
type inline struct {
	id          string
	height      vg.Length
	expressions map[string]string     // by colour, as the canvas writes it
	standIns    map[string]color.RGBA // by expression
	marks       []string
}

// standIn returns the colour that stands for a look at a percentage of its strength.
func (in *inline) standIn(l look, percent int) color.RGBA {
	expression := fmt.Sprintf("var(--look-%d)", l.index)
	if percent < 100 {
		expression = fmt.Sprintf("color-mix(in srgb,%s %d%%,transparent)", expression, percent)
	}
	c, ok := in.standIns[expression]
	if !ok {
		c = rgb(0x010001 + uint32(len(in.standIns))) // far below the colour of any role
		in.standIns[expression], in.expressions[hex(c)] = c, expression
	}
	return c
}

// mark remembers a point, for its tooltip. A nil in remembers nothing.
func (in *inline) mark(at vg.Point, c *Chart, p panel, l line, pt point) {
	if in == nil {
		return
	}
	in.marks = append(in.marks, fmt.Sprintf(`<circle class="pt" cx="%.1f" cy="%.1f" r="9"><title>%s</title></circle>`,
		float64(at.X), float64(in.height-at.Y), html.EscapeString(c.tell(p, l, pt))))
}

var (
	colours = regexp.MustCompile(`#[0-9A-F]{6}\b`)
	prelude = regexp.MustCompile(`(?s)^.*?<svg[^>]*>\n`)
)

// fragment makes the fragment of the document that the canvas wrote.
func (in *inline) fragment(document string, w, h vg.Length, title, desc string) (string, error) {
	body := prelude.ReplaceAllString(fit(document), "")
	body = strings.TrimSuffix(strings.TrimSpace(body), "</svg>")
	body = strings.ReplaceAll(body, "font-family:"+fontFamily+";font-variant:normal;font-weight:normal;font-style:normal;", "")
	body = strings.ReplaceAll(body, "font-family:"+fontFamily+";font-variant:normal;font-weight:bold;font-style:normal;", "font-weight:bold;")
	unknown := ""
	body = colours.ReplaceAllStringFunc(body, func(c string) string {
		if in.expressions[c] == "" {
			unknown = c
		}
		return in.expressions[c]
	})
	if unknown != "" {
		return "", fmt.Errorf("draw %s: unknown colour %s", title, unknown)
	}
	var b strings.Builder
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" class="chart" role="img" viewBox="0 0 %g %g" aria-labelledby="%s-title" aria-describedby="%[3]s-desc">`+"\n",
		float64(w), float64(h), html.EscapeString(in.id))
	fmt.Fprintf(&b, "<title id=\"%s-title\">%s</title>\n<desc id=\"%[1]s-desc\">%s</desc>\n", html.EscapeString(in.id), html.EscapeString(title), html.EscapeString(desc))
	b.WriteString(body)
	for _, m := range in.marks {
		b.WriteString(m + "\n")
	}
	b.WriteString("</svg>\n")
	return b.String(), nil
}

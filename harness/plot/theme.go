package plot

import (
	"fmt"
	"image/color"
	"strings"
)

// A theme is the colours of the pictures of a page, by the names of their CSS
// variables.
type theme struct {
	roles  []themed
	series []color.RGBA // by the index of the look
}

type themed struct {
	name  string
	color color.RGBA
}

// light is also what files are drawn in.
func light() theme {
	t := theme{roles: []themed{{"paper", paper}, {"ink", ink}, {"faint", faint}, {"pale", pale}, {"hairline", hairline}}}
	for _, l := range looks {
		t.series = append(t.series, l.color)
	}
	return t
}

// dark has the same hues, lighter.
func dark() theme {
	return theme{
		roles: []themed{
			{"paper", rgb(0x14171A)}, {"ink", rgb(0xE8E6E3)}, {"faint", rgb(0xA5A9AE)}, {"pale", rgb(0x7D8287)}, {"hairline", rgb(0x33383D)},
		},
		series: []color.RGBA{
			rgb(0x4FA3E3), rgb(0xE69F00), rgb(0x2BB58C), rgb(0xF2F2F2), rgb(0xE39BC4), rgb(0x9AD5F7), rgb(0xF0742E),
			rgb(0x9A6CFF), rgb(0xC04868), rgb(0xD8E070),
		},
	}
}

func (t theme) declarations() string {
	var b strings.Builder
	for _, r := range t.roles {
		fmt.Fprintf(&b, "--%s:%s;", r.name, hex(r.color))
	}
	for i, c := range t.series {
		fmt.Fprintf(&b, "--look-%d:%s;", i, hex(c))
	}
	return b.String()
}

// CSS returns the style sheet of a page with charts of [Chart.Inline]: the colours
// in light and dark (as the reader prefers, or as data-theme="light" or "dark" of
// the root says) and for print, and how panels are laid out.
//
// --paper, --ink, --faint, --pale and --hairline are of the page as of the charts.
// --series-NAME is the colour of a variant, set for those of this project; for any
// other there is [Series]. --label-NAME is that of its name and --hollow-NAME that of
// the inside of its markers in doubt: where the page does not set them, --ink and
// --paper.
func CSS() string {
	var b strings.Builder
	fmt.Fprintf(&b, ":root{color-scheme:light;%s}\n", light().declarations())
	fmt.Fprintf(&b, "@media screen and (prefers-color-scheme:dark){:root:not([data-theme=light]){color-scheme:dark;%s}}\n", dark().declarations())
	fmt.Fprintf(&b, "@media screen{:root[data-theme=dark]{color-scheme:dark;%s}}\n", dark().declarations())
	b.WriteString(":root{")
	for i, name := range familiar {
		s := seriesOf(name, lookOf(i))
		fmt.Fprintf(&b, "--series-%s:var(--look-%d);", s.ID, i%len(looks))
	}
	b.WriteString("}\n")
	b.WriteString(`.panels{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,18rem),1fr));gap:.75rem}
svg.chart{display:block;width:100%;height:auto;max-width:30rem;font-family:"Liberation Sans",Arial,Helvetica,sans-serif;break-inside:avoid}
svg.chart .pt{fill:transparent}
svg.chart .pt:hover{stroke:var(--faint)}
@media print{.panels{grid-template-columns:repeat(2,1fr)}}
`)
	return b.String()
}

// Hide returns the rules by which a variant is not drawn within what the selector
// selects: its variables are transparent, and its points have no tooltips.
func Hide(selector, variant string) string {
	id := identifier(variant)
	return fmt.Sprintf("%s{--series-%s:transparent;--label-%s:transparent;--hollow-%s:transparent}\n%s .pt-%s{display:none}\n",
		selector, id, id, id, selector, id)
}

// A Series is a variant of a chart, for legends and switches of a page.
type Series struct {
	Name  string // as it is labelled
	ID    string // in the names of its CSS variables and classes
	Color string // a CSS value: its variable, or its look where that is not set
}

func seriesOf(name string, l look) Series {
	id := identifier(name)
	return Series{name, id, fmt.Sprintf("var(--series-%s,var(--look-%d))", id, l.index)}
}

// Series returns the variants of the chart, in order.
func (c *Chart) Series() (list []Series) {
	for _, l := range firstLines(c.panels) {
		list = append(list, seriesOf(l.name, l.look))
	}
	return list
}

// identifier returns the name as a part of a CSS identifier. Different names give
// different ones: what is not a letter, a digit or a hyphen becomes an underscore
// and its code.
func identifier(name string) string {
	var b strings.Builder
	for _, r := range name {
		switch {
		case r == '-', r >= '0' && r <= '9', r >= 'a' && r <= 'z', r >= 'A' && r <= 'Z':
			b.WriteRune(r)
		default:
			fmt.Fprintf(&b, "_%x_", r)
		}
	}
	return b.String()
}

func hex(c color.RGBA) string { return fmt.Sprintf("#%02X%02X%02X", c.R, c.G, c.B) }

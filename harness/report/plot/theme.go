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
			rgb(0x9A6CFF), rgb(0xC04868), rgb(0xD8E070), rgb(0x693CFF), rgb(0x699696), rgb(0xF800C0), rgb(0x7060A8),
			rgb(0xF80040), rgb(0x806028), rgb(0xC08078), rgb(0x00F800), rgb(0x0060D8), rgb(0xF880F8),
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

// CSS returns the style sheet for a page that uses [Chart.Inline]. It defines the panel layout and the
// light, dark and print colours. The theme follows the reader's preference, unless the page's button
// #theme-light or #theme-dark is checked. Buttons need no script, unlike an attribute.
//
// The page and the charts share the variables --paper, --ink, --faint, --pale and --hairline.
// --series-NAME is a variant's colour, and is set for the built-in variants; for others, see [series].
// --label-NAME is the colour of its label (default --ink), and --hollow-NAME the fill of its hollow
// markers (default --paper).
func CSS() string {
	var b strings.Builder
	fmt.Fprintf(&b, ":root{color-scheme:light;%s}\n", light().declarations())
	fmt.Fprintf(&b, "@media screen and (prefers-color-scheme:dark){"+
		":root:not(:has(#theme-light:checked)){color-scheme:dark;%s}}\n", dark().declarations())
	fmt.Fprintf(&b, "@media screen{:root:has(#theme-dark:checked){color-scheme:dark;%s}}\n", dark().declarations())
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

// Hide returns CSS rules that hide a variant inside the elements that the selector matches: they make
// its colours transparent and remove its tooltips.
func Hide(selector, variant string) string {
	id := identifier(variant)
	return fmt.Sprintf("%s{--series-%s:transparent;--label-%s:transparent;--hollow-%s:transparent}\n%s .pt-%s{display:none}\n",
		selector, id, id, id, selector, id)
}

// A series describes one variant in a chart, for a page's legends and toggles.
type series struct {
	Name  string // the variant's label in the chart
	ID    string // used in the names of its CSS variables and classes
	Color string // a CSS value: the variant's colour variable, with its default colour as fallback
}

func seriesOf(name string, l look) series {
	id := identifier(name)
	return series{name, id, fmt.Sprintf("var(--series-%s,var(--look-%d))", id, l.index)}
}

// Series returns the variants of the chart, in order.
func (c *Chart) Series() (list []series) {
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

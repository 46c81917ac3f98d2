package plot

import (
	"fmt"
	"image/color"
	"strings"
)

// roles are the colours of a page that are not a variant's. Files are drawn in the light ones.
var roles = []struct {
	name        string // of the CSS variable
	light, dark color.RGBA
}{
	{"paper", paper, rgb(0x14171A)}, {"ink", ink, rgb(0xE8E6E3)}, {"faint", faint, rgb(0xA5A9AE)},
	{"pale", pale, rgb(0x7D8287)}, {"hairline", hairline, rgb(0x33383D)},
}

// darkLooks has the hues of looks, lighter.
var darkLooks = []uint32{
	0x4FA3E3, 0xE69F00, 0x2BB58C, 0xF2F2F2, 0xE39BC4, 0x9AD5F7, 0xF0742E, 0x9A6CFF, 0xC04868, 0xD8E070,
	0x693CFF, 0x699696, 0xF800C0, 0x7060A8, 0xF80040, 0x806028, 0xC08078, 0x00F800, 0x0060D8, 0xF880F8,
}

// CSS returns the style sheet for a page that uses [Chart.Inline]. It defines the panel layout and the colours, which
// are light or dark as the reader prefers, and light in print.
// The page and the charts share the variables --paper, --ink, --faint, --pale and --hairline.
func CSS() string {
	var b strings.Builder
	b.WriteString(":root{color-scheme:light dark;")
	for _, r := range roles {
		fmt.Fprintf(&b, "--%s:light-dark(%s,%s);", r.name, hex(r.light), hex(r.dark))
	}
	for i, l := range looks {
		fmt.Fprintf(&b, "--look-%d:light-dark(%s,%s);", i, hex(l.color), hex(rgb(darkLooks[i])))
	}
	return b.String() + `}
.panels{display:grid;grid-template-columns:repeat(auto-fit,minmax(min(100%,18rem),1fr));gap:.75rem}
svg.chart{display:block;width:100%;height:auto;max-width:30rem;font-family:"Liberation Sans",Arial,Helvetica,sans-serif;break-inside:avoid}
svg.chart .pt{fill:transparent}
svg.chart .pt:hover{stroke:var(--faint)}
@media print{:root{color-scheme:light}.panels{grid-template-columns:repeat(2,1fr)}}
`
}

// Series returns the labels of the chart's variants, in order.
func (c *Chart) Series() (names []string) {
	for _, l := range firstLines(c.panels) {
		names = append(names, l.name)
	}
	return names
}

func hex(c color.RGBA) string { return fmt.Sprintf("#%02X%02X%02X", c.R, c.G, c.B) }

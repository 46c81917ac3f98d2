package plot

import (
	"encoding/xml"
	"errors"
	"fmt"
	"image/color"
	"io"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xidlab/internal/test/testtext"
)

// An element of a fragment.
type element struct {
	name string
	attr map[string]string
	text string // of itself
	path string // of the names of its ancestors
}

// elements parses a fragment, which must be well-formed.
func elements(t *testing.T, fragment string) (list []*element) {
	t.Helper()
	d := xml.NewDecoder(strings.NewReader("<fragment>" + fragment + "</fragment>"))
	var open []*element
	for {
		tok, err := d.Token()
		if errors.Is(err, io.EOF) {
			return list
		}
		if err != nil {
			t.Fatalf("%v in %s", err, fragment)
		}
		switch tok := tok.(type) {
		case xml.StartElement:
			e := &element{name: tok.Name.Local, attr: map[string]string{}}
			for _, o := range open {
				e.path += "/" + o.name
			}
			for _, a := range tok.Attr {
				e.attr[a.Name.Local] = a.Value
			}
			list, open = append(list, e), append(open, e)
		case xml.EndElement:
			open = open[:len(open)-1]
		case xml.CharData:
			if len(open) > 0 {
				open[len(open)-1].text += string(tok)
			}
		}
	}
}

func count(c *Chart) (points int) {
	for _, p := range c.panels {
		for _, l := range p.lines {
			points += len(l.points)
		}
	}
	return points
}

var variable = regexp.MustCompile(`var\((--[^,()]+)`)

// TestInline: each fragment is well-formed, named and described, of variables that the
// style sheet sets, with a tooltip for each point, the same each time.
func TestInline(t *testing.T) {
	css := CSS()
	ids := map[string]bool{}
	for i, c := range richCharts() {
		id := fmt.Sprintf("c%d", i)
		got, err := c.Inline(id)
		if err != nil {
			t.Fatal(err)
		}
		if again, err := c.Inline(id); err != nil || again != got {
			t.Errorf("%s: drawn twice, it differs (%v)", c.Name, err)
		}
		if hex := regexp.MustCompile(`#[0-9a-fA-F]{3,}`).FindString(got); hex != "" {
			t.Errorf("%s has the colour %s", c.Name, hex)
		}
		if strings.Contains(got, "NaN") || strings.Contains(got, "Inf") {
			t.Errorf("%s has coordinates that are no numbers", c.Name)
		}
		for _, v := range variable.FindAllStringSubmatch(got, -1) {
			if name := v[1]; !strings.Contains(css, name+":") {
				t.Errorf("%s uses %s, which nobody sets", c.Name, name)
			}
		}
		svgs, points := 0, 0
		var titles []string
		for _, e := range elements(t, got) {
			if id := e.attr["id"]; id != "" {
				if ids[id] {
					t.Errorf("%s: two elements are called %s", c.Name, id)
				}
				ids[id] = true
			}
			switch {
			case e.name == "svg":
				svgs++
				if e.attr["role"] != "img" || e.attr["viewBox"] == "" || e.attr["width"] != "" ||
					!strings.HasPrefix(e.attr["aria-labelledby"], id) || !strings.HasPrefix(e.attr["aria-describedby"], id) {
					t.Errorf("%s: svg with %v", c.Name, e.attr)
				}
			case e.name == "title" && !strings.HasSuffix(e.path, "/circle"), e.name == "desc":
				titles = append(titles, e.text)
				if e.attr["id"] == "" || e.text == "" {
					t.Errorf("%s: %s %v without text or id", c.Name, e.name, e.attr)
				}
			case e.name == "title":
				points++
			case e.name == "text":
				if e.attr["textLength"] == "" {
					t.Errorf("%s: %q has no width", c.Name, e.text)
				}
			}
		}
		if svgs != len(c.panels) || len(titles) != 2*svgs || !strings.HasPrefix(titles[0], c.title) {
			t.Errorf("%s: %d panels, %d svgs, titled %q", c.Name, len(c.panels), svgs, titles)
		}
		if points != count(c) {
			t.Errorf("%s: %d tooltips for %d points", c.Name, points, count(c))
		}
	}
}

func TestCompact(t *testing.T) {
	const in = `<path d="M1,2L4,1.5L1,2Z" style="fill:a" />
<path d="M1,2L4,1.5L1,2" style="fill:none;stroke:b" />
<path d="M0,0L10.04,0.26" style="fill:none;stroke:b" />
<path d="M5,5L5,-5" style="fill:none;stroke:b" />
<text>M1,2</text>
`
	const want = `<path d="M 1 2l 3-.5-3 .5z" style="fill:a;stroke:b"/>
<path d="M 0 0l 10 .3M 5 5l 0-10" style="fill:none;stroke:b"/>
<text>M1,2</text>
`
	if got := compact(in); got != want {
		t.Errorf("got:\n%s", got)
	}
}

// TestTooltip: name, place, figure, interval and doubt.
func TestTooltip(t *testing.T) {
	for _, c := range []struct{ chart, want string }{
		{"throughput-short-transactions", "; unreliable</title>"},
		{"horizon", "sharded, shop, 1 thread: 20 (20 to 500); median and maximum</title>"},
		{"why-short-transactions", "rwmutex, ticks: 167; the clock &lt;moved&gt; &amp; went on</title>"},
		{"costs-epoch", "unknown, Status, decided, 1 thread: 10; 40 ns, target at most 2 C; only 0 of 6 repetitions were free of external load; unreliable</title>"},
	} {
		got, err := only(richCharts(), c.chart)[0].Inline("x")
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: no %q", c.chart, c.want)
		}
	}
	c := only(Charts(sampleRun(1, 2)), "throughput-short-transactions")[0]
	svg, err := c.Inline("x")
	if err != nil {
		t.Fatal(err)
	}
	pt := at(t, c, 0, "sharded", 2.0)
	want := fmt.Sprintf("sharded, 2 threads: %s (%s to %s); unreliable<", plain(pt.y), plain(pt.lo), plain(pt.hi))
	testtext.Contains(t, svg, want)
}

// themes returns the values of the variables, as CSS has them.
func themes(t *testing.T) map[string]map[string]color.RGBA {
	t.Helper()
	out := map[string]map[string]color.RGBA{"light": {}, "dark": {}}
	for _, d := range regexp.MustCompile(`--([a-z0-9-]+):light-dark\(#(\w{6}),#(\w{6})\);`).FindAllStringSubmatch(CSS(), -1) {
		for i, theme := range []string{"light", "dark"} {
			hex, err := strconv.ParseUint(d[2+i], 16, 32)
			if err != nil {
				t.Fatal(err)
			}
			out[theme][d[1]] = rgb(uint32(hex))
		}
	}
	return out
}

// linear returns the components of a colour as light: sRGB, as WCAG 2 has it.
func linear(c color.RGBA) [3]float64 {
	f := func(v uint8) float64 {
		x := float64(v) / 255
		if x <= 0.04045 {
			return x / 12.92
		}
		return math.Pow((x+0.055)/1.055, 2.4)
	}
	return [3]float64{f(c.R), f(c.G), f(c.B)}
}

func luminance(l [3]float64) float64 { return 0.2126*l[0] + 0.7152*l[1] + 0.0722*l[2] }

// contrast is the ratio of WCAG 2.
func contrast(a, b color.RGBA) float64 {
	x, y := luminance(linear(a)), luminance(linear(b))
	return (max(x, y) + 0.05) / (min(x, y) + 0.05)
}

// TestContrast: in each theme text has a contrast of 4.5 on the paper, and what carries
// figures 3.
func TestContrast(t *testing.T) {
	all := themes(t)
	for name, theme := range all {
		if len(theme) != 5+len(looks) {
			t.Fatalf("%s has %d colours", name, len(theme))
		}
		for role, c := range theme {
			least := 0.0
			switch {
			case role == "ink", role == "faint":
				least = 4.5
			case strings.HasPrefix(role, "look-"):
				least = 3
			}
			if got := contrast(c, theme["paper"]); got < least {
				t.Errorf("%s, %s: a contrast of %.2f, want %v", name, role, got, least)
			}
		}
	}
	for i, l := range looks {
		if got := all["light"][fmt.Sprintf("look-%d", i)]; got != l.color || l.index != i {
			t.Errorf("look %d is %v in pages and %v in files", i, got, l.color)
		}
	}
}

// TestColourBlind: any two colours differ for those with one sort of cones missing,
// too, by what Machado, Oliveira and Fernandes (2009) say they see.
func TestColourBlind(t *testing.T) {
	sight := map[string][3][3]float64{
		"all cones":    {{1, 0, 0}, {0, 1, 0}, {0, 0, 1}},
		"protanopia":   {{0.152286, 1.052583, -0.204868}, {0.114503, 0.786281, 0.099216}, {-0.003882, -0.048116, 1.051998}},
		"deuteranopia": {{0.367322, 0.860646, -0.227968}, {0.280085, 0.672501, 0.047413}, {-0.011820, 0.042940, 0.968881}},
		"tritanopia":   {{1.255528, -0.076749, -0.178779}, {-0.078411, 0.930809, 0.147602}, {0.004733, 0.691367, 0.303900}},
	}
	for theme, colours := range themes(t) {
		for name, m := range sight {
			for i := range looks {
				for j := range i {
					a, b := colours[fmt.Sprintf("look-%d", i)], colours[fmt.Sprintf("look-%d", j)]
					if d := distance(seen(m, a), seen(m, b)); d < 10 {
						t.Errorf("%s, %s: colours %d and %d are %.1f apart", theme, name, j, i, d)
					}
				}
			}
		}
	}
}

func seen(m [3][3]float64, c color.RGBA) (out [3]float64) {
	l := linear(c)
	for i := range out {
		for j := range l {
			out[i] += m[i][j] * l[j]
		}
		out[i] = min(max(out[i], 0), 1)
	}
	return out
}

// distance is that of CIELAB: about 2.3 can just be told apart side by side.
func distance(a, b [3]float64) float64 {
	lab := func(l [3]float64) [3]float64 {
		f := func(t float64) float64 {
			if t > 0.008856 {
				return math.Cbrt(t)
			}
			return 7.787*t + 16.0/116
		}
		x := f((0.4124*l[0] + 0.3576*l[1] + 0.1805*l[2]) / 0.9505)
		y := f(luminance(l))
		z := f((0.0193*l[0] + 0.1192*l[1] + 0.9505*l[2]) / 1.089)
		return [3]float64{116*y - 16, 500 * (x - y), 200 * (y - z)}
	}
	p, q := lab(a), lab(b)
	return math.Sqrt(math.Pow(p[0]-q[0], 2) + math.Pow(p[1]-q[1], 2) + math.Pow(p[2]-q[2], 2))
}

// TestAlt: the text for those who do not see a picture has its figures.
func TestAlt(t *testing.T) {
	for _, c := range richCharts() {
		alt := c.Alt()
		if !strings.HasPrefix(alt, c.title) || strings.Contains(alt, "NaN") || !regexp.MustCompile(`\d`).MatchString(alt) {
			t.Errorf("%s: %q", c.Name, alt)
		}
	}
	c := only(richCharts(), "throughput-short-transactions")[0]
	want := c.title + ", million transactions per second, of rwmutex, sharded and epoch-ordered."
	for i, p := range c.panels {
		last := p.lines[0].points[len(p.lines[0].points)-1].x
		var low, high line
		var least, most point
		for _, l := range p.lines {
			pt := at(t, c, i, l.name, last)
			if low.name == "" || pt.y < least.y {
				low, least = l, pt
			}
			if high.name == "" || pt.y > most.y {
				high, most = l, pt
			}
		}
		want += fmt.Sprintf(" %s: 6 threads: lowest %s %s, highest %s %s.", p.title, low.name, plain(least.y), high.name, plain(most.y))
	}
	want += " 2 of 30 measurements are unreliable."
	if got := c.Alt(); got != want {
		t.Errorf("%q, want %q", got, want)
	}
	if got := only(richCharts(), "memory-bytes")[0].Alt(); !strings.Contains(got, "highest rwmutex 416 (short-transactions).") {
		t.Errorf("memory: %q", got)
	}
}

// TestTable: a row for each place, a column for each line, the figures in it those of
// the points.
func TestTable(t *testing.T) {
	for _, c := range richCharts() {
		head, rows := c.Table()
		cells := 0
		for _, row := range rows {
			if len(row) != len(head) {
				t.Errorf("%s: %q under %q", c.Name, row, head)
			}
			for i, cell := range row {
				if cell != "" && slices.Contains(c.Series(), head[i]) {
					cells++
				}
			}
		}
		if cells != count(c) {
			t.Errorf("%s: %d cells of %d points", c.Name, cells, count(c))
		}
	}
	c := only(Charts(sampleRun(1, 2)), "throughput-short-transactions")[0]
	head, rows := c.Table()
	if want := []string{"threads", "rwmutex", "sharded", "epoch-ordered"}; !slices.Equal(head, want) {
		t.Errorf("head %q", head)
	}
	pt := at(t, c, 0, "sharded", 2.0)
	if want := fmt.Sprintf("%s (%s to %s) ?", plain(pt.y), plain(pt.lo), plain(pt.hi)); len(rows) != 2 || rows[1][0] != "2" || rows[1][2] != want {
		t.Errorf("%q, want %q in the second row", rows, want)
	}
	_, rows = only(richCharts(), "why-short-transactions")[0].Table()
	if last := rows[0][len(rows[0])-1]; last != "the clock <moved> & went on" {
		t.Errorf("the meaning of %q is %q", rows[0][0], last)
	}
}

// TestTwin: the other scale, and back.
func TestTwin(t *testing.T) {
	r := sampleRun(1, 2)
	charts := Charts(r)
	for _, name := range []string{"throughput-short-transactions", "latency-short-transactions", "cost-idle-active"} {
		c := only(charts, name)[0]
		twin := c.Twin()
		if twin == nil || twin.figure.log == c.figure.log || twin.Name == c.Name || figures(twin) != figures(c) {
			t.Errorf("%s: twin %+v", name, twin)
			continue
		}
		if back := twin.Twin(); back == nil || back.figure.log != c.figure.log {
			t.Errorf("%s: there is no way back", name)
		}
		a, err := c.Encode("svg")
		if err != nil {
			t.Fatal(err)
		}
		b, err := twin.Encode("svg")
		if err != nil || string(a) == string(b) {
			t.Errorf("%s: the twin looks the same (%v)", name, err)
		}
	}
	if twin := only(charts, "corun")[0].Twin(); twin != nil {
		t.Error("shares on a logarithmic axis")
	}
	for i := range charts[0].panels[0].lines {
		charts[0].panels[0].lines[i].points[0].lo = 0
	}
	if charts[0].Twin() != nil {
		t.Error("0 on a logarithmic axis")
	}
}

// figures is the table as one string.
func figures(c *Chart) string {
	head, rows := c.Table()
	return fmt.Sprint(head, rows)
}

// TestFit: texts have the width they were measured with, of their own size.
func TestFit(t *testing.T) {
	svg, err := Charts(sampleRun(1, 2))[0].Encode("svg")
	if err != nil {
		t.Fatal(err)
	}
	width := words(labelSize, ink, false).Width("epoch-ordered")
	if want := fmt.Sprintf(`textLength="%.1f"`, float64(width)); !regexp.MustCompile(regexp.QuoteMeta(want) + `[^>]*>epoch-ordered<`).Match(svg) {
		t.Errorf("no %s for epoch-ordered", want)
	}
}

func TestForPage(t *testing.T) {
	c := only(ForPage(richRun(), nil), "throughput-short-transactions")[0]
	if len(c.panels) != 1 || !strings.Contains(c.subtitle, "pinned, gc ballast") || c.figure.log {
		t.Errorf("want the headline mode alone, on a linear scale:\n%s", outline([]*Chart{c}))
	}
	if c := ForPage(sampleRun(1, 64), nil)[0]; !c.figure.log {
		t.Errorf("%s up to 64 threads has a linear scale", c.Name)
	}
}

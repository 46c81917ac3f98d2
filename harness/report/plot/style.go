package plot

import (
	"cmp"
	"hash/crc32"
	"image/color"
	"math"
	"slices"

	xfont "golang.org/x/image/font"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// A look is how one variant is drawn.
type look struct {
	index  int // of looks, for the colour
	color  color.RGBA
	dashes []vg.Length
	marker marker
}

// looks are assigned to the variants in order. The first seven hues are those of Okabe and Ito,
// "Color Universal Design" (2008), less yellow, dark enough for lines on white;
// neighbours in the list differ in lightness, too.
var looks = []look{
	{0, rgb(0x005F9E), nil, circle},
	{1, rgb(0xC98200), []vg.Length{7, 3}, square},
	{2, rgb(0x008A64), []vg.Length{2, 2}, triangle},
	{3, rgb(0x000000), []vg.Length{9, 3, 2, 3}, diamond},
	{4, rgb(0xC4659B), []vg.Length{12, 4}, nabla},
	{5, rgb(0x2E9CCB), []vg.Length{4, 2, 1, 2, 1, 2}, pentagon},
	{6, rgb(0xB03A00), []vg.Length{1, 3}, hexagon},
	{7, rgb(0x8A5CF5), []vg.Length{4, 4}, star(5, math.Pi/2)},
	{8, rgb(0x6B1040), []vg.Length{10, 2, 4, 2}, polygon(3, 0, 1.25)},
	{9, rgb(0x808A38), []vg.Length{5, 1.5}, star(4, math.Pi/4)},
	{10, rgb(0x3C0096), []vg.Length{14, 2}, polygon(3, math.Pi, 1.25)},
	{11, rgb(0x5A6969), []vg.Length{3, 5}, star(4, 0)},
	{12, rgb(0xF800C0), []vg.Length{6, 2, 1, 2}, star(3, math.Pi/2)},
	{13, rgb(0x0000F8), []vg.Length{3, 1.5}, star(6, 0)},
	{14, rgb(0xF00070), []vg.Length{8, 5}, polygon(5, -math.Pi/2, 1.1)},
	{15, rgb(0x684018), []vg.Length{1, 1.5}, star(3, -math.Pi/2)},
	{16, rgb(0xF81038), []vg.Length{12, 2, 1, 2}, star(5, -math.Pi/2)},
	{17, rgb(0x007000), []vg.Length{2, 2, 2, 6}, star(3, 0)},
	{18, rgb(0x6888F8), []vg.Length{6, 2, 6, 5}, star(8, 0)},
	{19, rgb(0x901088), []vg.Length{9, 1.5}, star(3, math.Pi)},
}

// lookOf returns the look of the i'th variant. Beyond the list colours repeat
// with other dashes, so that no two of the first 100 are alike.
func lookOf(i int) look {
	l := looks[i%len(looks)]
	other := looks[(i+i/len(looks))%len(looks)]
	l.dashes, l.marker = other.dashes, other.marker
	return l
}

// familiar are the built-in variants. Each has the look with its index in every run.
var familiar = []string{
	"rwmutex", "sharded", "epoch", "epoch-recycle", "epoch-ordered", "procarray", "readview", "commitcache",
	"epoch-tsc", "osic", "hekaton", "pipeline",
}

// ownLook returns the index of a variant's look. A hash of an unfamiliar name selects one of the spare looks.
func ownLook(variant string) int {
	if i := slices.Index(familiar, variant); i >= 0 {
		return i
	}
	return len(familiar) + int(crc32.ChecksumIEEE([]byte(variant))%uint32(len(looks)-len(familiar)))
}

// assignLooks gives each variant its own look. If two have the same, the one in the earlier group keeps it, or else
// the one with the shorter name, so a variant does not lose its look to its own parameters. The other takes a free
// look. A colour repeats only when all are taken.
func assignLooks(groups ...[]string) map[string]look {
	of, taken := map[string]look{}, map[int]bool{}
	give := func(variant string, i int) {
		if _, has := of[variant]; !has && (!taken[i] || slices.Contains(familiar, variant)) {
			of[variant], taken[i] = lookOf(i), true
		}
	}
	for _, group := range groups {
		group = slices.SortedFunc(slices.Values(group), func(a, b string) int {
			return cmp.Or(len(a)-len(b), cmp.Compare(a, b))
		})
		for _, v := range group {
			give(v, ownLook(v))
		}
		for _, v := range group {
			for i := range slices.Backward(looks) { // the spare looks come first
				give(v, i)
			}
			give(v, len(of))
		}
	}
	return of
}

// The roles of colours that are not a variant's.
var (
	ink      = rgb(0x222222) // text
	faint    = rgb(0x5E5E5E) // captions, axes
	hairline = rgb(0xE4E4E4) // grid
	pale     = rgb(0xA8A8A8) // leaders from lines to their labels
	paper    = rgb(0xFFFFFF)
)

func rgb(hex uint32) color.RGBA {
	return color.RGBA{uint8(hex >> 16), uint8(hex >> 8), uint8(hex), 0xFF}
}

// words returns the style of a text of that size.
func words(size vg.Length, c color.Color, bold bool) text.Style {
	f := font.Font{Typeface: "Liberation", Variant: "Sans", Size: size}
	if bold {
		f.Weight = xfont.WeightBold
	}
	return text.Style{Color: c, Font: f, Handler: text.Plain{Fonts: font.DefaultCache}}
}

// A marker is a closed shape: points on the unit circle, or nearly so.
type marker []vg.Point

var (
	circle   = polygon(24, 0, 0.95)
	square   = polygon(4, math.Pi/4, 1.15)
	triangle = polygon(3, math.Pi/2, 1.25)
	diamond  = polygon(4, 0, 1.2)
	nabla    = polygon(3, -math.Pi/2, 1.25)
	pentagon = polygon(5, math.Pi/2, 1.1)
	hexagon  = polygon(6, 0, 1.05)
)

func polygon(corners int, turn, size float64) marker {
	m := make(marker, corners)
	for i := range m {
		sin, cos := math.Sincos(turn + 2*math.Pi*float64(i)/float64(corners))
		m[i] = vg.Point{X: vg.Length(size * cos), Y: vg.Length(size * sin)}
	}
	return m
}

func star(tips int, turn float64) marker {
	m := polygon(2*tips, turn, 1.35)
	for i := 1; i < len(m); i += 2 {
		m[i] = m[i].Scale(0.48)
	}
	return m
}

// draw draws the marker around a point, hollow or filled.
func (m marker) draw(c draw.Canvas, at vg.Point, radius vg.Length, p pens, hollow bool) {
	outline := make([]vg.Point, 0, len(m)+1)
	for _, p := range m {
		outline = append(outline, vg.Point{X: at.X + p.X*radius, Y: at.Y + p.Y*radius})
	}
	outline = append(outline, outline[0])
	fill := p.series
	if hollow {
		fill = p.hollow
	}
	c.FillPolygon(fill, outline)
	c.StrokeLines(draw.LineStyle{Color: p.series, Width: radius * 11 / 32}, outline)
}

// pens are the colours that a line of a chart is drawn in.
type pens struct {
	series color.Color // line, whiskers and markers
	label  color.Color
	leader color.Color // from the end of the line to its label
	hollow color.Color // inside of markers in doubt
}

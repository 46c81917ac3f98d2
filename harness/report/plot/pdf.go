package plot

import (
	"bytes"
	"image/color"
	"math"
	"slices"
	"strings"
	"time"
	"unicode"

	"codeberg.org/go-fonts/liberation/liberationsansbold"
	"codeberg.org/go-fonts/liberation/liberationsansregular"
	"codeberg.org/go-pdf/fpdf"
	xfont "golang.org/x/image/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/recorder"
)

// PDF returns a document with a page for each of one or more charts. All pages have the size of the first, so several
// charts must be slides.
//
// It replays their drawing. The PDF canvas of gonum fails on bold text, and garbles characters outside ASCII, such as
// × and µ.
func PDF(charts ...*Chart) ([]byte, error) {
	width, height := charts[0].inFile().size()
	doc := fpdf.NewCustom(&fpdf.InitType{UnitStr: "pt", Size: fpdf.SizeType{Wd: width.Points(), Ht: height.Points()}})
	doc.SetCatalogSort(true) // with the fixed dates, this makes the output deterministic
	doc.SetCreationDate(time.Unix(0, 0).UTC())
	doc.SetModificationDate(time.Unix(0, 0).UTC())
	doc.AddUTF8FontFromBytes("sans", "", slices.Clone(liberationsansregular.TTF)) // fpdf writes to them
	doc.AddUTF8FontFromBytes("sans", "B", slices.Clone(liberationsansbold.TTF))
	for _, c := range charts {
		c = c.inFile()
		w, h := c.size()
		var drawn recorder.Canvas
		c.draw(draw.NewCanvas(&drawn, w, h))
		doc.AddPage()
		doc.TransformBegin()
		doc.TransformScaleXY(float64(100*width/w), 0, 0)
		for _, action := range drawn.Actions {
			pdfPage{doc, h.Points()}.do(action)
		}
		doc.TransformEnd()
	}
	var out bytes.Buffer
	err := doc.Output(&out)
	return out.Bytes(), err
}

// A pdfPage counts y from the top, and a canvas counts it from the bottom.
type pdfPage struct {
	*fpdf.Fpdf
	height float64
}

func (p pdfPage) at(pt vg.Point) (x, y float64) { return pt.X.Points(), p.height - pt.Y.Points() }

func (p pdfPage) do(action recorder.Action) {
	switch a := action.(type) {
	case *recorder.SetLineWidth:
		p.SetLineWidth(a.Width.Points())
	case *recorder.SetLineDash:
		var dashes []float64
		for _, d := range a.Dashes {
			dashes = append(dashes, d.Points())
		}
		p.SetDashPattern(dashes, a.Offsets.Points())
	case *recorder.SetColor:
		c := color.NRGBAModel.Convert(a.Color).(color.NRGBA)
		p.SetAlpha(float64(c.A)/255, "Normal")
		for _, set := range []func(r, g, b int){p.SetDrawColor, p.SetFillColor, p.SetTextColor} {
			set(int(c.R), int(c.G), int(c.B))
		}
	case *recorder.Push:
		p.TransformBegin()
	case *recorder.Pop:
		p.TransformEnd()
	case *recorder.Rotate:
		p.TransformRotate(a.Angle*180/math.Pi, 0, p.height)
	case *recorder.Stroke:
		p.path(a.Path, "D")
	case *recorder.Fill:
		p.path(a.Path, "F")
	case *recorder.FillString:
		style := ""
		if a.Font.Weight == xfont.WeightBold {
			style = "B"
		}
		p.SetFont("sans", style, a.Size.Points())
		x, y := p.at(a.Point)
		p.Text(x, y, strings.Map(inBasicPlane, a.String))
	default:
		p.SetErrorf("a PDF cannot show %s", action.Call())
	}
}

// inBasicPlane replaces the characters that fpdf cannot encode.
func inBasicPlane(r rune) rune {
	if r >= unicode.ReplacementChar {
		return '?'
	}
	return r
}

func (p pdfPage) path(path vg.Path, style string) {
	for _, part := range path {
		switch part.Type {
		case vg.MoveComp:
			p.MoveTo(p.at(part.Pos))
		case vg.LineComp:
			p.LineTo(p.at(part.Pos))
		case vg.CloseComp:
			p.ClosePath()
		default:
			p.SetErrorf("a PDF cannot show a curve")
		}
	}
	p.DrawPath(style)
}

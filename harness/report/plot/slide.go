package plot

import (
	"cmp"
	"slices"

	"gonum.org/v1/plot/vg"
)

// A slide is 1920 by 1080 pixels. Text has fixed sizes in points, so the slide's resolution decides how large it looks.
const (
	slidePixels = 1920
	largestDPI  = 240 // a label is as large as 15 points on a slide of 13⅓ inches
	legibleDPI  = 144 // likewise, 9 points
)

// Slide returns the chart in the format 16:9, with the largest text that leaves room for its data. legible
// is false if the chart shows so much that its labels are too small for a projector. The slide of a prediction has one
// machine, and of many variants only the three main designs and the user's.
func (c *Chart) Slide() (slide *Chart, legible bool) {
	s := *cmp.Or(c.asSlide, c)
	for s.slideDPI = largestDPI; ; s.slideDPI -= max(s.slideDPI/30, 1) {
		for rows := 1; rows*rows <= max(len(s.panels), 1); rows++ {
			if s.columns = (len(s.panels) + rows - 1) / rows; s.fitsSlide() || s.slideDPI == 1 {
				return &s, s.slideDPI >= legibleDPI
			}
		}
	}
}

// inFile returns the layout of c for a file.
func (c *Chart) inFile() *Chart {
	if c.review && c.slideDPI == 0 {
		c, _ = c.Slide()
	}
	return c
}

func (c *Chart) slideSize() (w, h vg.Length) {
	w = slidePixels * vg.Inch / vg.Length(c.slideDPI)
	return w, w * 9 / 16
}

func (c *Chart) fitsSlide() bool {
	w, h := c.slideSize()
	w, h = w-2*margin, h-2*margin
	needW, needH := c.leastSize(w)
	if c.beside != nil {
		besideW, besideH := c.beside.leastSize(w / 2)
		needW, needH = needW+partsGap+besideW, max(needH, besideH)+headHeight
	}
	return needW <= w && needH <= h && // measuring the text takes longest
		(w >= widestCaption || c.captionFits(w)) && needH+c.textHeight(w) <= h
}

// leastSize returns the room that the panels and a legend of the given width need.
func (c *Chart) leastSize(width vg.Length) (w, h vg.Length) {
	head := words(axisSize, ink, true).Width(c.head)
	if c.grouped {
		w, h = c.groupedSize()
		return max(w, head), h
	}
	const axes, data = 46, 125
	widest := func(texts []string, bold bool) (most vg.Length) {
		for _, text := range texts {
			most = max(most, words(axisSize, ink, bold).Width(text))
		}
		return most
	}
	var titles, labels []string
	for _, p := range c.panels {
		if len(c.panels) > 1 {
			titles = append(titles, p.title)
		}
	}
	legend := c.legendHeight(width)
	if c.categories == nil && !c.keyed {
		legend = 0
		for _, l := range firstLines(c.panels) {
			labels = append(labels, l.name+l.remark)
		}
	}
	inside := slices.Concat(c.categories, []string{c.xLabel})
	w = max(head, axes+max(data, 32*vg.Length(len(c.xTicks))*vg.Length(min(len(c.head), 1)), widest(titles, true), widest(inside, false))+widest(labels, false))
	h = axes + max(0.8*data, c.dotsHeight(), 1.25*labelSize*vg.Length(len(labels)))
	return w * vg.Length(c.columns), h*vg.Length(c.rows()) + legend
}

package plot

import (
	"slices"
	"strings"

	"gonum.org/v1/plot/vg"
)

const (
	captionLines = 4 // at most

	// A plot grows wider until its caption fits, but not beyond the width of a legible slide.
	widestCaption = slidePixels*vg.Inch/legibleDPI - 2*margin

	captionCut = "… The report has the rest."
)

// widthForCaption returns the first width, from least on, at which the whole caption fits.
func (c *Chart) widthForCaption(least vg.Length) vg.Length {
	for least < widestCaption && !c.captionFits(least) {
		least = min(least+40, widestCaption)
	}
	return least
}

func (c *Chart) captionFits(width vg.Length) bool {
	return len(wrapCaption(width, strings.Join(c.caption, " "))) <= captionLines
}

// drawnCaption returns the lines of the caption. Each paragraph and each caveat starts a line if there is room. A
// caption that must be cut starts with the machine and the caveats, so that it keeps them.
func (c *Chart) drawnCaption(width vg.Length) []string {
	method, apart := c.caption[0], strings.Join(c.caption, "\n")
	for _, caveat := range c.caveats {
		method, apart = strings.Replace(method, " "+caveat, "", 1), strings.Replace(apart, " "+caveat, "\n"+caveat, 1)
	}
	for _, paragraphs := range [][]string{strings.Split(apart, "\n"), c.caption, {strings.Join(c.caption, " ")}} {
		if lines := wrapCaption(width, paragraphs...); len(lines) <= captionLines {
			return lines
		}
	}
	lines := wrapCaption(width, strings.Join(slices.Concat(c.caption[1:], c.caveats, []string{method}), " "))
	if len(lines) <= captionLines {
		return lines
	}
	last := wrapCaption(width-words(captionSize, faint, false).Width(captionCut), lines[captionLines-1])[0]
	return append(lines[:captionLines-1], last+captionCut)
}

// wrapCaption measures each word once, because the search for a width wraps a long text many times.
func wrapCaption(width vg.Length, paragraphs ...string) (lines []string) {
	style := words(captionSize, faint, false)
	face := style.Handler.Cache().Lookup(style.Font, captionSize)
	space := face.Width(" ")
	for _, paragraph := range paragraphs {
		used := width
		for word := range strings.FieldsSeq(paragraph) {
			w := face.Width(word)
			if used += space + w; used > width {
				lines, used = append(lines, word), w
			} else {
				lines[len(lines)-1] += " " + word
			}
		}
	}
	return lines
}

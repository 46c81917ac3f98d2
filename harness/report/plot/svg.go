package plot

import (
	"fmt"
	"html"
	"regexp"
	"strconv"
	"strings"

	"gonum.org/v1/plot/vg"
)

var (
	// texts are the elements of text that vgsvg writes.
	texts    = regexp.MustCompile(`<text (x="[^"]*" y="[^"]*" transform="[^"]*")\s+style="([^"]*)">([^<]*)</text>`)
	fontSize = regexp.MustCompile(`font-size:([0-9.]+)px`)
)

const (
	fontFamily = "Liberation Sans" // that the text is measured in
	// fontStack has others of the same widths.
	fontStack = "Liberation Sans,Arial,Helvetica,sans-serif"
)

// fit gives each text of a document the width that it was measured to have, so that
// none is clipped or runs into another where the reader has none of our fonts.
func fit(document string) string {
	return texts.ReplaceAllStringFunc(document, func(element string) string {
		m := texts.FindStringSubmatch(element)
		attributes, style, content := m[1], m[2], m[3]
		size := fontSize.FindStringSubmatch(style)
		if size == nil {
			return element
		}
		points, err := strconv.ParseFloat(size[1], 64)
		if err != nil {
			return element
		}
		width := words(vg.Length(points), ink, strings.Contains(style, "font-weight:bold")).Width(html.UnescapeString(content))
		return fmt.Sprintf(`<text %s textLength="%.1f" lengthAdjust="spacingAndGlyphs" style="%s">%s</text>`, attributes, float64(width), style, content)
	})
}

package plot

import (
	"math"
	"strconv"
	"strings"
)

// compact shrinks the paths that vgsvg wrote, one to a line. It joins a shape's fill
// with its outline, merges consecutive paths of one style, and writes relative
// coordinates.
func compact(body string) string {
	var b strings.Builder
	open := "" // style of the unfinished path element
	finish := func() {
		if open != "" {
			b.WriteString(`" style="` + open + "\"/>\n")
		}
		open = ""
	}
	lines := strings.SplitAfter(body, "\n")
	for i := 0; i < len(lines); i++ {
		data, style, ok := polyline(lines[i])
		if !ok {
			finish()
			b.WriteString(lines[i])
			continue
		}
		if i+1 < len(lines) {
			if outline, stroke, ok := polyline(lines[i+1]); ok && outline+"Z" == data {
				style += strings.TrimPrefix(stroke, "fill:none")
				i++
			}
		}
		if style != open {
			finish()
			b.WriteString(`<path d="`)
			open = style
		}
		b.WriteString(relative(data))
	}
	finish()
	return b.String()
}

// polyline parses a path element of one run of straight lines.
func polyline(element string) (data, style string, ok bool) {
	parts := strings.Split(element, `"`)
	if len(parts) != 5 || parts[0] != "<path d=" || strings.LastIndexAny(parts[1], "MACQ") != 0 {
		return "", "", false
	}
	return parts[1], parts[3], true
}

var terse = strings.NewReplacer(" -0.", "-.", " -", "-", " 0.", " .")

// relative rewrites "M1,2L4,1.5" as "M 1 2l 3-.5", rounded to tenths.
func relative(data string) string {
	var out []byte
	var last [2]float64
	for i, field := range strings.FieldsFunc(data, func(r rune) bool { return strings.ContainsRune("ML,Z", r) }) {
		x, err := strconv.ParseFloat(field, 64)
		if err != nil {
			return data
		}
		if i == 2 {
			out = append(out, 'l')
		}
		tenths := math.Round(10 * x)
		out = strconv.AppendFloat(append(out, ' '), (tenths-last[i%2])/10, 'f', -1, 64)
		last[i%2] = tenths
	}
	if strings.HasSuffix(data, "Z") {
		out = append(out, 'z')
	}
	return "M" + terse.Replace(string(out))
}

package report

import (
	"html"
	"html/template"
	"strings"
)

// HTML returns the text with its Markdown markup converted to HTML.
func (t richText) HTML() template.HTML {
	var b strings.Builder
	bold := false
	whole := strings.ReplaceAll(string(t), " %", "\u00a0%") // a number stays with its unit
	for i, part := range strings.Split(whole, "`") {
		if i%2 == 1 {
			class := ""
			if !strings.Contains(part, " ") && len(part) <= 32 { // a name is not broken
				class = ` class="w"`
			}
			b.WriteString("<code" + class + ">" + html.EscapeString(part) + "</code>")
			continue
		}
		for k, plain := range strings.Split(part, "**") {
			if k > 0 {
				b.WriteString("<" + when(bold, "/") + "strong>")
				bold = !bold
			}
			b.WriteString(html.EscapeString(plain))
		}
	}
	b.WriteString(when(bold, "</strong>"))
	return template.HTML(b.String())
}

// Plain returns the text without its markup.
func (t richText) Plain() string {
	return strings.NewReplacer("`", "", "**", "").Replace(string(t))
}

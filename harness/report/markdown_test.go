package report

import (
	"bytes"
	"html"
	"strings"
	"testing"

	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	renderer "github.com/yuin/goldmark/v2/renderer/html"
)

func TestMarkdownKeepsUsersText(t *testing.T) {
	md := parser.New(parser.WithExtensions(extension.NewGFMParser()))
	toHTML := renderer.New(renderer.WithExtensions(extension.NewGFMHTMLRenderer()), renderer.WithUnsafe())
	wrappers := strings.NewReplacer("<p>", "", "</p>\n", "", "<span>", "", "</span>", "")
	for _, text := range []string{"~~old~~", "a &amp; b", "a*b*c", "* item", "***x***", `a\_b_`, "<i>x</i>", "[a](b)", "$x$ by @team"} {
		var page bytes.Buffer
		source := []byte(escaped(literal(text)))
		if err := toHTML.Render(&page, source, md.Parse(source)); err != nil {
			t.Fatal(err)
		}
		got := wrappers.Replace(page.String())
		if strings.Contains(got, "<") || html.UnescapeString(got) != string(literal(text)) {
			t.Errorf("%q is rendered as %q", text, &page)
		}
		if strings.Contains(page.String(), "$x$") || strings.Contains(page.String(), "@team") {
			t.Errorf("GitHub would interpret %q", &page)
		}
	}
}

package report

import (
	"bytes"
	"html"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"
	renderer "github.com/yuin/goldmark/renderer/html"
)

func TestMarkdownKeepsUsersText(t *testing.T) {
	md := goldmark.New(goldmark.WithExtensions(extension.GFM), goldmark.WithRendererOptions(renderer.WithUnsafe()))
	wrappers := strings.NewReplacer("<p>", "", "</p>\n", "", "<span>", "", "</span>", "")
	for _, text := range []string{"~~old~~", "a &amp; b", "a*b*c", "* item", "***x***", `a\_b_`, "<i>x</i>", "[a](b)", "$x$ by @team"} {
		var page bytes.Buffer
		if err := md.Convert([]byte(escaped(literal(text))), &page); err != nil {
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

package outfile

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// isMarkdown recognises a summary, which other programs may have begun. Any text is valid Markdown, so it first rules
// out the formats that it knows. The rest must look like Markdown. Plain sentences do not, so they need a name that
// declares them to be Markdown.
func isMarkdown(c *content) bool {
	if c.path == os.Getenv("GITHUB_STEP_SUMMARY") {
		return true // GitHub shows it as Markdown, whatever earlier commands wrote
	}
	if bytes.ContainsFunc(c.head, isBinary) || isJSON(c.head) || beginsAsOtherText(c) || logLine.Match(c.head) {
		return false
	}
	ext := strings.ToLower(filepath.Ext(target(c.path)))
	return beginsAsMarkdown(c) || gateHeading.Match(c.head) || ext == ".md" || ext == ".markdown"
}

var (
	beginsAsOtherText = begins(`\s*(?:` + strings.Join([]string{
		`(//.*\s+|/\*(?s:.*?)\*/\s*)*package \w+[ \t]*(//.*)?\r?\n`, // Go
		`<\?xml|<(?i:!doctype|html|testsuites?)\b`,                  // XML or HTML
		`\{\s*"|\[\s*\{`, // JSON lines, or JSON that is longer than the head
		`#!|%PDF-|# xbench .*, schema |xidlab \w+ \d+\s`,
	}, "|") + `)`)

	// A log has a date and a time at the start of its first line.
	logLine = regexp.MustCompile(`\A\s*(\[|time="?)?(\d{4}[-/]\d\d[-/]\d\d[ T]|[A-Z][a-z]{2} +\d+ )\d\d:\d\d:\d\d\S* \S`)

	// A line that starts with one # may be a comment of many languages, so markup or a sentence must follow it.
	beginsAsMarkdown = begins(`\s*(?:` + markup + `|# .*\n\s*(?:` + markup + `|[-*] [^:\n]*\n|\p{Lu}\p{Ll}+ \pL|\z))`)

	gateHeading = regexp.MustCompile(`(?m)^### [A-Z]+: (against|the gate) `)
)

// markup matches the start of a subheading, a table, bold text, a quotation, a code block or embedded HTML.
const markup = `#{2,6} \S|\| |\*\*\S|> |` + "```" + `|<(details|h[1-6]|table)\b`

// isBinary accepts the escape character, which programs print for colours.
func isBinary(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\n\f\r\x1b", r) }

func isJSON(text []byte) bool {
	text = bytes.TrimSpace(text)
	return json.Valid(text) && (text[0] == '{' || text[0] == '[')
}

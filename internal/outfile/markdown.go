package outfile

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// isMarkdown recognises a summary, which other programs may have begun. Any text is valid Markdown, and a comment
// of many languages looks like a heading. So a file needs a section of the gate, or a name that declares it to be
// Markdown. Neither counts for a format that is known to be another.
func isMarkdown(c *content) bool {
	if c.path == os.Getenv("GITHUB_STEP_SUMMARY") {
		return true // GitHub shows it as Markdown, whatever earlier commands wrote
	}
	if bytes.ContainsFunc(c.head, isBinary) || isJSON(c.head) || beginsAsOtherText(c) || logLine.Match(c.head) {
		return false
	}
	ext := strings.ToLower(filepath.Ext(target(c.path)))
	return gateHeading.Match(c.head) || ext == ".md" || ext == ".markdown"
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

	gateHeading = regexp.MustCompile(`(?m)^### [A-Z]+: (against|the gate) `)
)

// isBinary accepts the escape character, which programs print for colours.
func isBinary(r rune) bool { return r < ' ' && !strings.ContainsRune("\t\n\f\r\x1b", r) }

func isJSON(text []byte) bool {
	text = bytes.TrimSpace(text)
	return json.Valid(text) && (text[0] == '{' || text[0] == '[')
}

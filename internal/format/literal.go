package format

import (
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Printable replaces control characters and invalid UTF-8 with Go escapes such as \x1b.
// It keeps newlines and tabs.
func Printable(s string) string {
	var b strings.Builder
	for s != "" {
		r, size := utf8.DecodeRuneInString(s)
		char := s[:size]
		if !utf8.ValidString(char) || !unicode.IsGraphic(r) && r != '\n' && r != '\t' {
			char = strings.Trim(strconv.Quote(char), `"`)
		}
		b.WriteString(char)
		s = s[size:]
	}
	return b.String()
}

// CI runners execute these anywhere in a log line, and "::" at its start.
var logCommands = strings.NewReplacer("##[", `##\[`, "##vso[", `##vso\[`)

// Line returns s as one line that neither a terminal nor a CI runner interprets.
func Line(s string) string { return Inert(strings.Join(strings.Fields(s), " ")) }

// Inert is like [Line] for a text that is one line already. It keeps the white space.
func Inert(s string) string {
	s = logCommands.Replace(Printable(s))
	if strings.HasPrefix(s, "::") {
		return `\` + s
	}
	return s
}

var (
	// Markup, math, mentions, references, emoji and autolinks. An underscore inside a word is inert.
	inlineMarkup = regexp.MustCompile("[`" + `\\*~<>\[\]&$@#]|(^|[^\pL\pN])_|_($|[^\pL\pN])|:.*[:/]|(?i:www\.|\bgh-\d)`)
	blockMarker  = regexp.MustCompile(`^([-+=]+|\d+[.)])$`)
)

// MarkdownText returns one line of Markdown that renders as s. Words that could be markup
// become code spans, because backslashes do not stop GitHub's mentions, emoji and math.
// Escaping "|" is left to [Table.Markdown].
func MarkdownText(s string) string {
	words := strings.Fields(s)
	for i, word := range words {
		word = Printable(word)
		if inlineMarkup.MatchString(word) || i == 0 && blockMarker.MatchString(word) {
			fence, pad := "`", ""
			for strings.Contains(word, fence) {
				fence, pad = fence+"`", " "
			}
			word = fence + pad + word + pad + fence
		}
		words[i] = word
	}
	return strings.Join(words, " ")
}

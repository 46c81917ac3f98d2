package main

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
)

// markdown is the dialect of the texts: that of GitHub, as far as they use it.
var markdown = parser.New(
	parser.WithExtensions(extension.NewTableParser(), extension.NewStrikethroughParser(), extension.NewFootnoteParser()),
)

// A span is a range of bytes of a text.
type span struct{ from, to int }

func (s span) overlaps(o span) bool { return s.from < o.to && o.from < s.to }

// A part is what stands between a marker and its end:
//
//	<!--=KEY-->3.4<!--/-->       generated: what stands there is the value of KEY
//	<!--?KEY-->a sentence<!--/-->  the sentence says what KEY claims
//
// A part whose markers have lines of their own is a block. A claimed sentence may
// have generated parts in it.
type part struct {
	key   string
	claim bool // the second form
	block bool
	body  span // between the markers
	whole span // with them
	line  int
}

var marker = regexp.MustCompile(`<!--(?:([=?])(.*?)|/)-->`)

// parts finds the parts of a text, in the order of their beginnings. What stands in
// code is an example. The error names the line.
func parts(file, text string) ([]part, error) {
	code := codeSpans([]byte(text))
	var found []part
	var open []int // indices of parts that have no end yet
	for _, m := range marker.FindAllStringSubmatchIndex(text, -1) {
		at := span{m[0], m[1]}
		if slices.ContainsFunc(code, at.overlaps) {
			continue
		}
		line := 1 + strings.Count(text[:at.from], "\n")
		where := fmt.Sprintf("%s:%d", file, line)
		if m[2] < 0 { // an end
			if len(open) == 0 {
				return nil, fmt.Errorf("%s: an end marker, <!--/-->, has no opening marker", where)
			}
			p := &found[open[len(open)-1]]
			open = open[:len(open)-1]
			p.body.to, p.whole.to = at.from, at.to
			if alone := alone(text, at); p.block != alone {
				return nil, fmt.Errorf("%s: the marker of %q in line %d and its end must both have a line of their own, or neither", where, p.key, p.line)
			}
			continue
		}
		p := part{
			key: strings.TrimSpace(text[m[4]:m[5]]), claim: text[m[2]:m[3]] == "?", block: alone(text, at),
			body: span{from: at.to}, whole: span{from: at.from}, line: line,
		}
		switch {
		case p.key == "":
			return nil, fmt.Errorf("%s: a marker without a key", where)
		case len(open) > 0 && !found[open[len(open)-1]].claim:
			return nil, fmt.Errorf("%s: the part %q begins before the generated part %q of line %d has ended", where, p.key, found[open[len(open)-1]].key, found[open[len(open)-1]].line)
		case !p.block && beginsLine(text, at.from):
			return nil, fmt.Errorf("%s: the line begins with the marker of %q, and Markdown would take all of the line as HTML: break it elsewhere, or put the markers on lines of their own", where, p.key)
		}
		open = append(open, len(found))
		found = append(found, p)
	}
	if len(open) > 0 {
		p := found[open[len(open)-1]]
		return nil, fmt.Errorf("%s:%d: the part %q has no end marker, <!--/-->", file, p.line, p.key)
	}
	return found, nil
}

// lineOf returns the whole line that at lies in.
func lineOf(text string, at span) (before, after string) {
	before = text[:at.from]
	before = before[strings.LastIndexByte(before, '\n')+1:]
	after, _, _ = strings.Cut(text[at.to:], "\n")
	return before, after
}

func alone(text string, at span) bool {
	before, after := lineOf(text, at)
	return strings.TrimSpace(before)+strings.TrimSpace(after) == ""
}

// prefix is what Markdown takes off before it looks for HTML: quotes and items.
var prefix = regexp.MustCompile(`^[ \t>]*(?:(?:[-*+]|\d{1,9}[.)])[ \t]+)?$`)

func beginsLine(text string, at int) bool {
	before, _ := lineOf(text, span{at, at})
	return prefix.MatchString(before)
}

// unwrapped moves a marker that begins a line in the middle of a paragraph to the end
// of the line before it.
func unwrapped(text string) string {
	code := codeSpans([]byte(text))
	var b strings.Builder
	last := 0
	for _, m := range marker.FindAllStringIndex(text, -1) {
		at := span{m[0], m[1]}
		before, _ := lineOf(text, at)
		start := at.from - len(before)
		if start == 0 || start <= last || strings.TrimSpace(before) != "" || alone(text, at) || slices.ContainsFunc(code, at.overlaps) {
			continue
		}
		above, _ := lineOf(text, span{start - 1, start - 1})
		if t := strings.TrimSpace(above); t == "" || strings.HasPrefix(t, "#") || strings.HasPrefix(t, "|") || strings.HasPrefix(t, "<!--") && strings.HasSuffix(t, "-->") {
			continue // no paragraph is going on
		}
		b.WriteString(strings.TrimRight(text[last:start-1], " ") + " ")
		last = at.from
	}
	return b.String() + text[last:]
}

// codeSpans returns where the code of a text stands: blocks and spans.
func codeSpans(source []byte) (spans []span) {
	_ = ast.Walk(markdown.Parse(source), func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if !entering {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.CodeSpan:
			for _, line := range n.Value.Indices() {
				spans = append(spans, span{line.Start, line.Stop})
			}
		case *ast.CodeBlock:
			for _, line := range n.Value.Segments() {
				spans = append(spans, span{line.Start, line.Stop})
			}
		}
		return ast.WalkContinue, nil
	})
	return spans
}

// fill returns the text with new bodies for some of its parts, by their index.
func fill(text string, found []part, bodies map[int]string) string {
	var b strings.Builder
	last := 0
	for _, i := range slices.Sorted(maps.Keys(bodies)) {
		b.WriteString(text[last:found[i].body.from])
		b.WriteString(bodies[i])
		last = found[i].body.to
	}
	b.WriteString(text[last:])
	return b.String()
}

package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	extast "github.com/yuin/goldmark/v2/extension/ast"
	gtext "github.com/yuin/goldmark/v2/text"
)

// harmless are the digits that no measurement and no count can make wrong. Each is
// matched against the prose as it stands; what matches may have digits.
var harmless = []struct {
	pattern *regexp.Regexp
	what    string
}{
	{regexp.MustCompile(`\bO\([^()]*(?:\([^()]*\)[^()]*)?\)`), "complexities: O(1), O(n log n)"},
	{regexp.MustCompile(`\bx86-64\b|\barm64\b|\bSHA-?\d+\b|\bUTF-8\b|\bSHA\d+\b|\bint(?:32|64)\b|\buint(?:32|64)\b`), "names of architectures, hashes, encodings, types"},
	{regexp.MustCompile(`\bexit codes? \d+(?:(?:,| and| or) \d+)*`), "exit codes"},
	{regexp.MustCompile(`\b(?:Go|PostgreSQL|Postgres|MariaDB|MySQL|Python|Java|Debian|Linux|Apache-|Cicada|Elle|version|v)[  -]?\d+(?:\.\d+)*\b`), "versions"},
	{regexp.MustCompile(`\b(?:fig\.|Figure|Table|section|Section|§|chapter|Lemma|Theorem|case|issue|#)[  ]?\d+(?:\.\d+)*`), "numbers of figures, sections, lemmas"},
	{regexp.MustCompile(`\[\d+(?:[,–-] ?\d+)*\]|\[[A-Z][^][]*\b(?:19|20)\d\d[a-z]?\b[^][]*\]`), "references: [3], [Fekete 2005; Ports 2012]"},
	{regexp.MustCompile(`\((?:[^()\n]*[ ,])?(?:19|20)\d\d[a-z]?(?:[,;][^()]*)?\)|\b(?:POPL|PLDI|OOPSLA|SIGMOD|VLDB|PVLDB|SOSP|OSDI|PPoPP|PODC|ICDE|DISC|SPAA|ASPLOS|CAV|EuroSys|NSDI|USENIX ATC)[  ](?:’|')?\d{2,4}\b|\b(?:in|of|since|from) (?:19|20)\d\d\b`), "years of citations"},
	{regexp.MustCompile(`\bG(?:0|1[abc]?|2)(?:-item)?\b|\bPL-\d\b|\bP[0-4]\b|\bA[35][AB]?\b|\bF[12]\b|\bp(?:50|9[059](?:\.\d+)?)\b|\b(?:T|t|x|w|r|s|c|v|X)[₀₁₂₃₄₅₆₇₈₉0-9]\b|\bL[123]\b`), "names of anomalies, of transactions, of reference figures, of percentiles, of caches"},
	{regexp.MustCompile(`\bA4\b|\b64-bit\b|\b32-bit\b|\b8-byte\b|\b64-byte\b`), "sizes that are names"},
	{regexp.MustCompile(`\b(?:2\^\d+|2[⁰¹²³⁴⁵⁶⁷⁸⁹]+|10[⁰¹²³⁴⁵⁶⁷⁸⁹]+)\b`), "powers that are limits of the design"},
	{regexp.MustCompile(`\b[Pp]er 1000\b`), "the unit of counters"},
}

// numberWords are refused where they count or measure.
var numberWords = regexp.MustCompile(`(?i)\b(?:a |several |some |about )?(?:dozens?|hundreds?|thousands?|millions?|billions?|twenty|thirty|forty|fifty|sixty|seventy|eighty|ninety|eleven|twelve|thirteen|fourteen|fifteen|sixteen|seventeen|eighteen|nineteen)\b|\b(?:one|two|three|four|five|six|seven|eight|nine|ten) (?:times|per cent|percent|nanoseconds?|microseconds?|milliseconds?|seconds?|minutes?|hours?|bytes?|lines of code)\b|\borders? of magnitude\b|\b(?:two|three|four|five|six|seven|eight|nine|ten|hundred|thousand)-?fold\b|\b(?:twice|half|a third|a quarter|a tenth|three quarters|two thirds) (?:as (?:fast|slow|long|much|many)|of the (?:time|cost|throughput)|the (?:time|cost|throughput))\b`)

// A finding is a number that was typed by hand.
type finding struct {
	file, near, what string
	line             int
}

func (f finding) String() string {
	return fmt.Sprintf("%s:%d: %s: %q", f.file, f.line, f.what, f.near)
}

const (
	typedDigit = "a number outside a marker: generate it, or remove it (go run ./paper -keys)"
	typedWord  = "a number in words outside a marker: generate it, or remove it"
)

// lint finds the numbers of a text that were typed by hand. Code, the addresses of
// links, numbers of headings, the references and generated parts may have any; and
// what is harmless.
func lint(file, text string) (list []finding, err error) {
	found, err := parts(file, text)
	if err != nil {
		return nil, err
	}
	prose := []byte(strings.Repeat(" ", len(text)))
	for i := range text { // lines stay where they are
		if text[i] == '\n' {
			prose[i] = '\n'
		}
	}
	source := []byte(text)
	copySpan := func(s gtext.Index) { copy(prose[s.Start:s.Stop], source[s.Start:s.Stop]) }
	inReferences, level := false, 0
	err = ast.Walk(markdown.Parse(source), func(n ast.Node, entering bool) (ast.WalkStatus, error) {
		if h, ok := n.(*ast.Heading); ok && entering {
			if inReferences && h.Level <= level {
				inReferences = false
			}
			if title := strings.ToLower(strings.TrimSpace(gtext.NewLinesFromSegments(h.Source()).Str(source))); title == "references" {
				inReferences, level = true, h.Level
			}
		}
		if !entering || inReferences {
			return ast.WalkContinue, nil
		}
		switch n := n.(type) {
		case *ast.CodeSpan:
			if code := n.Value.Index(); !parameter(text, code) {
				copySpan(code) // a number that only looks like code
			}
			return ast.WalkSkipChildren, nil
		case *ast.CodeBlock, *ast.HTMLBlock, *ast.RawHTML, *ast.AutoLink:
			return ast.WalkSkipChildren, nil
		case *extast.FootnoteDefinition: // a reference too
			return ast.WalkSkipChildren, nil
		case *ast.Text:
			copySpan(n.Value.Index())
		}
		return ast.WalkContinue, nil
	})
	if err != nil {
		return nil, err
	}
	for _, p := range found {
		if !p.claim {
			blank(prose, p.whole)
		}
	}
	// The caption of a figure stands in its key.
	for _, p := range found {
		words, quoted, err := fields(p.key)
		if err != nil {
			return nil, fmt.Errorf("%s:%d: %w", file, p.line, err)
		}
		if p.block && !p.claim && len(words) > 2 && quoted[2] {
			list = append(list, typed(file, p.line, []byte(words[2]))...)
		}
	}
	// Headings may be numbered.
	for _, m := range regexp.MustCompile(`(?m)^ *#* *\d+(?:\.\d+)*\.? `).FindAllIndex(prose, -1) {
		if strings.HasPrefix(strings.TrimSpace(lineAround(text, m[0])), "#") {
			blank(prose, span{m[0], m[1]})
		}
	}
	list = append(list, typed(file, 1, prose)...)
	slices.SortStableFunc(list, func(a, b finding) int { return a.line - b.line })
	return list, nil
}

// parameter reports whether a piece of code may have digits: it is no mere number, or it
// is one that a marker of the same paragraph has as a parameter of its workload, or as its cores.
func parameter(text string, code gtext.Index) bool {
	number := text[code.Start:code.Stop]
	if strings.Trim(number, "0123456789.,") != "" {
		return true
	}
	from := strings.LastIndex(text[:code.Start], "\n\n") + 1
	to := len(text)
	if n := strings.Index(text[code.Stop:], "\n\n"); n >= 0 {
		to = code.Stop + n
	}
	return regexp.MustCompile(`<!--[=?][^>]*\w[=@]` + regexp.QuoteMeta(number) + `\b`).MatchString(text[from:to])
}

func lineAround(text string, at int) string {
	before, after := lineOf(text, span{at, at})
	return before + after
}

func blank(prose []byte, s span) {
	for i := s.from; i < s.to; i++ {
		if prose[i] != '\n' {
			prose[i] = ' '
		}
	}
}

var digits = regexp.MustCompile(`\S*\d\S*`)

// typed finds the numbers in words that begin in the given line.
func typed(file string, line int, prose []byte) (list []finding) {
	prose = slices.Clone(prose)
	for _, h := range harmless {
		for _, m := range h.pattern.FindAllIndex(prose, -1) {
			blank(prose, span{m[0], m[1]})
		}
	}
	at := func(i int) int { return line + strings.Count(string(prose[:i]), "\n") }
	for _, m := range digits.FindAllIndex(prose, -1) {
		list = append(list, finding{file, around(prose, m), typedDigit, at(m[0])})
	}
	for _, m := range numberWords.FindAllIndex(prose, -1) {
		list = append(list, finding{file, around(prose, m), typedWord, at(m[0])})
	}
	return list
}

func around(prose []byte, m []int) string {
	from, to := max(0, m[0]-30), min(len(prose), m[1]+30)
	return strings.Join(strings.Fields(strings.ToValidUTF8(string(prose[from:to]), "")), " ")
}

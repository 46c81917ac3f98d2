package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// reportFolder has the sentences of xbench report, in Go, and its template.
const reportFolder = "harness/report"

var (
	formats  = regexp.MustCompile(`%[-+#0]*(?:\*|\d+)?(?:\.(?:\*|\d+))?(?:\[\d+\])?[a-zA-Z]`)
	spans    = regexp.MustCompile("`[^`]*`")
	template = regexp.MustCompile(`(?s){{.*?}}|<style>.*?</style>|<script>.*?</script>|<!--.*?-->|<[^>]*>`)
)

// keepLines blanks a match, and leaves its lines.
func keepLines(match string) string {
	return strings.Map(func(r rune) rune {
		if r == '\n' {
			return r
		}
		return ' '
	}, match)
}

// lintReport finds the numbers that were typed into the sentences of the report: into
// its template, and into texts of several words in its code.
func lintReport(root fs.FS) (list []finding, err error) {
	templates, err := fs.Glob(root, reportFolder+"/*.html")
	if err != nil {
		return nil, err
	}
	for _, name := range templates {
		text, err := fs.ReadFile(root, name)
		if err != nil {
			return nil, err
		}
		list = append(list, typed(name, 1, []byte(template.ReplaceAllStringFunc(string(text), keepLines)))...)
	}
	sources, err := fs.Glob(root, reportFolder+"/*.go")
	if err != nil {
		return nil, err
	}
	for _, name := range sources {
		if isTest(name) {
			continue
		}
		src, err := fs.ReadFile(root, name)
		if err != nil {
			return nil, err
		}
		found, err := lintSource(name, src)
		if err != nil {
			return nil, err
		}
		list = append(list, found...)
	}
	if _, err := some(len(templates)+len(sources), nil, "texts in "+path.Clean(reportFolder)); err != nil {
		return nil, err
	}
	return list, nil
}

// lintSource looks at the sentences in a Go file: its strings that have words in them.
func lintSource(name string, src []byte) (list []finding, err error) {
	files := token.NewFileSet()
	f, err := parser.ParseFile(files, name, src, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	ast.Inspect(f, func(n ast.Node) bool {
		lit, ok := n.(*ast.BasicLit)
		if !ok || lit.Kind != token.STRING {
			return true
		}
		text, err := strconv.Unquote(lit.Value)
		if err != nil || len(strings.Fields(text)) < 4 || strings.Contains(text, "<") {
			return true
		}
		for _, cut := range []*regexp.Regexp{spans, formats} {
			text = cut.ReplaceAllStringFunc(text, keepLines)
		}
		list = append(list, typed(name, files.Position(lit.Pos()).Line, []byte(text))...)
		return true
	})
	return list, nil
}

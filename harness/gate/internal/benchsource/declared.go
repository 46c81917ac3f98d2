package benchsource

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"regexp"
)

var (
	benchmarkFuncName = regexp.MustCompile(`^Benchmark($|\P{Ll})`)
	funcLine          = regexp.MustCompile(`(?m)^func\s+([\pL\p{Nd}_]+)`)
)

// Declared returns the benchmark functions of a test file, in order. If the
// file does not parse, it returns the error and the names that it can still recognize.
func Declared(file string) (names []string, err error) {
	source, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	parsed, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	if err != nil {
		// The parser loses the declarations that follow an unclosed brace.
		for _, m := range funcLine.FindAllSubmatch(source, -1) {
			if benchmarkFuncName.Match(m[1]) {
				names = append(names, string(m[1]))
			}
		}
		return names, err
	}
	for _, decl := range parsed.Decls {
		if f, ok := decl.(*ast.FuncDecl); ok && f.Recv == nil && benchmarkFuncName.MatchString(f.Name.Name) {
			names = append(names, f.Name.Name)
		}
	}
	return names, nil
}

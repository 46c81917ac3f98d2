package mutation

import (
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// A statement is Go source, cut at the places that a mutant can change on their own.
type statement struct {
	text     string
	declares []string // in the enclosing block

	// The text is frame[0], parts[0], frame[1], and so on.
	frame []string
	parts []part
}

// A part is either the condition of an if or for statement, or a block.
type part struct {
	condition string
	block     block
}

// A block is a list of statements that share a scope. An empty statement ends it, so that every
// insertion has a statement after it.
type block []statement

func (b block) String() string {
	var text strings.Builder
	for _, s := range b {
		text.WriteString(s.text)
	}
	return text.String()
}

func (b block) declares() (names []string) {
	for _, s := range b {
		names = append(names, s.declares...)
	}
	return names
}

func sameCode(a, b string) bool {
	return slices.EqualFunc(strings.Split(a, "\n"), strings.Split(b, "\n"), func(a, b string) bool {
		return strings.TrimSpace(a) == strings.TrimSpace(b)
	})
}

// A source is the text of the only file of a token.FileSet.
type source string

func (src source) between(from, to token.Pos) string { return string(src[from-1 : to-1]) }

// parseBody returns the body of a function, and the names in its signature.
func parseBody(lines []string) (body block, signature []string, err error) {
	text := "package p; " + strings.Join(lines, "\n")
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		return nil, nil, err
	}
	f := file.Decls[0].(*ast.FuncDecl)
	ast.Inspect(f, func(n ast.Node) bool {
		if name, ok := n.(*ast.Ident); ok {
			signature = append(signature, name.Name)
		}
		return n != f.Body
	})
	return source(text).block(f.Body.List), signature, nil
}

func (src source) block(list []ast.Stmt) (b block) {
	for _, s := range list {
		b = append(b, src.statement(s))
	}
	return append(b, statement{})
}

func (src source) statement(node ast.Stmt) statement {
	s := statement{text: src.between(node.Pos(), node.End()) + "\n", declares: declared(node)}
	at := node.Pos()
	cut := func(from, to token.Pos, p part) {
		s.frame, s.parts, at = append(s.frame, src.between(at, from)), append(s.parts, p), to
	}
	condition := func(e ast.Expr) {
		if e != nil {
			cut(e.Pos(), e.End(), part{condition: src.between(e.Pos(), e.End())})
		}
	}
	var visit func(ast.Stmt)
	visit = func(node ast.Stmt) {
		switch n := node.(type) {
		case *ast.BlockStmt:
			cut(n.Lbrace+1, n.Rbrace, part{block: src.block(n.List)})
		case *ast.IfStmt:
			condition(n.Cond)
			visit(n.Body)
			visit(n.Else)
		case *ast.ForStmt:
			condition(n.Cond)
			visit(n.Body)
		case *ast.RangeStmt:
			visit(n.Body)
		}
	}
	visit(node)
	s.frame = append(s.frame, src.between(at, node.End())+"\n")
	return s
}

// declared returns at least the names that node declares in its block.
func declared(node ast.Stmt) (names []string) {
	switch n := node.(type) {
	case *ast.AssignStmt:
		for _, left := range n.Lhs {
			if name, ok := left.(*ast.Ident); ok && n.Tok == token.DEFINE && name.Name != "_" {
				names = append(names, name.Name)
			}
		}
	case *ast.DeclStmt:
		for inner := range ast.Preorder(n) {
			if name, ok := inner.(*ast.Ident); ok {
				names = append(names, name.Name)
			}
		}
	case *ast.LabeledStmt:
		return declared(n.Stmt)
	}
	return names
}

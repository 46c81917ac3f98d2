package compiled

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"slices"
	"strings"
	"testing"

	"golang.org/x/arch/x86/x86asm"
)

// A site is a call of StorePlain in the source.
type site struct {
	file string
	line int
}

func (s site) String() string { return fmt.Sprintf("%s:%d", s.file, s.line) }

// A caller is a function, or a function literal, that calls StorePlain.
type caller struct {
	file        string
	first, last int   // its lines
	stores      []int // the lines of the calls
}

// callersInSource reads every Go file of the product. The generated mutants are not part of it.
func callersInSource(t *testing.T) (all []caller) {
	_, self, _, _ := runtime.Caller(0)
	root := filepath.Join(self, "../../../../..")
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		if err != nil || !strings.Contains(string(source), "StorePlain") {
			return err
		}
		files := token.NewFileSet()
		f, err := parser.ParseFile(files, path, source, parser.ParseComments)
		if err == nil && !ast.IsGenerated(f) {
			all = append(all, callersIn(files, f)...)
		}
		return err
	})
	if err != nil || len(all) == 0 {
		t.Fatalf("found no caller of StorePlain in %s (%v); the test needs the sources, and no -trimpath", root, err)
	}
	return all
}

// callersIn also counts a use of StorePlain as a value, which then has no store in the machine code.
func callersIn(files *token.FileSet, f *ast.File) (all []caller) {
	const path = `"xidlab/internal/sync/atomic"`
	if !slices.ContainsFunc(f.Imports, func(s *ast.ImportSpec) bool { return s.Path.Value == path }) {
		return nil
	}
	var visit func(scope ast.Node)
	visit = func(scope ast.Node) {
		start := files.Position(scope.Pos())
		c := caller{file: start.Filename, first: start.Line, last: files.Position(scope.End()).Line}
		if _, isLiteral := scope.(*ast.FuncLit); isLiteral {
			c.first++ // the enclosing function has instructions on that line
		}
		ast.Inspect(scope, func(n ast.Node) bool {
			switch n := n.(type) {
			case *ast.FuncDecl, *ast.FuncLit:
				if n != scope {
					visit(n)
				}
				return n == scope
			case *ast.SelectorExpr:
				if n.Sel.Name == "StorePlain" {
					c.stores = append(c.stores, files.Position(n.Pos()).Line)
				}
			}
			return true
		})
		if len(c.stores) > 0 {
			all = append(all, c)
		}
	}
	visit(f)
	return all
}

// A function is the instructions of one compiled function, in the order of their addresses.
type function []instruction

// productCode decodes every compiled function of the product.
func productCode(t *testing.T) (all []function) {
	code, err := ownText()
	if err != nil {
		t.Fatal(err)
	}
	// The linker drops unused methods, unless a program lists the methods of a type.
	for i := range reflect.TypeOf(t).NumMethod() {
		_ = reflect.TypeOf(t).Method(i)
	}
	entry := func(pc uint64) uint64 {
		if f := runtime.FuncForPC(uintptr(pc)); f != nil {
			return uint64(f.Entry())
		}
		return 0
	}
	const alignment = 16 // of functions, at least
	for start := code.start; start < code.start+uint64(len(code.bytes)); start += alignment {
		if entry(start) != start || !isProduct(code.at(start).function()) {
			continue
		}
		var f function
		for pc := start; entry(pc) == start; pc += uint64(max(code.at(pc).Len, 1)) {
			if in := code.at(pc); in.Op != x86asm.INT { // the padding after a function has no true lines
				f = append(f, in)
			}
		}
		all = append(all, f)
	}
	return all
}

// plainStores returns the inlined calls that lead to each intact StorePlain of f, by the index of its store. An intact
// one has its atomic load, and the last write before that load is a 64-bit store of the same line. The line of the
// store alone would not identify it, because Go 1.27 may give it the line of an outer call.
func (f function) plainStores() map[int][]frame {
	stores, latest := map[int][]frame{}, 0
	for i, in := range f {
		if in.writes() {
			latest = i
		}
		depth := slices.IndexFunc(in.frames, func(at frame) bool { return at.function == storePlain })
		if depth < 1 || !in.isAtomicLoad() {
			continue
		}
		w := f[latest]
		shared := min(depth, len(w.frames))
		if w.writes() && w.Op == x86asm.MOV && w.MemBytes == 8 && slices.Equal(w.frames[:shared], in.frames[:shared]) {
			stores[latest] = in.frames[:depth]
		}
	}
	return stores
}

const storePlain = "xidlab/internal/sync/atomic.StorePlain"

// deleted checks each copy of a caller in f, which may be f itself or an inlined call. A copy must have an intact
// StorePlain for each one in its source. It adds the callers that have a copy to seen.
func (f function) deleted(callers []caller, seen map[*caller]bool) (found []string) {
	type inlined struct {
		*caller
		into string
	}
	stores, intact := map[inlined][]int{}, f.plainStores()
	for index, in := range f {
		for depth, at := range in.frames {
			for i, c := range callers {
				if c.file != at.file || at.line < c.first || at.line > c.last {
					continue
				}
				key := inlined{&callers[i], fmt.Sprint(in.frames[:depth])}
				lines := stores[key]
				if depth == len(intact[index])-1 {
					lines = append(lines, at.line)
				}
				stores[key] = lines
			}
		}
	}
	for c, lines := range stores {
		seen[c.caller] = true
		for _, line := range c.stores {
			if i := slices.Index(lines, line); i >= 0 {
				lines = slices.Delete(lines, i, i+1)
			} else {
				found = append(found, fmt.Sprintf("%v lacks its store or its load in %s", site{c.file, line}, f[0].function()))
			}
		}
	}
	return found
}

// moved checks that no plain store has changed places with another write or an atomic load of its basic block.
func (f function) moved() (found []string) {
	targets := map[uint64]bool{}
	for _, in := range f {
		if offset, jumps := in.Args[0].(x86asm.Rel); jumps {
			targets[in.pc+uint64(in.Len)+uint64(offset)] = true
		}
	}
	var accesses []int // of the block so far
	plain := f.plainStores()
	for i, in := range f {
		if _, jumps := in.Args[0].(x86asm.Rel); targets[in.pc] || jumps && in.Op != x86asm.CALL || in.Op == x86asm.RET {
			accesses = nil
		}
		if !in.writes() && !in.isAtomicLoad() {
			continue
		}
		for _, earlier := range accesses {
			if (plain[i] != nil || plain[earlier] != nil) && follows(f[earlier].frames, in.frames) {
				found = append(found, fmt.Sprintf("%v\ncomes before\n%v", f[earlier], in))
			}
		}
		accesses = append(accesses, i)
	}
	return found
}

// follows reports whether the source has a after b. Calls of different functions on one line have no known order.
func follows(a, b []frame) bool {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return a[i].function == b[i].function && a[i].line > b[i].line
		}
	}
	return false
}

// compare returns the differences between the plain stores of the source and those of the machine code.
func compare(callers []caller, code []function) (found []string) {
	seen := map[*caller]bool{}
	for _, f := range code {
		found = slices.Concat(found, f.deleted(callers, seen), f.moved())
	}
	for i, c := range callers {
		if !seen[&callers[i]] {
			found = append(found, fmt.Sprintf("%v is not in this program; let a test use it", site{c.file, c.stores[0]}))
		}
	}
	return found
}

// TestPlainStores checks that the compiler has not deleted, merged, split or reordered any call of StorePlain.
func TestPlainStores(t *testing.T) {
	callers := callersInSource(t)
	for _, difference := range compare(callers, productCode(t)) {
		t.Error(difference)
	}
	t.Logf("compared %d functions with their machine code from %s", len(callers), runtime.Version())
}

package benchsource

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/token"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

// A Function is a function or method in one version of some packages.
type Function struct {
	// Key is equal for the two versions of a function, even if it was renamed or moved.
	Key string
	// Changed is set if the function is new, or if its code differs in more than the names of
	// functions. That includes the constants, variables and types that it names.
	Changed bool

	dir, name, simpleName string
	from, to              int // lines
	declaration
}

// Functions holds the functions of one version, by file.
type Functions map[string][]*Function

// At returns the function that contains a line, or nil.
func (all Functions) At(file string, line int) *Function {
	for _, f := range all[file] {
		if f.from <= line && line <= f.to {
			return f
		}
	}
	return nil
}

// PairFunctions reads the Go files in some folders of two trees, and pairs their functions. The names
// of folders and files are slash-separated, and relative to the trees.
func PairFunctions(trees [2]fs.FS, dirs []string) (versions [2]Functions) {
	var byName [2]map[string]*Function
	var values [2]map[string]string
	for side, tree := range trees {
		versions[side], byName[side], values[side] = Functions{}, map[string]*Function{}, map[string]string{}
		for _, dir := range dirs {
			versions[side].read(tree, dir, values[side])
		}
		for _, file := range slices.Sorted(maps.Keys(versions[side])) {
			for _, f := range versions[side][file] {
				if f.Key = f.dir + " " + f.name; byName[side][f.Key] != nil { // init, or another build tag
					f.Key += " " + file
				}
				byName[side][f.Key] = f
			}
		}
	}
	renamed := pairRenamed(byName[0], byName[1])
	for key, f := range byName[1] {
		f.Changed = byName[0][key] == nil || !slices.EqualFunc(strings.Fields(byName[0][key].tokens), strings.Fields(f.tokens), func(was, is string) bool {
			return was == is || renamed[[2]string{was, is}]
		}) || slices.ContainsFunc(f.names, func(name string) bool { return values[0][f.dir+" "+name] != values[1][f.dir+" "+name] })
	}
	return versions
}

// read adds the functions of a folder, and the tokens of its other declarations to values. It leaves
// out a file that does not parse.
func (all Functions) read(tree fs.FS, dir string, values map[string]string) {
	entries, _ := fs.ReadDir(tree, dir) // a missing folder has none
	for _, entry := range entries {
		file := path.Join(dir, entry.Name())
		if path.Ext(file) != ".go" {
			continue
		}
		source, _ := fs.ReadFile(tree, file)
		declarations(file, source, func(name string, node ast.Node, d declaration) {
			decl, ok := node.(*ast.FuncDecl)
			if !ok {
				values[dir+" "+name] += d.tokens
				return
			}
			if decl.Recv != nil {
				name += "." + decl.Name.Name
			}
			lines := bytes.Count(source[d.at.Offset:][:node.End()-node.Pos()], []byte("\n"))
			all[file] = append(all[file], &Function{dir: dir, name: name, simpleName: decl.Name.Name, from: d.at.Line, to: d.at.Line + lines, declaration: d})
		})
	}
}

// leastSimilarity is the share of its code that a renamed function has kept.
const leastSimilarity = 0.6

// pairRenamed gives each function that is gone the key of the most similar new one, the best pairs
// first. It returns the tokens of their old and new names.
func pairRenamed(before, after map[string]*Function) (renamed map[[2]string]bool) {
	type pair struct {
		was, is    *Function
		similarity float64
	}
	var pairs []pair
	added := map[*Function]map[[2]string]int{}
	for key, is := range after {
		if before[key] == nil {
			added[is] = is.bigrams()
		}
	}
	for key, was := range before {
		if after[key] != nil {
			continue
		}
		old := was.bigrams()
		for is, bigrams := range added {
			pairs = append(pairs, pair{was, is, similarity(old, bigrams)})
		}
	}
	slices.SortFunc(pairs, func(x, y pair) int {
		return cmp.Or(cmp.Compare(y.similarity, x.similarity), cmp.Compare(x.is.Key, y.is.Key), cmp.Compare(x.was.Key, y.was.Key))
	})
	renamed = map[[2]string]bool{}
	for _, p := range pairs {
		if p.similarity >= leastSimilarity && before[p.is.Key] == nil && after[p.was.Key] == nil {
			p.was.Key, before[p.is.Key] = p.is.Key, p.was
			renamed[[2]string{p.was.nameToken(), p.is.nameToken()}] = true
		}
	}
	return renamed
}

func (f *Function) nameToken() string { return token.IDENT.String() + f.simpleName }

// bigrams counts the pairs of adjacent tokens, without the function's own name.
func (f *Function) bigrams() map[[2]string]int {
	counts := map[[2]string]int{}
	tokens := slices.DeleteFunc(strings.Fields(f.tokens), func(t string) bool { return t == f.nameToken() })
	for i := 1; i < len(tokens); i++ {
		counts[[2]string(tokens[i-1:])]++
	}
	return counts
}

// similarity is the Dice coefficient of two multisets.
func similarity(a, b map[[2]string]int) float64 {
	shared, total := 0, 0
	for bigram, n := range a {
		shared, total = shared+min(n, b[bigram]), total+n
	}
	for _, n := range b {
		total += n
	}
	return 2 * float64(shared) / float64(max(total, 1))
}

// Package reach finds the benchmarks that can reach a change, by comparing the compiled symbols of two test binaries.
//
// For example, a change turns "const batch = 8" into 80. No function's source has changed, but the bytes of Work have.
// BenchmarkWork has a relocation to Work, so it reaches the change. BenchmarkOther has no path to Work.
//
// Code can only use an address that a relocation has given to it, or to code that ran before it. So the comparison
// follows all relocations, whether or not their instructions run. That covers function values. A benchmark runs alone
// in its process, so the only earlier code is that of the package initializers and of TestMain.
//
// The exception is a type descriptor's table of methods. Only interfaces and reflection read it, and both start from a
// value in an interface. So, as in the linker, the table counts only if the type can get into an interface:
//
//   - A reached function converts it, which the compiler marks with R_USEIFACE.
//   - Reached data refers to it, such as an itab, a generic dictionary or a variable.
//   - The descriptor of such a type refers to it. Reflection can derive elements, fields, pointers and signatures.
//
// All its methods count then, because the listings lack the calls of unchanged packages such as fmt. Those packages
// cannot convert a listed type on their own: they cannot name it, and their generic code is compiled with its user. If
// an initializer converts a type, it may call the methods or leave the value to any benchmark, so the initialization
// reaches them. The rest of a descriptor always counts, because allocation, maps and the Go GC read it. A package that
// reads the runtime's list of types can convert any of them, so the caller must set [Change.AllMethods] for it.
//
// Code that can start a process may build and run any program of the repository, or start its own test binary with
// other flags. So it counts as reaching the change. [Change.Opener] finds the code that can open a file in the same way.
//
// Addresses are not compared. A change can still move a variable next to a contended one.
package reach

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// A Change is the difference between two test binaries of a package.
type Change struct {
	AllMethods bool // the methods of every reached type count; set it before the first query
	// ReadsNoFiles has the listed packages that open no file of the repository. Set it before the first query.
	ReadsNoFiles map[string]bool

	pkg     string
	sides   [2]Listing
	without map[string]*comparison // by the packages that are left out

	openers map[access]map[string]string // for each symbol that reaches code with an access, the nearest such code
	startUp []string                     // the initializers and TestMain, once openers is set
}

// Compare takes the listings of both sides. They must have each linked package that has changed, or that can refer to
// such a package. Outside the standard library, they must also have each package that can start a process or open a
// file. All symbols that they lack count as equal.
func Compare(pkg string, sides [2]Listing) *Change {
	return &Change{pkg: pkg, sides: sides, without: map[string]*comparison{}}
}

// Reaches reports whether a benchmark function reaches the change, and whether the initialization of its process does.
// A function that either listing lacks counts as changed.
//
// The caller may know of packages that are linked but never called. Only their initializers count then. Each path in
// uncalled includes the packages below it.
func (c *Change) Reaches(function string, uncalled []string) (itself, initialization bool) {
	x := c.leavingOut(uncalled)
	roots := c.declared(function)
	listed := slices.ContainsFunc(roots, func(name string) bool { return len(x.sides[0][name]) > 0 })
	return !listed || x.differs(roots), x.initialization
}

// Functions returns the symbols of the changed functions that a benchmark function reaches, the nearest first. If there
// are none, it returns those that the initialization reaches. Changed data counts for the nearest function that refers
// to it, and such functions come last. The compiler's wrappers are left out.
func (c *Change) Functions(function string, uncalled []string) []string {
	x := c.leavingOut(uncalled)
	names := x.changed(c.declared(function))
	if len(names) == 0 {
		names = x.changed(x.roots)
	}
	if len(names) == 0 && x.initialization {
		all := c.leavingOut(nil)
		names = all.changed(all.roots)
	}
	return names
}

// declared returns the names that a function has in the package's internal and external tests.
func (c *Change) declared(function string) []string {
	return []string{qualified(c.pkg, function), qualified(c.pkg+"_test", function)}
}

func (c *Change) leavingOut(uncalled []string) *comparison {
	key := strings.Join(uncalled, " ")
	if x := c.without[key]; x != nil {
		return x
	}
	x := &comparison{sides: [2]program{{}, {}}, equal: map[pair]bool{}, partners: [2]map[string]string{{}, {}}}
	roots, uncalledRoots := c.declared("TestMain"), []string(nil)
	for side, listing := range c.sides {
		for _, pkg := range slices.Sorted(maps.Keys(listing)) {
			path, _, _ := strings.Cut(pkg, " ")
			if slices.ContainsFunc(uncalled, func(top string) bool { return strings.HasPrefix(path+"/", top+"/") }) {
				uncalledRoots = append(uncalledRoots, initializers(listing[pkg])...)
				continue
			}
			roots = append(roots, initializers(listing[pkg])...)
			x.sides[side].link(listing[pkg])
		}
		if c.AllMethods {
			x.sides[side].boxAll()
		}
		x.sides[side][childProcess] = []*symbol{{sum: uint64(side)}}
	}
	x.roots = roots
	x.initialization = x.differs(roots) || len(uncalledRoots) > 0 && c.leavingOut(nil).differs(uncalledRoots)
	c.without[key] = x
	return x
}

// initializers returns the symbol that lists a package's init functions, unless that list is empty.
func initializers(symbols []*symbol) (names []string) {
	for _, s := range symbols {
		if strings.HasSuffix(s.name, "..inittask") && len(s.targets) > 0 {
			names = append(names, s.name)
		}
	}
	return names
}

// A program has the distinct definitions of each name, sorted by checksum. For example, each package that uses an
// instance of a generic function defines it, and an assembly function has the same name as its ABI wrapper.
type program map[string][]*symbol

func (p program) link(symbols []*symbol) {
	for _, s := range symbols {
		at, found := slices.BinarySearchFunc(p[s.name], s, func(a, b *symbol) int {
			return cmp.Or(cmp.Compare(a.sum, b.sum), slices.Compare(a.targets, b.targets),
				slices.Compare(a.implied, b.implied))
		})
		if !found {
			p[s.name] = slices.Insert(p[s.name], at, s)
		}
	}
}

// boxAll gives every type descriptor its methods.
func (p program) boxAll() {
	for name, complete := range p {
		if plain, ok := strings.CutPrefix(name, boxed); ok {
			p[plain] = complete
		}
	}
}

// A pair is the targets of one relocation on both sides. Their names can differ in the compiler's numbering.
type pair [2]string

type comparison struct {
	sides          [2]program
	roots          []string             // the initializers and TestMain
	equal          map[pair]bool        // they reach no difference
	partners       [2]map[string]string // the first name that each side's name was paired with
	initialization bool                 // an initializer or TestMain reaches one
}

// oneToOne reports whether neither name has another partner. Otherwise two objects have become one, or the reverse.
func (x *comparison) oneToOne(p pair) bool {
	for side, partners := range x.partners {
		if partners[p[side]] = cmp.Or(partners[p[side]], p[1-side]); partners[p[side]] != p[1-side] {
			return false
		}
	}
	return true
}

// follow reports whether both sides define a pair equally, and visits the pairs that it refers to. The relocations of
// equal definitions are paired in step, and everything else by name.
func (x *comparison) follow(p pair, visit func(pair)) (same bool) {
	a, b := x.sides[0][p[0]], x.sides[1][p[1]]
	same = slices.EqualFunc(a, b, func(a, b *symbol) bool { return a.sum == b.sum }) && (len(a) > 0 || p[0] == p[1])
	for i, s := range b {
		for k, name := range s.targets {
			if same {
				visit(pair{a[i].targets[k], name})
			} else {
				visit(pair{name, name})
			}
		}
	}
	for _, s := range slices.Concat(b, a) {
		for _, name := range s.implied {
			visit(pair{name, name})
		}
	}
	return same
}

// differs reports whether the roots reach a difference.
func (x *comparison) differs(roots []string) bool {
	var todo []pair
	for _, name := range roots {
		todo = append(todo, pair{name, name})
	}
	seen := map[pair]bool{}
	for ; len(todo) > 0; todo = todo[1:] {
		p := todo[0]
		if seen[p] || x.equal[p] {
			continue
		}
		seen[p] = true
		if !x.oneToOne(p) || !x.follow(p, func(next pair) { todo = append(todo, next) }) {
			return true
		}
	}
	maps.Copy(x.equal, seen)
	return false
}

// changed is like differs, but goes on below each difference, and returns the functions that have one.
func (x *comparison) changed(roots []string) []string {
	var todo []pair
	var inCode, inData []string
	owners := map[pair]string{} // the last function on the shortest path
	for _, name := range roots {
		todo, owners[pair{name, name}] = append(todo, pair{name, name}), ""
	}
	for ; len(todo) > 0; todo = todo[1:] {
		p, owner := todo[0], owners[todo[0]]
		b := x.sides[1][p[1]]
		if slices.ContainsFunc(b, func(s *symbol) bool { return s.function && !s.wrapper }) {
			owner = p[1]
		} else if len(b) > 0 && b[0].wrapper {
			owner = ""
		}
		same := x.follow(p, func(next pair) {
			if _, seen := owners[next]; !seen {
				todo, owners[next] = append(todo, next), owner
			}
		})
		if !same && owner == p[1] {
			inCode = append(inCode, owner)
		} else if !same && p[1] != childProcess {
			inData = append(inData, owner)
		}
	}
	listed := map[string]bool{"": true}
	return slices.DeleteFunc(append(inCode, inData...), func(name string) bool {
		defer func() { listed[name] = true }()
		return listed[name]
	})
}

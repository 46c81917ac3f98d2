// Package mutation keeps mutants out of the source that they mutate. A mutant is a
// small named edit in a .mutants file:
//
//	# A comment.
//	mutant epoch/push-overwrites -- a push stores its bound unconditionally
//	killers explore=snapshot; stress
//	@ push
//	  raised := New(w.State(), csn)
//	- ok := c.CompareAndSwap(w, raised)
//	+ c.Store(raised)
//	+ ok := true
//
// The description and the killers are optional. Each @ line starts a hunk in a
// function, method or package variable. As in a diff, a line is kept (space),
// removed (-) or added (+). The kept and removed lines must match exactly one place
// in that declaration; indentation, blank lines and the source's comments are ignored.
// "@ clock/Clock.Now" names a declaration in an internal package.
//
// An [Overlay] replaces a package with one file in which package fault selects a mutant at run
// time, so that one build serves all of them and nothing is written to the source tree.
package mutation

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"
)

// A Mutant is a named edit of one package.
type Mutant struct {
	Name    string
	About   string
	Killers []string // checks known to detect it; the caller defines their meaning
	hunks   []hunk
}

// A hunk replaces consecutive lines of a declaration.
type hunk struct {
	where    string // file and line of the hunk
	decl     string // "name" or "Receiver.name"
	old, new []string
}

// Read returns the mutants of the files that match a glob pattern.
func Read(files fs.FS, pattern string) (all []Mutant, err error) {
	names, err := fs.Glob(files, pattern)
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		text, err := fs.ReadFile(files, name)
		if err != nil {
			return nil, err
		}
		mutants, err := parse(name, text)
		if err != nil {
			return nil, err
		}
		all = append(all, mutants...)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("no mutants in %s: check the path", pattern)
	}
	return all, nil
}

func parse(file string, text []byte) ([]Mutant, error) {
	var all []Mutant
	for i, line := range strings.Split(strings.TrimPrefix(string(text), "\ufeff"), "\n") {
		where := fmt.Sprintf("%s:%d", file, i+1)
		line = strings.TrimRight(line, " \t\r")
		switch header, isHeader := strings.CutPrefix(line, "mutant "); {
		case line == "" || line[0] == '#':
		case isHeader:
			name, about, _ := strings.Cut(header, " -- ")
			all = append(all, Mutant{Name: name, About: about})
		case len(all) == 0 || !all[len(all)-1].parseLine(where, line):
			return nil, fmt.Errorf(`%s: unexpected %q: write "mutant NAME", then "@ FUNCTION", then lines that start with -, + or a space`, where, line)
		}
	}
	return all, nil
}

// parseLine adds a line to m, and reports whether it is valid there.
func (m *Mutant) parseLine(where, line string) bool {
	if killers, ok := strings.CutPrefix(line, "killers "); ok {
		m.Killers = append(m.Killers, strings.Split(killers, "; ")...)
		return true
	}
	sign, code := line[0], normalize(line[1:])
	if sign == '@' {
		m.hunks = append(m.hunks, hunk{where: where, decl: code})
		return true
	}
	if len(m.hunks) == 0 || sign != ' ' && sign != '-' && sign != '+' {
		return false
	}
	h := &m.hunks[len(m.hunks)-1]
	if sign != '+' {
		h.old = append(h.old, code)
	}
	if sign != '-' {
		h.new = append(h.new, strings.TrimSpace(line[1:]))
	}
	return true
}

// split distributes the hunks of mutants over a package and its internal packages. A hunk in
// "p/name" goes to the key p if that is one of internal, and every other hunk to the key "".
func split(mutants []Mutant, internal []string) map[string][]Mutant {
	parts := map[string][]Mutant{}
	for _, m := range mutants {
		hunks := map[string][]hunk{}
		if len(m.hunks) == 0 {
			hunks[""] = nil // for generate to report
		}
		for _, h := range m.hunks {
			p, decl, _ := strings.Cut(h.decl, "/")
			if !slices.Contains(internal, p) {
				p, decl = "", h.decl
			}
			h.decl = decl
			hunks[p] = append(hunks[p], h)
		}
		for p := range hunks {
			m.hunks = hunks[p]
			parts[p] = append(parts[p], m)
		}
	}
	return parts
}

// normalize removes indentation and alignment.
func normalize(line string) string { return strings.Join(strings.Fields(line), " ") }

// apply returns the lines of a declaration with h applied.
func (h *hunk) apply(lines []string) ([]string, error) {
	same := func(line, old string) bool { return normalize(line) == old }
	if slices.EqualFunc(h.new, h.old, same) {
		return nil, fmt.Errorf("the hunk changes nothing in %s: add a line that starts with - or +", h.decl)
	}
	var found []int
	for i := 0; i+len(h.old) <= len(lines); i++ {
		if slices.EqualFunc(lines[i:i+len(h.old)], h.old, same) {
			found = append(found, i)
		}
	}
	if len(found) != 1 {
		return nil, fmt.Errorf("the hunk matches %d places in %s: copy whole lines from the source, without comments, until it matches one", len(found), h.decl)
	}
	return slices.Concat(lines[:found[0]], h.new, lines[found[0]+len(h.old):]), nil
}

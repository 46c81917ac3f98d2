package gate

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"xidlab/harness/gate/internal/benchout"
	"xidlab/harness/gate/internal/benchsource"
	"xidlab/internal/format"
)

// packageFacts is what the sources and the listing showed about a package.
type packageFacts struct {
	tests   [2]benchsource.Package
	sources [2]uint64       // a checksum of the Go files that each side links
	linked  map[string]bool // their folders in the repository
	units   benchout.Units

	opened    []string // the repository's files that a benchmark of either side opened
	unwatched bool     // opened may be incomplete
	identical bool     // binaries and data are equal

	goroutines map[string]bool // the benchmark functions that start some; nil before a trace
}

func (e *Experiment) facts(pkg string) *packageFacts {
	if e.packageFacts == nil {
		e.packageFacts = map[string]*packageFacts{}
	}
	if e.packageFacts[pkg] == nil {
		e.packageFacts[pkg] = &packageFacts{linked: map[string]bool{}, units: benchout.Units{}}
	}
	return e.packageFacts[pkg]
}

// inRepository returns the slash-separated name of a side's file or folder from the top of the
// repository, or "" if it is not the repository's own.
func (e *Experiment) inRepository(side Side, file string) string {
	c := e.trees[A].checkout
	if c == nil || !filepath.IsAbs(file) {
		return ""
	}
	_, cached := below(e.trees[side].goEnv.GOMODCACHE, file)
	name, ok := below([2]string{A: c.top, B: resolved(c.work)}[side], resolved(file))
	if name = filepath.ToSlash(name); !ok || cached || strings.HasPrefix(name, ".git/") || strings.Contains("/"+name, "/vendor/") {
		return ""
	}
	return name
}

var moduleVersion = regexp.MustCompile(`@[^/]*`)

// locate is inRepository for a file name in a binary, which may have been built with -trimpath.
func (e *Experiment) locate(side Side, file string) string {
	if dir, ok := e.trees[side].folders[moduleVersion.ReplaceAllString(path.Dir(file), "")]; ok {
		file = filepath.Join(dir, path.Base(file))
	}
	return e.inRepository(side, file)
}

// describeSource sets the position of the benchmark, and notes if its own code changed.
func (e *Experiment) describeSource(r *Report) {
	tests, name := e.facts(r.Package).tests, function(r.Bench)
	at, before := tests[B].Position(name), tests[A].Position(name)
	if !at.IsValid() {
		return
	}
	if r.File = e.inRepository(B, at.Filename); r.File != "" {
		r.Line = at.Line
	}
	if files := benchsource.Changed(tests[A], tests[B], name); len(files) > 0 && before.IsValid() {
		r.Notes = append(r.Notes, "the benchmark's source changed ("+format.First(files, 3)+")")
	}
}

var toolchainLine = regexp.MustCompile(`(?m)^\s*toolchain\s+([^\s/]+)`)

// compareToolchains notes a change of the toolchain line, which has no effect on either side.
func (e *Experiment) compareToolchains() {
	line := func(file string) string {
		data, _ := os.ReadFile(file) // a missing file has no such line
		if m := toolchainLine.FindSubmatch(data); m != nil {
			return string(m[1])
		}
		return "none"
	}
	a, b := e.trees[A].goEnv, e.trees[B].goEnv
	for _, files := range [][2]string{{a.GOMOD, b.GOMOD}, {a.GOWORK, b.GOWORK}} {
		if was, is := line(files[A]), line(files[B]); was != is {
			e.note(fmt.Sprintf("the toolchain line changed from %s to %s, which is not measured: both sides are built with %s; run go test -bench with each, and use xbench compare", was, is, b.GOVERSION))
		}
	}
}

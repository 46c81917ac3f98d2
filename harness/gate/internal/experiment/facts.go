package experiment

import (
	"xidlab/harness/gate/internal/benchout"
	"xidlab/harness/gate/internal/benchsource"
	"xidlab/harness/gate/internal/build"
	"xidlab/harness/gate/internal/reach"
	"xidlab/internal/format"
)

// packageFacts is what the binaries and the listing showed about a package.
type packageFacts struct {
	units     benchout.Units
	identical bool             // its binaries and testdata are equal
	access    build.FileAccess // of its test binaries
	change    *reach.Change    // between its binaries; nil if they were not compared
}

func (e *Experiment) facts(pkg string) *packageFacts {
	if e.packageFacts == nil {
		e.packageFacts = map[string]*packageFacts{}
	}
	if e.packageFacts[pkg] == nil {
		e.packageFacts[pkg] = &packageFacts{units: benchout.Units{}}
	}
	return e.packageFacts[pkg]
}

// describeSource sets the position of the benchmark, and notes if its own code changed.
func (e *Experiment) describeSource(r *Report) {
	sides, name := e.sides.Pair(r.Package).Sides, function(r.Bench)
	tests := [2]benchsource.Package{sides[A].Source, sides[B].Source}
	at, before := tests[B].Position(name), tests[A].Position(name)
	if !at.IsValid() {
		return
	}
	if r.File = e.sides.Trees[B].InRepository(at.Filename); r.File != "" {
		r.Line = at.Line
	}
	if files := benchsource.Changed(tests[A], tests[B], name); len(files) > 0 && before.IsValid() {
		r.Notes = append(r.Notes, "the benchmark's source changed ("+format.First(files, 3)+")")
	}
}

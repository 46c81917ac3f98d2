package experiment

import (
	"fmt"
	"slices"

	"xidlab/internal/format"
)

// culprit returns the function of the repository that grew most, in time or else in allocations, or nil.
func (b *Report) culprit() *Growth {
	for _, p := range []*Profile{b.Profile, b.MemoryProfile} {
		if p != nil && len(p.Grew) > 0 && p.Grew[0].File != "" {
			return &p.Grew[0]
		}
	}
	return nil
}

// position returns the line that grew most, or else the benchmark's declaration.
func (b *Report) position() (file string, line int) {
	if g := b.culprit(); g != nil {
		return g.File, g.Line
	}
	return b.File, b.Line
}

// place ends the sentence on a FAIL with the best known location of its cause.
func (b *Report) place() string {
	switch g := b.culprit(); {
	case g != nil && g.Callee != "":
		return fmt.Sprintf(", in %s, called by %s, %s:%d", g.Callee, g.Function, g.File, g.Line)
	case g != nil:
		return fmt.Sprintf(", in %s, %s:%d", g.Function, g.File, g.Line)
	case len(b.Changed) > 0:
		return ", and reaches changed code in " + format.First(b.Changed, 2)
	case b.Profile != nil && len(b.Profile.Grew) > 0 && // time in another process is in no profile
		(b.Profile.Unit != timeUnit || 10*(b.Profile.Grew[0].B-b.Profile.Grew[0].A) > b.slowdown()*b.Nanos[A]):
		return ", in " + b.Profile.Grew[0].Function
	}
	return ""
}

// why returns the explanation of a FAIL. It has no lines if nothing is known.
func (o outcome) why() (heading string, lines []string) {
	heading = fmt.Sprintf("What grew in %s (%s), estimated from profiles:", o.name(), o.Package)
	if o.Profile == nil {
		heading = fmt.Sprintf("What changed in %s (%s):", o.name(), o.Package)
	}
	if lines = slices.Concat(o.Profile.lines(), o.MemoryProfile.lines()); len(o.Changed) > 0 {
		lines = append(lines, "it reaches changed code in "+format.First(o.Changed, mostGrown))
	}
	return heading, lines
}

// lines describes a profile, which may be nil.
func (p *Profile) lines() (lines []string) {
	if p == nil {
		return nil
	}
	for _, g := range p.Grew {
		name := g.Function
		if g.Was != "" {
			name += " (was " + g.Was + ")"
		}
		line := fmt.Sprintf("%s: %s → %s %s", name, grouped(g.A), grouped(g.B), p.Unit)
		if g.Callee != "" {
			line += ", mainly in " + g.Callee
		}
		if g.Unchanged {
			line += "; its own code is unchanged"
		}
		if g.File != "" {
			line += fmt.Sprintf(" (%s:%d)", g.File, g.Line)
		}
		lines = append(lines, line)
	}
	if len(lines) == 0 {
		lines = []string{"no function beyond the sampling error; the cost may be spread out, or be time spent waiting"}
	}
	return append(lines, format.Command([]string{"go", "tool", "pprof", "-top", "-diff_base", p.Files[A], p.Files[B]}))
}

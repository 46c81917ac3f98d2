package scorecard

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/harness/summary"
	"xidlab/internal/format"
)

// An engine whose rows have only commit timestamps cannot adopt a design that needs xids there. If the user has brought
// such an engine, the recommendation therefore chooses within its class. Otherwise that class comes second.

const ifTimestamps = " if your rows have commit timestamps and no xids"

func (l *Line) hasTimestamps() bool { return l.Timestamps }

func (l *Line) isUsersEngine() bool { return l.Timestamps && l.Adapted }

// adoptable returns the card with the choice that the user can adopt.
func (c *Card) adoptable() *Card {
	if c.condition != "" || !slices.ContainsFunc(c.Lines, (*Line).isUsersEngine) {
		return c
	}
	ch := c.choose(only(c.Lines, (*Line).hasTimestamps))
	if ch.leader() == nil {
		return c
	}
	if ch.outcome == allTie { // but not with the other class
		ch.outcome = decided
	}
	own := *c
	own.choice, own.condition = ch, ifTimestamps
	return &own
}

// rivals returns the lines with which the choice competes.
func (c *Card) rivals() []*Line {
	return only(c.Lines, func(l *Line) bool { return c.condition == "" || l.Timestamps })
}

// otherClass compares the choice with the best design of the other class, if the run has both.
func (c *Card) otherClass() string {
	leader, class := c.choice.leader(), only(c.Lines, (*Line).hasTimestamps)
	if leader == nil || len(class) == 0 || leader.Timestamps && c.condition == "" {
		return ""
	}
	if c.condition == "" {
		text, best := leader.Variant+" needs xids in the rows", c.choose(class).leader()
		if best != nil && best.hasFigure() {
			text += "; without them, choose " + best.Variant
		}
		return text + "."
	}
	best, features := c.bestWithXids(), ""
	if best != nil && best.hasAllFeatures() && !leader.Adapted { // a user's engine may do more than its adapter
		features = " and more features"
	}
	if ratio := c.against(best, leader); ratio != "" {
		return fmt.Sprintf("%s has %s%s, but needs xids in the rows.", best.Variant, ratio, features)
	}
	return ""
}

// bestWithXids prefers the designs with all features. It returns nil if none with xids is left.
func (c *Card) bestWithXids() *Line {
	others := only(c.Lines, func(l *Line) bool { return !l.Timestamps && l.hasFigure() })
	return cmp.Or(c.choose(only(others, (*Line).hasAllFeatures)).leader(), c.choose(others).leader())
}

// xidsNeeded stands for otherClass in a sweep, which has no single ratio.
func (c *Card) xidsNeeded() string {
	class := names(only(c.Lines, (*Line).hasTimestamps))
	if len(class) == 0 || len(class) == len(c.Lines) {
		return ""
	}
	return "All variants but " + format.List(class, "and") + " need xids in the rows."
}

// against words the throughput of l over that of other. It is "" if l is nil, or if they share no setting.
func (c *Card) against(l, other *Line) string {
	if l == nil {
		return ""
	}
	_, basis := c.candidates([]*Line{l, other})
	if len(basis) == 0 {
		return ""
	}
	return summary.Factor(c.lead(l, other, basis).Median) + "× the throughput of " + other.Variant
}

// addPipeline says how to get the built-in design of the user's class into a run that lacks it.
func (c *Card) addPipeline() string {
	const builtIn = "pipeline"
	switch l := c.Line(builtIn); {
	case c.condition == "", l != nil && !l.Adapted:
		return ""
	case l != nil:
		return "Your engine replaces the built-in " + builtIn + "; to compare them, rename it with -with NAME=PACKAGE."
	}
	return "To compare your engine with the built-in one of its class, add " + builtIn + " to -variant."
}

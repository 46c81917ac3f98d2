package main

import (
	"fmt"
	"slices"
	"strconv"

	"xidlab/harness/costs"
	"xidlab/harness/result"
	"xidlab/internal/format"
)

// costLines returns the lines of the table of costs.
func costLines(run *result.Run) []costs.Line {
	known := func(variant string) bool { return slices.Contains(run.Variants(), variant) }
	return costs.Judge(run, costs.Variants(), known, run.Env.CPUs())
}

var costVerbs = map[string]verb{
	"costs": {"costs pass|miss|unknown|lines [variant=NAME]", func(e *engine, c *call, s style) (value, error) {
		if err := c.want("what to count"); err != nil {
			return value{}, err
		}
		f, err := e.store.runOf("costs")
		if err != nil {
			return value{}, err
		}
		variant := c.opt("variant")
		lines := slices.DeleteFunc(costLines(f.run), func(l costs.Line) bool { return l.Aim == "" || variant != "" && l.Variant != variant })
		counts := map[costs.Verdict]int{}
		for _, l := range lines {
			counts[l.Verdict]++
		}
		switch what := c.args[0]; what {
		case "pass", "miss", "unknown":
			return countValue(counts[costs.Verdict(what)], f.path), nil
		case "lines":
			return countValue(len(lines), f.path), nil
		}
		return value{}, unknown("count of costs", c.args[0], []string{"pass", "miss", "unknown", "lines"})
	}},
	"cost": {`cost "OPERATION" VARIANT ns|multiple threads=N`, func(e *engine, c *call, s style) (value, error) {
		if err := c.want("an operation", "a variant", "what of it"); err != nil {
			return value{}, err
		}
		f, err := e.store.runOf("costs")
		if err != nil {
			return value{}, err
		}
		threads := c.opt("threads")
		var there []string
		for _, l := range costLines(f.run) {
			there = append(there, fmt.Sprintf("%q of %s threads=%d", l.Operation, l.Variant, l.Threads))
			if l.Operation != c.args[0] || l.Variant != c.args[1] || strconv.Itoa(l.Threads) != threads {
				continue
			}
			v, err := costOf(l, c.args[2], s)
			v.from = []string{f.path}
			return v, err
		}
		return value{}, unknown("line of costs", fmt.Sprintf("%q of %s threads=%s", c.args[0], c.args[1], threads), there)
	}},
}

func costOf(l costs.Line, what string, s style) (v value, err error) {
	switch what {
	case "ns":
		v = numValue(l.NsPerOp, s.ns(l.NsPerOp))
	case "multiple":
		v = numValue(l.Multiple, s.number(l.Multiple))
	default:
		return v, unknown("figure of a cost", what, []string{"ns", "multiple"})
	}
	if l.NsPerOp == 0 {
		return v, fmt.Errorf("there is no figure of %s of %s, %s: %s", l.Operation, l.Variant, format.Plural(l.Threads, "thread"), l.Reason)
	}
	if l.Verdict == costs.Unknown {
		v.doubt = l.Reason
	}
	return v, nil
}

package main

import (
	"slices"

	"xidlab/harness/verdict/costs"
	"xidlab/internal/measured"
)

// costLines returns the lines of the table of costs.
func costLines(run *measured.Run) []costs.Line {
	known := func(variant string) bool { return slices.Contains(run.Variants(), variant) }
	return costs.Judge(run, costs.Variants(), known, run.Env.CPUs())
}

var costVerbs = map[string]verb{
	"costs": {"costs pass|miss|unknown [variant=NAME]", func(e *engine, c *call, s style) (value, error) {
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
		}
		return value{}, unknown("count of costs", c.args[0], []string{"pass", "miss", "unknown"})
	}},
}

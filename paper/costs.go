package main

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/costs"
)

// costLines returns the lines of the table of costs.
func (e *engine) costLines() ([]costs.Line, *file, error) {
	f, err := e.store.runOf("costs")
	if err != nil {
		return nil, nil, err
	}
	known := func(variant string) bool {
		for _, r := range f.run.Rows {
			if r.Variant == variant {
				return true
			}
		}
		return false
	}
	return costs.Judge(f.run, costs.Variants(), known, f.run.Env.CPUs()), f, nil
}

func named(l costs.Line) string {
	threads := fmt.Sprintf("%d threads", l.Threads)
	if l.Threads == 1 {
		threads = "1 thread"
	}
	return l.Operation + " of " + l.Variant + ", " + threads
}

var costVerbs = map[string]verb{
	"costs": {"costs pass|miss|unknown|lines|missed|unknown-why [variant=NAME]", func(e *engine, c *call, s style) (value, error) {
		if err := c.want("what to count"); err != nil {
			return value{}, err
		}
		lines, f, err := e.costLines()
		if err != nil {
			return value{}, err
		}
		variant := c.opt("variant")
		lines = slices.DeleteFunc(lines, func(l costs.Line) bool { return l.Aim == "" || variant != "" && l.Variant != variant })
		var missed, reasons []string
		counts := map[costs.Verdict]int{}
		for _, l := range lines {
			counts[l.Verdict]++
			switch l.Verdict {
			case costs.Miss:
				missed = append(missed, named(l))
			case costs.Unknown:
				reasons = append(reasons, named(l)+" ("+l.Reason+")")
			}
		}
		switch what := c.args[0]; what {
		case "pass", "miss", "unknown":
			return countValue(counts[costs.Verdict(what)], f.path), nil
		case "lines":
			return countValue(len(lines), f.path), nil
		case "missed":
			return textValue(cmp.Or(strings.Join(missed, "; "), "none"), f.path), nil
		case "unknown-why":
			return textValue(cmp.Or(strings.Join(reasons, "; "), "none"), f.path), nil
		}
		return value{}, unknown("count of costs", c.args[0], []string{"pass", "miss", "unknown", "lines", "missed", "unknown-why"})
	}},
	"cost": {`cost "OPERATION" VARIANT ns|multiple|of-aim|aim|bytes|spread|verdict|rounds threads=N`, func(e *engine, c *call, s style) (value, error) {
		if err := c.want("an operation", "a variant", "what of it"); err != nil {
			return value{}, err
		}
		lines, f, err := e.costLines()
		if err != nil {
			return value{}, err
		}
		threads := c.opt("threads")
		var there []string
		for _, l := range lines {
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
	case "spread":
		v = numValue(l.Spread, s.percent(l.Spread))
	case "multiple":
		v = numValue(l.Multiple, s.number(l.Multiple))
	case "of-aim":
		v = numValue(l.OfAim, s.number(l.OfAim))
	case "bytes":
		v = numValue(l.Bytes, s.bytes(tidy(l.Bytes)))
	case "rounds":
		return countValue(l.Rounds), nil
	case "aim":
		return textValue(cmp.Or(l.Aim, "none")), nil
	case "verdict":
		return textValue(string(l.Verdict)), nil
	default:
		return v, unknown("figure of a cost", what, []string{"ns", "spread", "multiple", "of-aim", "aim", "bytes", "verdict", "rounds"})
	}
	if l.NsPerOp == 0 && what != "bytes" {
		return v, fmt.Errorf("there is no figure of %s: %s", named(l), l.Reason)
	}
	if l.Verdict == costs.Unknown && what != "bytes" {
		v.doubt = l.Reason
	}
	return v, nil
}

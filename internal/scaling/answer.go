package scaling

import (
	"fmt"
	"strings"

	"xidlab/harness/evidence"
	"xidlab/internal/format"
)

// Answer says how far each variant scales, in one sentence. The workload must have work.
func Answer(machines []Machine) string {
	var outcomes, clauses []string
	alike := map[string][]string{}
	for _, c := range machines[0].Curves {
		text := reachOf(c.Variant, machines).words("", len(machines))
		if alike[text] = append(alike[text], c.Variant); len(alike[text]) == 1 {
			outcomes = append(outcomes, text)
		}
	}
	for _, text := range outcomes {
		names := alike[text]
		if len(names) == 1 {
			text = reachOf(names[0], machines).words("s", len(machines))
		}
		clauses = append(clauses, format.List(names, "and")+" "+text)
	}
	x, unit := format.Duration(float64(machines[0].Curves[0].Work))
	return format.Line(fmt.Sprintf("Predicted at %.4g %s: %s.", x, unit, strings.Join(clauses, "; ")))
}

// words completes a sentence about some variants, which ran on so many machines. s ends the verbs.
func (r reach) words(s string, machines int) string {
	on := func(names ...string) string {
		if len(names) == machines {
			return ""
		}
		return " on " + format.List(names, "and")
	}
	stops := "stop" + s + " scaling at "
	if r.from < r.to {
		stops += fmt.Sprint(r.from, " to ")
	}
	if stops += format.Plural(r.to, "core") + on(r.stopsOn...); r.unsteady {
		stops += " (unsteady)"
	}
	scales := "scale" + s + " to " + format.Plural(r.scales, "core")
	if r.scales > r.to {
		stops += ", but " + scales + on(r.scalesOn)
	}
	busy := "get" + s + " no figure beyond " + format.Plural(r.busy, "core") + on(r.busyOn)
	switch {
	case 0 < r.busy && r.busy < r.from:
		return stops + ", and " + busy
	case r.from > 0:
		return stops
	case r.busy > 0:
		return busy
	case r.scales > 1:
		return scales
	}
	return "get" + s + " no answer"
}

// Scope returns the sentences that belong to each [Answer].
func Scope(machines []Machine) string {
	var names []string
	for _, m := range machines {
		names = append(names, m.Machine.Name+" up to "+format.Plural(evidence.Longest(m.Curves).Last().Cores, "core"))
	}
	return format.Line(fmt.Sprintf("This is simulated for %s on %s. "+
		"Scaling stops where twice the cores give under %v× the throughput. "+
		"The rest of your engine is assumed to scale perfectly, so any gain is an upper limit.",
		machines[0].Curves[0].Workload, format.List(names, "and"), 2*leastShare))
}

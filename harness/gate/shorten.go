package gate

import (
	"fmt"
	"strings"
)

const (
	largeSuite  = 100 // a table or summary with more rows is shortened
	mostNotices = 10  // GitHub drops the further ones of a step
)

func (b *Report) measured() bool { return b.First.N > 0 }

// isFinding reports whether a row says something about its own benchmark that a reviewer should read.
func (r *Result) isFinding(o outcome) bool {
	switch o.Verdict {
	case Fail, Error, outcomeAccepted:
		return true
	case Inconclusive:
		return o.measured()
	}
	return o.Verdict == Pass && o.remarkable(r.Rule.Threshold)
}

// shorten moves the outcomes to keep to the front, and returns their number. It keeps all unless they exceed the limit.
func shorten(all []outcome, limit int, keep func(outcome) bool) ([]outcome, int) {
	if len(all) <= limit {
		return all, len(all)
	}
	var kept, rest []outcome
	for _, o := range all {
		if keep(o) {
			kept = append(kept, o)
		} else {
			rest = append(rest, o)
		}
	}
	return append(kept, rest...), len(kept)
}

// notListed counts the outcomes that a report leaves out.
func notListed(rest []outcome) string {
	var kinds []string
	count := map[string]int{}
	for _, o := range rest {
		kind := string(o.Verdict)
		if o.Identical {
			kind += " with unchanged code"
		} else if o.Verdict == Inconclusive && !o.measured() {
			kind += " and not measured"
		}
		if count[kind]++; count[kind] == 1 {
			kinds = append(kinds, kind)
		}
	}
	for i, kind := range kinds {
		kinds[i] = fmt.Sprint(count[kind], " ", kind)
	}
	return "Not listed: " + strings.Join(kinds, ", ") + ". The flags -json and -junit list every benchmark."
}

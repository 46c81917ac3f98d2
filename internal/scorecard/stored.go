package scorecard

import (
	"slices"

	"xidlab/harness/result"
)

// A run stores each ranking on which its verdict rests, and the card prefers that to the rule in choice.go. So a change
// of that rule leaves the verdicts of these runs as they are. The rule still ranks another set of variants, such as
// the one that remains after a later check has excluded the choice.

// storedOutcomes are those that need the rule.
var storedOutcomes = map[outcome]string{decided: "decided", allTie: "all-tie", fewSamples: "few-samples"}

// Choices returns the rankings for [result.Stages.Choices].
func Choices(r *result.Run) (list []result.Choice) {
	if c := ranking(r, nil, "", &list); c != nil {
		c.Recommendation()
		c.Limits()
	}
	return list
}

// choose ranks the lines, unless the run has stored their ranking.
func (c *Card) choose(lines []*Line) choice {
	among := names(only(lines, func(l *Line) bool { return l.Objection() == "" }))
	same := func(s result.Choice) bool { return s.At == c.at && slices.Equal(s.Among, among) }
	ch, ok := choice{}, false
	if i := slices.IndexFunc(c.run.Choices, same); i >= 0 && !c.run.Partial {
		ch, ok = c.restore(c.run.Choices[i])
	}
	if !ok {
		ch = c.byRule(lines)
	}
	if word := storedOutcomes[ch.outcome]; c.record != nil && word != "" && !slices.ContainsFunc(*c.record, same) {
		s := result.Choice{At: c.at, Among: among, Outcome: word, Rounds: ch.rounds, Needed: ch.needed,
			Ranked: names(ch.ranked), Tied: names(ch.tied), Chosen: names(ch.chosen)}
		for _, setting := range ch.basis {
			s.Basis = append(s.Basis, setting.String())
		}
		*c.record = append(*c.record, s)
	}
	return ch
}

// restore reports false if s does not fit the samples of the run.
func (c *Card) restore(s result.Choice) (ch choice, ok bool) {
	for o, word := range storedOutcomes {
		if word == s.Outcome {
			ch.outcome, ok = o, true
		}
	}
	for setting := range Settings {
		if slices.Contains(s.Basis, setting.String()) {
			ch.basis = append(ch.basis, setting)
		}
	}
	find := func(variants, within []string) (lines []*Line) {
		for i, v := range variants {
			if l := c.Line(v); slices.Contains(within, v) && slices.Index(variants, v) == i && l.has(ch.basis) {
				lines = append(lines, l)
			}
		}
		ok = ok && len(lines) > 0 && len(lines) == len(variants)
		return lines
	}
	if ch.ranked = find(s.Ranked, s.Among); !ok || len(ch.ranked) < 2 || len(ch.basis) != len(s.Basis) {
		return choice{}, false
	}
	ch.tied, ch.chosen, ch.rounds, ch.needed = find(s.Tied, s.Ranked), find(s.Chosen, s.Tied), s.Rounds, s.Needed
	return ch, ok
}

package logwrap

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"xidlab/internal/spill"
)

// evidence says how clearly an event shows that its source is a server.
type evidence uint8

const (
	someText evidence = iota + 1
	aMessage
	aStatement
)

var statement = regexp.MustCompile(`(LOG: +(\w{5}: )?|,LOG,00000,"|"message": ?")(` + SourcePosition + `)?(statement: |duration: |execute )`)

func (e Event) evidence() evidence {
	switch start := e.text[:min(len(e.text), 2<<10)]; {
	case !serverMessage.MatchString(start):
		return someText
	case !statement.MatchString(start):
		return aMessage
	}
	return aStatement
}

func (e Event) isJSON() bool {
	return strings.HasPrefix(e.text, "{") && strings.Contains(e.text, `"error_severity"`)
}

// A source is what the events with one [Event].Source have in common.
type source struct {
	evidence  evidence // the strongest
	logsJSON  bool     // the first event with that evidence is from a jsonlog
	all, json tally
	ballot    ballot
	rank      int64 // in the text
}

// A tally says what some events lack.
type tally struct{ noTime, noPid, fraction bool }

func (t *tally) add(e Event) {
	*t = tally{t.noTime || e.Time.IsZero(), t.noPid || e.Pid == "", t.fraction || e.Time.Nanosecond() != 0}
}

// kept describes the events that are kept if the source is. A server that writes a jsonlog starts
// with lines on stderr, which are left out.
func (s *source) kept() tally {
	if s.logsJSON {
		return s.json
	}
	return s.all
}

// survey returns the events without repeated deliveries, and their sources.
func (c *collector) survey(isExport bool) (*spill.Queue[Event], map[string]*source, error) {
	events, sources := spill.NewQueue(c.Store, eventFields), map[string]*source{}
	repeats, n := c.repeats(), -1
	repeat, more := repeats.Next()
	for e := range c.events.Drain() {
		c.Sorting(2 * int64(c.n))
		if n++; more && repeat.event == n {
			repeat, more = repeats.Next()
			continue
		}
		if e.blank {
			c.log.Skipped.add(1, e.Line)
			continue
		}
		if err := e.convertOperatorRecord(); err != nil {
			return nil, nil, err
		}
		s := sources[e.Source]
		if s == nil {
			s = &source{}
			sources[e.Source] = s
		}
		if s.evidence < aStatement {
			if found := e.evidence(); found > s.evidence {
				s.evidence, s.logsJSON = found, e.isJSON()
			}
		}
		if s.all.add(e); e.isJSON() {
			s.json.add(e)
		}
		if isExport && c.Direction == Undecided {
			s.ballot.add(e, c.Place)
		}
		events.Add(e)
	}
	return events, sources, nil
}

// keepServers gives the log the sources that log statements. If there are none, it keeps those with
// other messages, or else all, so that the reader of the text can name the cause.
func (c *collector) keepServers(events *spill.Queue[Event], sources map[string]*source, isExport bool) {
	var needed evidence
	var whole votes
	for i, name := range slices.Sorted(maps.Keys(sources)) {
		s := sources[name]
		s.rank, needed = int64(i), max(needed, s.evidence)
		whole.add(s.ballot.votes)
	}
	l, direction := c.log, OldestFirst
	l.unsure = func(string) bool { return false }
	switch {
	case !isExport:
	case c.Direction != Undecided:
		direction = c.Direction
	default:
		var sure bool
		direction, sure = whole.decide()
		l.unsure = func(source string) bool {
			own, clear := sources[source].ballot.decide()
			return !sure || clear && own != direction
		}
	}
	l.events = spill.NewSorter(c.Store, eventFields)
	var kept tally
	place := int64(0)
	for e := range events.Drain() {
		c.Sorting(2 * int64(c.n))
		s := sources[e.Source]
		if s.evidence < needed || s.logsJSON && !e.isJSON() {
			l.Skipped.add(1, e.Line)
			continue
		}
		kept.add(e)
		place += int64(direction)
		key := spill.Key{s.rank, 0, 0, place}
		if isExport && !s.kept().noTime {
			key[1], key[2] = e.Time.Unix(), int64(e.Time.Nanosecond())
		}
		l.events.Add(key, e)
		l.Size += int64(len(e.text)) + 1
	}
	l.HasTimes, l.HasPids, l.WholeSeconds = !kept.noTime, !kept.noPid, !kept.fraction
}

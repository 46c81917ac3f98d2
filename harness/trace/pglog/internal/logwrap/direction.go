package logwrap

import (
	"cmp"
	"time"
)

// A Direction says which event of an export comes first. Events are sorted by time, so it decides
// only the order of those with equal times.
type Direction int

// The directions have the sign of the step from one event's time to the next.
const (
	NewestFirst Direction = iota - 1
	Undecided
	OldestFirst
)

// A Place is what the server's text says about a message. Fields that it lacks are zero.
type Place struct {
	Process string
	Time    time.Time
	Line    uint64 // in its process
}

// steps counts the pairs of events that show each direction.
type steps struct{ forward, backward int }

func (s *steps) count(sign int) {
	if sign > 0 {
		s.forward++
	} else if sign < 0 {
		s.backward++
	}
}

// majority returns the direction of most steps. It is clear if at least three of four agree.
// An export may consist of batches that are each in order, so some steps may disagree.
func (s steps) majority() (d Direction, clear bool) {
	return Direction(cmp.Compare(s.forward, s.backward)), s != steps{} && max(s.forward, s.backward) >= 3*min(s.forward, s.backward)
}

// votes is the evidence for a direction.
type votes struct {
	times steps // between neighbours
	ties  steps // between messages of one process to which the wrapper gives the same time
	mute  int   // such pairs that show no direction
}

func (v *votes) add(w votes) {
	v.times = steps{v.times.forward + w.times.forward, v.times.backward + w.times.backward}
	v.ties = steps{v.ties.forward + w.ties.forward, v.ties.backward + w.ties.backward}
	v.mute += w.mute
}

// decide returns the likeliest direction, and whether the evidence leaves no doubt. Ties weigh more
// than times, because they show the very order that the direction decides. That needs a quarter of
// the ties to show one, or else one swapped pair would reverse all others.
func (v votes) decide() (d Direction, sure bool) {
	byTimes, timesClear := v.times.majority()
	byTies, tiesClear := v.ties.majority()
	if tiesClear && (byTimes == byTies || 3*(v.ties.forward+v.ties.backward) >= v.mute) {
		return byTies, !timesClear || byTimes == byTies
	}
	return cmp.Or(byTimes, byTies, OldestFirst), timesClear && v.ties == steps{}
}

// A ballot collects the votes of one source.
type ballot struct {
	votes
	started bool
	time    time.Time // of the latest event

	// These describe the events with that time. Their text is read only if there are two or more.
	unread    string
	latest    Place
	processes map[string]Place
}

func (b *ballot) add(e Event, read func(string) (Place, bool)) {
	if !b.started || !e.Time.Equal(b.time) {
		if b.started {
			b.times.count(compareKnown(e.Time, b.time))
		}
		b.started, b.time, b.unread, b.latest, b.processes = true, e.Time, e.text, Place{}, nil
		return
	}
	if b.processes == nil {
		b.processes = map[string]Place{}
		b.addTie(read(b.unread))
	}
	b.addTie(read(e.text))
}

func (b *ballot) addTie(p Place, ok bool) {
	if !ok {
		return
	}
	b.times.count(compareKnown(p.Time, b.latest.Time))
	if before, ok := b.processes[p.Process]; ok && p.Process != "" {
		sign := compareKnown(p.Time, before.Time)
		if sign == 0 && p.Line != 0 && before.Line != 0 {
			sign = cmp.Compare(p.Line, before.Line)
		}
		if b.ties.count(sign); sign == 0 {
			b.mute++
		}
	}
	const most = 1 << 12 // an export without times is one long tie
	if len(b.processes) == most {
		clear(b.processes)
	}
	b.latest, b.processes[p.Process] = p, p
}

func compareKnown(a, b time.Time) int {
	if a.IsZero() || b.IsZero() {
		return 0
	}
	return a.Compare(b)
}

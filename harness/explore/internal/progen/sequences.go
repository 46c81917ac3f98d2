package progen

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

const sequenceCount, sequenceSteps = 64, 160

func sequences(has func(string) bool, seed uint64) (texts []string) {
	for i := range uint64(sequenceCount) {
		texts = append(texts, newSequence(has, rand.New(rand.NewPCG(seed, i))))
	}
	return texts
}

// A sequence is a random program that keeps a few transactions, guards and pins alive at all times.
type sequence struct {
	*rand.Rand
	calls                            []string
	open, finished                   []string
	snapshots, guards, pins          []string
	mostOpen, mostGuards, oldestOdds int
}

var steps = []struct {
	needs  string
	weight int
	do     func(*sequence)
}{
	{"Commit", 8, func(s *sequence) { s.turnOver("Commit") }},
	{"Rollback", 2, func(s *sequence) { s.turnOver("Rollback") }},
	{"AllocateCommitted", 2, func(s *sequence) { s.define(&s.finished, "x", "AllocateCommitted") }},
	{"Snapshot", 1, func(s *sequence) { s.define(&s.snapshots, "s", "Snapshot", s.recent(s.open)) }},
	{"Retain", 3, func(s *sequence) { s.retain("Retain", s.recent(s.open)) }},
	{"RetainSnapshot", 1, func(s *sequence) { s.retain("RetainSnapshot", s.recent(s.snapshots)) }},
	{"OldestRequired", 3, func(s *sequence) { s.call("OldestRequired") }},
	{"CheckpointProjection", 1, func(s *sequence) { s.call("CheckpointProjection") }},
	{"PruneAborted", 1, func(s *sequence) { s.call("PruneAborted") }},
	{"Pin", 1, (*sequence).pin},
	{"Status", 1, func(s *sequence) { s.call("Status", s.recent(s.finished)) }},
	{"OldestActive", 1, func(s *sequence) { s.call("OldestActive") }},
}

// newSequence draws its own weights, since some states need much of one operation and none of another.
func newSequence(has func(string) bool, rng *rand.Rand) string {
	s := &sequence{Rand: rng, mostOpen: 1 + rng.IntN(6), mostGuards: 1 + rng.IntN(5), oldestOdds: 1 + rng.IntN(4)}
	urn := []func(*sequence){steps[0].do}
	for _, step := range steps {
		if weight := step.weight * rng.IntN(4); has(step.needs) {
			urn = append(urn, slices.Repeat([]func(*sequence){step.do}, weight)...)
		}
	}
	s.define(&s.snapshots, "s", "Snapshot")
	for range sequenceSteps {
		urn[s.IntN(len(urn))](s)
	}
	return strings.Join(s.calls, " ") + "; PeekNext" // only the setup may be this long
}

func (s *sequence) call(operation string, args ...string) {
	s.calls = append(s.calls, operation+"("+strings.Join(args, ",")+")")
}

func (s *sequence) define(list *[]string, prefix, operation string, args ...string) {
	name := fmt.Sprint(prefix, len(s.calls))
	*list = append(*list, name)
	s.call(name+"="+operation, args...)
}

// recent returns one of the last elements of a list, or None.
func (s *sequence) recent(list []string) string {
	if len(list) == 0 {
		return "None"
	}
	return list[len(list)-1-s.IntN(min(len(list), 12))]
}

// take removes an element of a list, often the oldest.
func (s *sequence) take(list *[]string) string {
	i := 0
	if s.IntN(s.oldestOdds) == 0 {
		i = s.IntN(len(*list))
	}
	name := (*list)[i]
	*list = slices.Delete(*list, i, i+1)
	return name
}

// turnOver begins a transaction, and finishes one if enough are open.
func (s *sequence) turnOver(finish string) {
	if s.define(&s.open, "x", "Begin"); len(s.open) >= s.mostOpen {
		x := s.take(&s.open)
		s.call(finish, x)
		s.finished = append(s.finished, x)
	}
}

// retain takes a guard, and reads through and releases one if enough are held.
func (s *sequence) retain(operation, arg string) {
	if s.define(&s.guards, "g", operation, arg); len(s.guards) > s.mostGuards {
		g := s.take(&s.guards)
		s.call("InProgress", g)
		s.call("Includes", g, s.recent(s.finished))
		s.call("Release", g)
	}
}

func (s *sequence) pin() {
	x := s.recent(slices.Concat(s.finished, s.open))
	s.call("Pin", x)
	for s.pins = append(s.pins, x); len(s.pins) > s.IntN(3); {
		s.call("Unpin", s.take(&s.pins))
	}
}

package isolation

import (
	"cmp"
	"fmt"
	"math"
	"slices"
)

// orderEvents gives the transactions their instants, all different, and their Sequence. If
// the events cannot be in the order of real time, the transactions get no instants.
func (j *jepsen) orderEvents() {
	timed := !slices.ContainsFunc(j.events, func(e event) bool { return !e.hasTime })
	indexed := !slices.ContainsFunc(j.events, func(e event) bool { return !e.hasIndex })
	repeats, inProcess := j.repeatedIndex()
	if j.sortEvents(timed, indexed && !inProcess); !timed || j.timesTie() {
		j.h.noRealTime = repeats
	}
	if reason := j.overlapInProcess(); reason != "" {
		j.h.noRealTime = reason
		j.sortEvents(false, false)
	}
	earliest := int64(math.MinInt64)
	for i, e := range j.events {
		at := max(e.time, earliest)
		earliest = at + 1
		tx := &j.h.Txns[e.txn]
		switch {
		case j.h.noRealTime != "":
			tx.Completed = 0
		case e.role == invocation:
			tx.Invoked = at
		case e.role == completion:
			tx.Completed = at
		}
		if e.inProcess {
			tx.Sequence = int64(i) + 1
		}
	}
}

func (j *jepsen) sortEvents(timed, indexed bool) {
	for i := range j.events {
		e := &j.events[i]
		if !indexed {
			e.index = e.ordinal
		}
		if !timed {
			e.time, e.fraction = e.index, 0
		}
	}
	slices.SortFunc(j.events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.time, b.time), cmp.Compare(a.fraction, b.fraction), cmp.Compare(a.index, b.index), cmp.Compare(a.ordinal, b.ordinal))
	})
}

// timesTie reports whether two of the sorted events have the same time.
func (j *jepsen) timesTie() bool {
	for i := 1; i < len(j.events); i++ {
		if a, b := j.events[i-1], j.events[i]; a.time == b.time && a.fraction == b.fraction {
			return true
		}
	}
	return false
}

// repeatedIndex describes the lowest :index that two events have, if any, and reports whether
// some process repeats an index of its own.
func (j *jepsen) repeatedIndex() (reason string, inProcess bool) {
	process := func(e event) int32 { return j.h.Txns[e.txn].Process }
	events := slices.DeleteFunc(slices.Clone(j.events), func(e event) bool { return !e.hasIndex })
	slices.SortFunc(events, func(a, b event) int {
		return cmp.Or(cmp.Compare(a.index, b.index), cmp.Compare(process(a), process(b)), cmp.Compare(a.ordinal, b.ordinal))
	})
	for i := 1; i < len(events); i++ {
		a, b := events[i-1], events[i]
		if a.index != b.index {
			continue
		}
		if inProcess = inProcess || process(a) == process(b); reason == "" {
			reason = fmt.Sprintf("line %d repeats :index %d of line %d, so :index is no real-time order; number all operations in one sequence, or give each a :time of its own",
				max(a.line, b.line), a.index, min(a.line, b.line))
		}
	}
	return reason, inProcess
}

// overlapInProcess describes the first of the sorted events at which a process runs two
// transactions at once, if any.
func (j *jepsen) overlapInProcess() string {
	running := map[int32]event{}
	completed := make([]bool, len(j.h.Txns))
	for _, e := range j.events {
		tx := &j.h.Txns[e.txn]
		switch earlier, busy := running[tx.Process]; {
		case e.role == completion:
			completed[e.txn] = true
		case e.role != invocation || !e.inProcess:
		case busy && !completed[earlier.txn]:
			return fmt.Sprintf("by :time or :index, process %d invokes a transaction in line %d before that of line %d has completed; take all from one monotonic clock",
				tx.Process, e.line, earlier.line)
		case tx.Status != Unknown:
			running[tx.Process] = e
		}
	}
	return ""
}

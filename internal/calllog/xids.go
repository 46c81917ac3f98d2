package calllog

import (
	"cmp"
	"fmt"
	"slices"

	"xidlab/core"
)

// An xidHistory looks for the first wrong result of an engine with xids.
type xidHistory struct {
	*Engine
	horizons series
	forgets  series           // of ForgetAborted, as if each had returned its bound at once
	begins   map[uint64]*Call // by xid
	ends     map[uint64]*Call // the Commit or Abort of each xid
	first    *Failure

	// A snapshot that is taken during a Commit may see it or not. But all answers must fit one order of the commits.
	racing  map[uint64][]answer     // by xid
	ordered map[[2]uint64][2]answer // a snapshot sees the first xid, and not the second
}

// An answer is a call of Sees, and the call that has taken its snapshot.
type answer struct {
	*Call
	start *Call
}

// firstUnsafeXid returns the first failure that gives a reader wrong rows, or nil. The calls must be in the order of
// their starts.
func (e *Engine) firstUnsafeXid(calls []Call) *Failure {
	h := xidHistory{Engine: e, horizons: seriesOf(calls, Discardable), begins: map[uint64]*Call{},
		ends: map[uint64]*Call{}, racing: map[uint64][]answer{}, ordered: map[[2]uint64][2]answer{}}
	var forgets []Call
	for i := range calls {
		if c := &calls[i]; c.Method == Commit || c.Method == Abort {
			h.ends[c.TS] = cmp.Or(h.ends[c.TS], c)
		} else if c.forgets > 0 {
			forgets = append(forgets, Call{Method: Discardable, TS: c.forgets, Returned: c.Called})
		}
	}
	h.forgets = seriesOf(forgets, Discardable)
	for _, begin := range seriesOf(calls, Begin).calls {
		if earlier := h.begins[begin.TS]; earlier != nil {
			h.add(NewXid, 0, begin.TS, begin, earlier)
		} else if horizon := h.horizons.reached(begin.TS+1, h.endOf(begin.TS).Called); horizon != nil {
			h.add(KeepsActive, horizon.TS, begin.TS, horizon, begin)
		}
		h.begins[begin.TS] = begin
	}
	for _, r := range Readers(calls) {
		h.checkSnapshot(r)
	}
	return h.first
}

// add notes a failure. Its calls also get the Begin of xid.
func (h *xidHistory) add(p Promise, got, xid uint64, calls ...*Call) {
	f := &Failure{Promise: p, Style: h.Style, Got: got, Other: xid}
	if begin := h.begins[xid]; begin != nil && !slices.Contains(calls, begin) {
		calls = append(calls, begin)
	}
	for _, c := range calls {
		f.Calls = append(f.Calls, *c)
	}
	if h.first == nil || f.End() < h.first.End() {
		h.first = f
	}
}

var neverEnded = Call{Method: Commit, Called: Never, Returned: Never}

func (h *xidHistory) endOf(xid uint64) *Call { return cmp.Or(h.ends[xid], &neverEnded) }

func (h *xidHistory) checkSnapshot(r Reader) {
	var racing []answer
	earlier := map[uint64]*Call{}
	for _, c := range r.answers {
		xid, end := c.TS, h.endOf(c.TS)
		switch horizon := h.horizons.reached(xid+1, r.Ended); {
		case end.Method == Abort && end.Called < c.Returned:
			if c.sees && h.KeepsAborts && h.forgets.reached(xid+1, c.Returned) == nil {
				h.add(HidesAborted, 0, xid, c, end, r.Start)
			}
		case c.sees && (end.Method == Abort || end.Called > r.Start.Returned):
			h.add(SeesOnlyCalled, 0, xid, c, r.Start)
		case !c.sees && end.Method == Commit && end.Returned < r.Start.Called:
			h.add(SeesReturned, 0, xid, c, end, r.Start)
		case !c.sees && horizon != nil && end.Method == Commit && end.Called < horizon.Returned:
			h.add(KeepsOpenReader, horizon.TS, xid, horizon, c, r.Start, end)
		case earlier[xid] != nil && earlier[xid].sees != c.sees:
			h.add(SeesOnlyApplied, 0, xid, c, earlier[xid], r.Start, end)
		case earlier[xid] == nil && end.Called < r.Start.Returned && r.Start.Called < end.Returned:
			earlier[xid], racing = c, append(racing, answer{c, r.Start})
		}
	}
	for _, a := range racing {
		h.checkOrder(a, racing)
	}
}

// checkOrder compares a with the other racing answers of its snapshot, and with those of the earlier snapshots.
func (h *xidHistory) checkOrder(a answer, same []answer) {
	if a.sees {
		h.racing[a.TS] = append(h.racing[a.TS], a)
		return
	}
	if i := slices.IndexFunc(h.racing[a.TS], func(b answer) bool { return b.start.Returned < a.start.Called }); i >= 0 {
		b := h.racing[a.TS][i]
		h.add(ReadsAscend, 0, a.TS, a.Call, b.Call, b.start, a.start)
	}
	for _, b := range same {
		if !b.sees {
			continue
		}
		if missed, seen := h.ends[a.TS], h.ends[b.TS]; missed.Returned < seen.Called {
			h.add(CommitsAscend, b.TS, a.TS, a.Call, b.Call, missed, seen, a.start)
		} else if other, ok := h.ordered[[2]uint64{a.TS, b.TS}]; ok {
			h.add(OneOrder, b.TS, a.TS, a.Call, b.Call, other[0].Call, other[1].Call)
		}
		h.ordered[[2]uint64{b.TS, a.TS}] = [2]answer{b, a}
	}
}

// gravestXidLag returns a failure of Horizon to pass a commit after which nothing was open, or nil. Of several delays
// it takes the longest.
func (e *Engine) gravestXidLag(calls []Call, lags bool) (gravest *Failure) {
	var highest, awaited *Call // commits
	var open, since int
	for i, alone := range alone(calls) {
		switch c := &calls[i]; c.Method {
		case Begin, StartRead:
			open++
		case Commit, Abort, EndRead:
			if open--; c.Method == Commit && (highest == nil || c.TS > highest.TS) {
				highest = c
			}
		case Discardable:
			if awaited == nil || c.TS > awaited.TS {
				awaited = nil
			} else if alone {
				f := broken(Advances, c, awaited)
				if f.Style, f.Further = e.Style, i-since; open == 0 && !lags {
					f.Promise, f.Further = ReachesLatest, 0
				}
				if gravest == nil || Compare(f, gravest) < 0 {
					gravest = f
				}
			}
		}
		if open == 0 && (awaited == nil || !lags) && awaited != highest {
			awaited, since = highest, i
		}
	}
	return gravest
}

// xidWords have a sentence and the usual cause for each promise of an engine with xids. The sentence's arguments are
// the horizon, the xid, another xid and the further calls.
var xidWords = map[Promise]struct{ sentence, hint string }{
	KeepsOpenReader: {"Horizon() returned %s, but an open snapshot does not see xid %[2]d. The vacuum could lose rows.",
		"The horizon must stop at the xmin of every open snapshot, and not only at the oldest active xid."},
	KeepsActive: {"Horizon() returned %s, but xid %[2]d has not ended by then. The vacuum could lose rows.",
		"The horizon must stop at the oldest active xid. If none is active, it must stop at the next xid."},
	HidesAborted: {"A snapshot sees xid %[2]d, which has aborted. Its rows would appear.",
		"Remember each abort until ForgetAborted passes it. If Abort removes the rows, delete that method."},
	ReachesLatest: {"Horizon() returned %s, but xid %[2]d has committed and nothing is open. Old rows would be kept.",
		"If nothing is open, return the next xid. Or look for a snapshot or an abort that is still counted."},
	Advances: {"Horizon() returned %s, although xid %d committed %[4]s earlier and nothing was open then.",
		"Old rows would be kept. Look for a snapshot or an abort that is still counted, or a stale cache. " +
			"If the engine has no vacuum, delete Horizon."},
	NewXid:          {sentence: "Begin() returned xid %[2]d twice. Two transactions would share their rows."},
	SeesOnlyApplied: {sentence: "A snapshot gives two answers for xid %[2]d. Its rows change."},
	SeesOnlyCalled:  {sentence: "A snapshot sees xid %[2]d, whose Commit was not called before it was taken."},
	SeesReturned:    {sentence: "A snapshot misses xid %[2]d, whose Commit returned before it was taken."},
	ReadsAscend:     {sentence: "A snapshot misses xid %[2]d, which an earlier snapshot sees."},
	CommitsAscend:   {sentence: "A snapshot sees xid %[3]d, but misses xid %[2]d, which committed earlier."},
	OneOrder:        {sentence: "One snapshot sees xid %[3]d without xid %[2]d, and another sees the opposite."},
}

func horizonText(h uint64) string {
	if h > uint64(core.MaxXid) {
		return "2^60 or more"
	}
	return fmt.Sprint(h)
}

// xidText returns the text and the result of a call of an engine with xids. A snapshot has the number of its session,
// or the xid of its own transaction.
func (c Call) xidText() (text, result string) {
	snapshot, subject := fmt.Sprint("s", c.session), fmt.Sprint("xid ", c.TS)
	if c.style == SnapshotInBegin {
		snapshot = fmt.Sprint("txn ", c.reader)
	} else if c.Method == StartRead || c.Method == EndRead {
		subject = snapshot
	}
	switch c.Method {
	case Begin, StartRead:
		return c.Name() + "()", subject
	case Sees:
		return "Sees(" + snapshot + ", " + subject + ")", fmt.Sprint(c.sees)
	case Discardable:
		if c.forgets > 0 {
			text = "ForgetAborted(" + horizonText(c.forgets) + "), "
		}
		return text + "Horizon()", horizonText(c.TS)
	}
	return c.Name() + "(" + subject + ")", ""
}

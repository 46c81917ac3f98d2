package calllog

import (
	"cmp"
	"fmt"
	"slices"
)

// A Call is one call of an engine.
type Call struct {
	Method  Method
	style   Style
	sees    bool  // the result of Sees
	session int32 // from 1; 0 for a call without one

	Called, Returned int64
	Applied          int64 // when the apply of a Commit has returned

	// Begun counts the transactions before the call, if the check has left their calls out.
	Begun int64

	// TS is the result of StartRead or Discardable, the argument of EndRead or apply, or the second result of
	// ListReaders. In an engine with xids, it is the result of Begin or Horizon, or the xid in the arguments.
	TS   uint64
	list *readerList

	reader  uint64 // the xid of the snapshot's own transaction, if Begin takes the snapshots
	forgets uint64 // the argument of a ForgetAborted just before Horizon, or 0
}

// Call returns a call that no log has recorded, without its times. value is its TS. A call of StartRead or Sees also
// takes the instant of the snapshot, and Sees takes its result.
func (e *Engine) Call(m Method, value, instant uint64, sees bool) Call {
	return Call{Method: m, style: e.Style, session: 1, TS: value, reader: instant, sees: sees, Applied: Never}
}

// A readerList is the first result of ListReaders.
type readerList struct {
	copied   []uint64 // at the return
	original []uint64
}

func byStart(a, b Call) int { return cmp.Compare(a.Called, b.Called) }

// Name returns that of the engine's method.
func (c Call) Name() string { return c.style.name(c.Method) }

// Text returns the call without its result, such as "EndRead(3)" or "Commit at 4".
func (c Call) Text() string {
	switch {
	case c.style != Timestamps:
		text, _ := c.xidText()
		return text
	case c.Method == EndRead:
		return fmt.Sprintf("EndRead(%d)", c.TS)
	case c.Method == Commit && c.Applied != Never:
		return fmt.Sprint("Commit at ", c.TS)
	}
	return c.Name() + "()"
}

// Result returns what the call has returned, or "".
func (c Call) Result() string {
	switch {
	case c.Returned == Never || c.Method == EndRead || c.Method == Commit:
		return ""
	case c.style != Timestamps:
		_, result := c.xidText()
		return result
	case c.Method == ListReaders:
		return listText(c.list.copied, c.TS)
	}
	return timestampText(c.TS)
}

// highest is the result of Discardable to which the adapter lowers all larger ones.
const highest = 1<<59 - 1

func timestampText(ts uint64) string {
	if ts == highest {
		return "2^59 - 1 or more"
	}
	return fmt.Sprint(ts)
}

func listText(list []uint64, from uint64) string {
	const most = 8
	if list = slices.Compact(slices.Sorted(slices.Values(list))); len(list) > most {
		return fmt.Sprintf("[%d timestamps] and from = %d", len(list), from)
	}
	return fmt.Sprintf("%d and from = %d", list, from)
}

// A Reader is a StartRead that has returned, and its EndRead.
type Reader struct {
	Start *Call
	Ended int64 // when EndRead was called

	answers []*Call // of Sees
}

// Readers returns the readers of calls that are in the order of their starts.
func Readers(calls []Call) (readers []Reader) {
	latest := map[int32]int{} // by session
	for i := range calls {
		switch c := &calls[i]; {
		case c.Method == StartRead && c.Returned != Never:
			latest[c.session], readers = len(readers), append(readers, Reader{Start: c, Ended: Never})
		case c.Method == Sees && c.Returned != Never:
			if k, ok := latest[c.session]; ok {
				readers[k].answers = append(readers[k].answers, c)
			}
		case c.Method == EndRead:
			if k, ok := latest[c.session]; ok {
				readers[k].Ended = min(readers[k].Ended, c.Called)
			}
		}
	}
	return readers
}

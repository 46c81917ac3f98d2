package prunes

import "xidlab/core"

// A span summarizes a run of list elements, and is stored in the last of them. It lets a search skip
// prunes whose xid limits are too low.
//
// The lists of rules and of deferrals are shared between directories, so an append must not change
// an earlier element. Spans therefore nest like the digits of a skew binary number (Myers 1983). If the last two
// runs have equal lengths, a new element joins them. Otherwise it starts a run of its own. Seven
// elements have the lengths 1, 1, 3, 1, 1, 3, 7. An append takes O(1), and a list consists of O(log n) runs.
//
// A run may begin before the start of a list whose first elements were removed. Its maxBelow can then be
// too high, which only makes a search skip less.
type span struct {
	length   int
	maxBelow core.Xid // the largest xid limit in the run
}

// newSpan returns the span of an element with this xid limit, which is appended to n others. at returns their spans.
func newSpan(below core.Xid, n int, at func(i int) span) span {
	if n > 0 {
		if a := at(n - 1); n > a.length && at(n-1-a.length).length == a.length {
			return span{2*a.length + 1, max(below, a.maxBelow, at(n-1-a.length).maxBelow)}
		}
	}
	return span{1, below}
}

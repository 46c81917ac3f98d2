package isolation

// The cycles that are looked for. A mark says what the walk has met; 0 is its start.

// dependent are cycles through the given kinds that begin with one of first.
func dependent(first, through kindSet) *wanted {
	return &wanted{
		marks: 1, first: first,
		step: func(_ int32, k EdgeKind) (int32, bool) { return 0, through.has(k) },
		ends: func(int32) bool { return true },
	}
}

// single are cycles with exactly one anti-dependency, their first edge.
func single(through kindSet) *wanted {
	return &wanted{
		marks: 2, first: through & antis,
		step: func(mark int32, k EdgeKind) (int32, bool) { return 1, through.has(k) && k.anti() == (mark == 0) },
		ends: func(int32) bool { return true },
	}
}

// Marks of forked.
const (
	oneAnti    = 1 + iota // the first anti-dependency, which was the last edge
	oneOther              // … and the last edge is another
	manyAnti              // several, and one was the last edge
	manyOther             // … and the last edge is another
	forkStates            // how many marks there are
)

// forked are closed walks that begin with an anti-dependency, have no two in a row,
// and at least two of them; or one at least, if lenient.
func forked(through kindSet, lenient bool) *wanted {
	return &wanted{
		marks: forkStates, first: through & antis,
		step: func(mark int32, k EdgeKind) (int32, bool) {
			anti := k.anti()
			switch {
			case !through.has(k) || anti && (mark == oneAnti || mark == manyAnti):
				return 0, false
			case mark == 0:
				return oneAnti, true
			case anti:
				return manyAnti, true
			case mark == manyAnti || mark == manyOther:
				return manyOther, true
			}
			return oneOther, true
		},
		ends: func(mark int32) bool { return mark == manyOther || lenient && mark == oneOther },
	}
}

// adjacent are cycles that begin and end with an anti-dependency. (What edges may
// follow does not depend on the mark, so the shortest walk passes nothing twice.)
func adjacent(through kindSet) *wanted {
	return &wanted{
		marks: 2, first: through & antis,
		step: func(_ int32, k EdgeKind) (int32, bool) {
			if k.anti() {
				return 1, through.has(k)
			}
			return 0, through.has(k)
		},
		ends: func(mark int32) bool { return mark == 1 },
	}
}

var antis = kinds(ReadWrite, PredicateRead)

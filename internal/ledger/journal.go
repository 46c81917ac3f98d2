package ledger

// A journal is a queue of sets of Xids in the order of their instants.
type journal struct {
	entries []entry
	head    int
}

type entry struct {
	word
	at uint64
}

func (j *journal) push(w word, at uint64) {
	if n := len(j.entries); n > j.head {
		if last := &j.entries[n-1]; last.key == w.key && last.at == at {
			last.bits |= w.bits
			return
		}
	}
	j.entries = append(j.entries, entry{w, at})
}

// due reports whether there is an entry of an instant up to until.
func (j *journal) due(until uint64) bool {
	return j.head < len(j.entries) && j.entries[j.head].at <= until
}

// pop removes the oldest entry in O(1) amortised.
func (j *journal) pop() entry {
	e := j.entries[j.head]
	j.head++
	if rest := j.entries[j.head:]; len(rest) < j.head {
		if Oversized(len(rest), cap(j.entries)) {
			j.entries = nil
		}
		j.entries, j.head = append(j.entries[:0], rest...), 0
	}
	return e
}

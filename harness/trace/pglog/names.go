package pglog

import (
	"strings"

	"github.com/cespare/xxhash/v2"
)

// A nameTable numbers strings in the order of their first use. It needs about 20 bytes for each, beside
// its text. A map would need more than the trace does for the object that the string names.
type nameTable struct {
	chunks  []string        // the texts, one after the other
	current strings.Builder // the last chunk
	ends    []nameEnd       // by number
	slots   []uint32        // a hash table of numbers plus one, with linear probing
	bytes   int64           // of all texts
}

type nameEnd struct{ chunk, offset uint32 }

func (t *nameTable) len() int { return len(t.ends) }

func (t *nameTable) name(n uint32) string {
	start, end := uint32(0), t.ends[n]
	if n > 0 && t.ends[n-1].chunk == end.chunk {
		start = t.ends[n-1].offset
	}
	return t.chunks[end.chunk][start:end.offset]
}

// number returns the number of name. It keeps a copy of a new name.
func (t *nameTable) number(name string) uint32 {
	if 4*len(t.ends) >= 3*len(t.slots) {
		t.slots = make([]uint32, max(2*len(t.slots), 16))
		for n := range uint32(len(t.ends)) {
			*t.slot(t.name(n)) = n + 1
		}
	}
	slot := t.slot(name)
	if *slot != 0 {
		return *slot - 1
	}
	if len(t.chunks) == 0 || t.current.Len()+len(name) > t.current.Cap() {
		const smallest, largest = 1 << 10, 1 << 20
		t.chunks, t.current = append(t.chunks, ""), strings.Builder{}
		t.current.Grow(max(len(name), smallest, int(min(t.bytes/8, largest))))
	}
	t.current.WriteString(name)
	last := len(t.chunks) - 1
	t.chunks[last], t.bytes = t.current.String(), t.bytes+int64(len(name))
	t.ends = append(t.ends, nameEnd{uint32(last), uint32(t.current.Len())})
	*slot = uint32(len(t.ends))
	return *slot - 1
}

// slot returns the slot that has name, or the free one where it belongs.
func (t *nameTable) slot(name string) *uint32 {
	for i := xxhash.Sum64String(name); ; i++ {
		if slot := &t.slots[i&uint64(len(t.slots)-1)]; *slot == 0 || t.name(*slot-1) == name {
			return slot
		}
	}
}

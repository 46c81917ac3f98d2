package spill

import (
	"encoding/binary"
	"slices"
)

// A Tape is a sequence of bytes in a store. All appends must come before the first read.
type Tape struct {
	store  *Store
	blocks []int
	tail   []byte // follows the blocks
	unread []byte // precedes them
	buffer []byte // holds unread
}

// NewTape returns an empty tape.
func NewTape(s *Store) *Tape { return &Tape{store: s} }

// Append adds p at the end.
func (t *Tape) Append(p []byte) {
	for len(p) > 0 {
		n := min(len(p), t.store.blockSize-len(t.tail))
		if t.tail, p = append(t.tail, p[:n]...), p[n:]; len(t.tail) == t.store.blockSize {
			t.blocks, t.tail = append(t.blocks, t.store.put(t.tail)), t.tail[:0]
		}
	}
}

// CopyAt fills p with the bytes from offset on, which must exist. It consumes nothing.
func (t *Tape) CopyAt(p []byte, offset int64) {
	for size := t.store.blockSize; len(p) > 0; {
		i, from := int(offset/int64(size)), int(offset%int64(size))
		n := min(len(p), size-from)
		if i < len(t.blocks) {
			t.store.get(p[:n], t.blocks[i], from)
		} else {
			copy(p, t.tail[from:])
		}
		p, offset = p[n:], offset+int64(n)
	}
}

// fill reports whether there are unread bytes. It frees the block that it takes them from.
func (t *Tape) fill() bool {
	switch {
	case len(t.unread) > 0:
	case len(t.blocks) > 0:
		t.buffer = slices.Grow(t.buffer[:0], t.store.blockSize)[:t.store.blockSize]
		t.store.get(t.buffer, t.blocks[0], 0)
		t.store.free = append(t.store.free, t.blocks[0])
		t.unread, t.blocks = t.buffer, t.blocks[1:]
	default:
		t.unread, t.tail = t.tail, nil
	}
	return len(t.unread) > 0 && t.store.err == nil
}

// take consumes n bytes. They are valid until the next read.
func (t *Tape) take(n int) (p []byte, ok bool) {
	if t.fill() && n <= len(t.unread) {
		p, t.unread = t.unread[:n], t.unread[n:]
		return p, true
	}
	for p = make([]byte, 0, n); len(p) < n && t.fill(); {
		part := min(n-len(p), len(t.unread))
		p, t.unread = append(p, t.unread[:part]...), t.unread[part:]
	}
	if len(p) < n {
		return nil, false
	}
	return p, true
}

// AppendItem adds the length of item, and item.
func (t *Tape) AppendItem(item []byte) {
	var length [binary.MaxVarintLen64]byte
	t.Append(binary.AppendUvarint(length[:0], uint64(len(item))))
	t.Append(item)
}

// TakeItem consumes the next item. It is valid until the next read.
func (t *Tape) TakeItem() (item []byte, ok bool) {
	for n, shift := 0, 0; t.fill(); shift += 7 {
		b := t.unread[0]
		if n, t.unread = n|int(b&0x7f)<<shift, t.unread[1:]; b < 0x80 {
			return t.take(n)
		}
	}
	return nil, false
}

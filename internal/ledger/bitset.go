package ledger

import (
	"iter"
	"math/bits"

	"xidlab/core"
)

// A Class is the Xids whose lowest Shift bits are Rest. The zero Class has all Xids.
type Class struct {
	Shift uint
	Rest  core.Xid
}

// A word is a subset of 64 consecutive Xids of a class: those from number 64*key on.
type word struct {
	key  core.Xid
	bits uint64
}

// word returns the word that has only x.
func (c Class) word(x core.Xid) word {
	x >>= c.Shift % 64
	return word{x / 64, 1 << (x % 64)}
}

func (c Class) xid(key core.Xid, bit int) core.Xid { return (64*key+core.Xid(bit))<<c.Shift | c.Rest }
func (c Class) min(w word) core.Xid                { return c.xid(w.key, bits.TrailingZeros64(w.bits)) }
func (c Class) max(w word) core.Xid                { return c.xid(w.key, bits.Len64(w.bits)-1) }

// xids yields the Xids of w in ascending order.
func (c Class) xids(w word) iter.Seq[core.Xid] {
	return func(yield func(core.Xid) bool) {
		for rest := w; rest.bits != 0 && yield(c.min(rest)); {
			rest.bits &= rest.bits - 1
		}
	}
}

// cut divides w into the Xids below x, which may be of any class, and the others.
func (c Class) cut(w word, x core.Xid) (below, rest word) {
	var mask uint64
	if first := c.xid(w.key, 0); x > first {
		mask = 2<<((x-1-first)>>c.Shift) - 1
	}
	return word{w.key, w.bits & mask}, word{w.key, w.bits &^ mask}
}

// A bitset is an ordered set of words, none empty.
type bitset struct{ words sortedMap[uint64] }

func (s *bitset) empty() bool { return s.words.len() == 0 }

// at returns the word with that key, which is in the set.
func (s *bitset) at(key core.Xid) word { return word{key, *s.words.get(key)} }

func (s *bitset) intersects(w word) bool {
	b := s.words.get(w.key)
	return b != nil && *b&w.bits != 0
}

func (s *bitset) add(w word) {
	if c := &s.words.top; c.len() > 0 && c.keys[len(c.keys)-1] == w.key {
		c.vals[len(c.vals)-1] |= w.bits
	} else if b := s.words.get(w.key); b != nil {
		*b |= w.bits
	} else {
		s.words.insert(w.key, w.bits)
	}
}

// remove takes out w, which is a subset of s and not empty.
func (s *bitset) remove(w word) {
	b := s.words.get(w.key)
	if *b &^= w.bits; *b == 0 {
		s.words.remove(w.key)
	}
}

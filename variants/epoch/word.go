package epoch

import "math/bits"

// A word of the outcome log is a tag in the low bits and a number above them.
// The zero word is reserved with bound 0: fresh memory needs no set-up.
type word uint64

const (
	reserved   = iota // number: as inProgress; Begin has not come to its mark (see Manager.first)
	inProgress        // number: the bound b, "finishes at no number <= b"
	registered        // as inProgress; as serializable, so that only the tracker finishes it
	committed         // number: the commit's
	aborted           // number: the rollback's
	forgotten         // number: the prune's; counts as committed from there on
	sealed            // number: counts as committed from there on; nobody has the xid, nor ever will

	registeredLink = 14 // as link; of a registered one
	link           = 15 // number: the id of the group that decides what becomes of it

	tagBits = 4
	tagMask = 1<<tagBits - 1
)

func newWord(tag int, number uint64) word { return word(number<<tagBits) | word(tag) }

func (w word) tag() int       { return int(w & tagMask) }
func (w word) number() uint64 { return uint64(w >> tagBits) }

// unfinished reports whether w may still come to be committed or aborted, at a
// number above its bound. (A link has none of its own: see Manager.raise.)
func (w word) unfinished() bool { return (w+2)&tagMask <= registered+2 } // links are -2 and -1

// committedBy reports whether w is committed at a CSN of at most at, in one comparison:
// any other tag leaves a high bit set.
func (w word) committedBy(at uint64) bool {
	return bits.RotateLeft64(uint64(w^committed), -tagBits) <= at
}

// linked reports whether w is a link.
func (w word) linked() bool { return w&tagMask >= registeredLink }

// begun is w, which is reserved, after its Begin: the bound stays (I2).
func (w word) begun() word { return w | inProgress }

package mvcc

import (
	"reflect"
	"unsafe"

	"xidlab/core"
	"xidlab/internal/sync/atomic"
)

// A rowCopy repeats the newest versions of a row in one cache line, which a reader loads without a latch; see
// [Options.Unlatched]. It is a sequence lock. Only the holder of the row's latch writes it.
//
// For example, a row was replaced at CSN 12 and 15, and xid 7 is replacing it again. The copy has the values of
// xid 7, CSN 15 and CSN 12. A reader at 14 asks its snapshot about 7, skips 15, and returns the third value. A reader
// at 11 finds nothing, and takes the latch.
//
// The copy gives the answer that [chain.find] would give, because [striped.change] updates it under the latch. So a
// reader that finds the same even sequence number before and after its lookups could have held the latch for that
// time. Any other reader discards its result. The copy may keep a committed version that the vacuum has removed,
// because no guard chooses that version anyway.
//
// A reader may thus look up a mark that the row has just lost. A guard can answer for any xid, but a
// [core.SessionManager] must declare that it tolerates such a lookup.
type rowCopy struct {
	sequence atomic.Uint64 // odd during a change
	versions [copiedVersions]copiedVersion
	_        [8]byte
}

// A hot row usually has one open write, and one commit since the snapshot of a short reader.
const copiedVersions = 3

type copiedVersion struct {
	creator atomic.Uint64 // its mark, or its CSN with the flag byCSN; None ends the copy
	value   atomic.Uint64
}

const byCSN = 1 << 63

// isWord reports whether a V fits a copy. The Go GC would not see a pointer there.
func isWord[V any]() bool {
	t := reflect.TypeFor[V]()
	return reflect.Int <= t.Kind() && t.Kind() <= reflect.Float64 && t.Size() == 8
}

// These conversions require isWord.
func toWord[V any](value *V) uint64 { return *(*uint64)(unsafe.Pointer(value)) }

func fromWord[V any](word uint64) (value V) {
	*(*uint64)(unsafe.Pointer(&value)) = word
	return value
}

// A filledRow is a row of [Store.Fill] with its copy. A writer has usually read the copy, and finds the chain beside
// it without a cache miss in the index. The chain stays in the index even if the row is deleted.
type filledRow[V any] struct {
	copy  rowCopy
	chain chain[V]
}

// filled returns the row at p, or nil if that has no copy.
func (sc *scope[V]) filled(p place) *filledRow[V] {
	if p.id < uint64(len(sc.filledRows)) {
		return &sc.filledRows[p.id]
	}
	return nil
}

// chain returns the chain of the row at p, or nil. d is the data of its stripe.
func (sc *scope[V]) chain(d *striped[V], p place) *chain[V] {
	if r := sc.filled(p); r != nil {
		return &r.chain
	}
	return d.chains.get(p)
}

// addCopies gives the rows below an id their copies, and empty chains. Nothing else may use sc meanwhile.
func (sc *scope[V]) addCopies(rows int) {
	sc.filledRows = make([]filledRow[V], rows)
	for id := range sc.filledRows {
		r, p := &sc.filledRows[id], place{id: uint64(id)}
		r.chain.versions, r.chain.copy = r.chain.inline[:0], &r.copy
		sc.rows.stripe(p).data.Write().chains.insert(p, &r.chain)
	}
}

// publish rewrites the copy of c. It leaves out aborted versions, and stops at a deleted one. Other threads see its
// stores in program order, at the latest when the latch is released.
func (c *chain[V]) publish() {
	r := c.copy
	sequence := r.sequence.Load()
	atomic.StorePlain(&r.sequence, sequence+1) // before the versions, so that a reader of any new word fails
	n, next := 0, core.None
	for vs, i := c.versions, len(c.versions)-1; i >= 0 && n < copiedVersions; i-- {
		v := &vs[i]
		if v.xminHint == aborted {
			continue
		}
		if v.xmax != next && v.xmaxHint != aborted {
			break
		}
		creator := uint64(v.xmin)
		if csn := v.csn.get(); csn != 0 {
			creator = csn | byCSN
		}
		atomic.StorePlain(&r.versions[n].creator, creator)
		atomic.StorePlain(&r.versions[n].value, toWord(&v.value))
		n, next = n+1, v.xmin
	}
	if n < copiedVersions {
		atomic.StorePlain(&r.versions[n].creator, uint64(core.None))
	}
	atomic.StorePlain(&r.sequence, sequence+2)
}

// rename replaces the xid of a commit by its stamp, or by its CSN with byCSN. The caller holds the latch. Both words
// give the same answer, so the sequence number need not be odd meanwhile. It must still change: a reader may be about
// to look the xid up, and a SessionManager forgets it after the write-back.
func (r *rowCopy) rename(x core.Xid, creator uint64) {
	for i := range r.versions {
		if v := &r.versions[i]; v.creator.Load() == uint64(x) {
			atomic.StorePlain(&v.creator, creator)
		}
	}
	atomic.StorePlain(&r.sequence, r.sequence.Load()+2) // last, so that a reader of this number finds no xid
}

// A reader tries the copy so often, and then takes the latch. On many cores, readers that queue at the latch after
// one attempt prolong the write that they have met.
const copyAttempts = 3

// readCopy returns the value that t sees, or false if only the chain can tell.
func (t *Txn[V]) readCopy(r *rowCopy) (word uint64, ok bool) {
	for range copyAttempts {
		before := r.sequence.Load()
		if before&1 != 0 {
			continue
		}
		var v *copiedVersion
		for i, seen := 0, false; !seen; i++ {
			if i == copiedVersions {
				return 0, false
			}
			v = &r.versions[i]
			switch creator := v.creator.Load(); {
			case creator&byCSN != 0:
				seen = creator&^byCSN <= t.csn
			case core.Xid(creator) == core.None:
				return 0, false
			case core.Xid(creator) < t.low:
				seen = true
			case t.mayAskUnlatched():
				seen = t.sees(core.Xid(creator))
			default:
				return 0, false
			}
		}
		word = v.value.Load()
		if r.sequence.Load() == before { // last, so that it covers the lookups and the value
			return word, true
		}
	}
	return 0, false
}

// mayAskUnlatched reports whether t may look up a mark that its version may have lost.
func (t *Txn[V]) mayAskUnlatched() bool {
	if t.s.sessions == nil {
		return true
	}
	_, ok := t.session.(interface{ ToleratesStaleMarks() })
	return ok
}

package mvcc

import (
	"fmt"
	"runtime"

	"xidlab/core"
)

// This file has the store's duties towards a [core.SessionManager]. Every lookup of a mark is under the
// latch of its version, and so is every change of a mark.

// undone replaces the mark of a transaction that rolls back. No snapshot includes it.
const undone = core.MaxXid + 1

// open returns a session whose write-back goes to the versions of t. A manager with a limit reports
// that it is full by a panic, which open returns as an error.
func (t *Txn[V]) open() (_ core.Session, err error) {
	if t.s.sessions == nil {
		return core.Open(t.s.m), nil
	}
	// The gate builds this file on releases without core.MaxOpen.
	if limit := (core.SessionsOnly{Design: t.s.sessions}).MaxOpen(); limit > 0 {
		defer func() {
			switch p := recover().(type) {
			case nil:
			case runtime.Error:
				panic(p)
			default:
				err = fmt.Errorf("mvcc: the manager's Open panicked: %v; if all its %d sessions are in use, "+
					"close a Conn or end a Txn", p, limit)
			}
		}()
	}
	return t.s.sessions.Open(t.writeBack), nil
}

// writeBack replaces the xid by its stamp in all versions that t has written.
func (t *Txn[V]) writeBack(_, stamp core.Xid) {
	for set := &t.written; set != nil; set = set.older {
		for _, w := range set.newest[:(set.len-1)%writesPerBlock+1] {
			w.stamp(stamp)
		}
	}
}

// stamp searches from the newest version, because other transactions may write over a committed one before
// its write-back. It stops at the version that the transaction replaced, or at the one before its insert.
func (w write[V]) stamp(stamp core.Xid) {
	w.stripe.latch.Lock()
	d := w.stripe.data.Write()
	for i, found := len(w.chain.versions)-1, false; i >= 0; i-- {
		v := &w.chain.versions[i]
		if v.xmin == w.xid {
			v.xmin = stamp
		}
		if v.xmax == w.xid {
			v.xmax = stamp
		}
		d.revisit(w.chain, i)
		found = found || v.xmin == stamp || v.xmax == stamp // also if an earlier write had the same chain
		if found && v.xmin != stamp && v.xmin != undone {
			break
		}
	}
	w.stripe.latch.Unlock()
}

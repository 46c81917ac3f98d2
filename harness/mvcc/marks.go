package mvcc

import (
	"fmt"
	"math"
	"runtime"

	"xidlab/core"
)

// This file has the store's duties towards a [core.SessionManager]. Every change of a mark is under the
// latch of its version. So is every lookup, unless the session allows otherwise; see [rowCopy].

// open returns a session whose write-back goes to the versions of t. A manager with a limit reports
// that it is full by a panic, which open returns as an error.
func (t *Txn[V]) open() (_ core.Session, err error) {
	if t.s.sessions == nil {
		return core.Open(t.s.m), nil
	}
	if core.MaxOpen(t.s.m) < math.MaxInt {
		defer func() {
			switch p := recover().(type) {
			case nil:
			case runtime.Error:
				panic(p)
			default:
				err = fmt.Errorf("mvcc: cannot open a session (each Conn and each unfinished Txn keeps one): %v", p)
			}
		}()
	}
	session := t.s.sessions.Open(t.writeBack)
	if s, ok := session.(interface{ SharesTransactions(beginsFirst bool) }); ok {
		s.SharesTransactions(false) // a Txn reads nothing after its end
	}
	return session, nil
}

// writeBack replaces the xid by its stamp in all versions that t has written.
func (t *Txn[V]) writeBack(_, stamp core.Xid) {
	known := unknown
	if t.s.order.stamps() {
		known = committed // says that the mark is a CSN
	}
	for set := &t.written; set != nil; set = set.older {
		for i := range (set.len-1)%writesPerBlock + 1 {
			w := &set.newest[i]
			w.replaceMarks(stamp, known)
		}
	}
}

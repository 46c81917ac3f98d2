package replay

import (
	"errors"

	"xidlab/core"
	"xidlab/harness/internal/workload"
)

// register registers a transaction, and takes its snapshot. It draws the xid that
// others draw when they write.
func (w *worker) register(i uint32, ss *session, s *workload.Sampler) {
	x := w.top(ss)
	if x == core.None {
		x = w.begin(ss, s)
	}
	t := w.timer(s)
	snap, err := w.serial.BeginSerializable(x)
	w.record(s, workload.OpSnapshot, t)
	if err != nil {
		w.broken("begin of serializable xid %d: %w", x, err)
		ss.has = false
		return
	}
	ss.registered, ss.snap, ss.taken = x, snap, w.tick()
	w.hold(i, ss)
}

// recordRead tells the Serializer that a registered transaction reads an object.
func (w *worker) recordRead(ss *session, object uint32) {
	if ss.registered == core.None {
		return
	}
	if err := w.keys[object].record(w.serial, ss.registered); err != nil {
		w.broken("a read of serializable xid %d is not recorded: %w", ss.registered, err)
	}
}

// validated commits a registered transaction, or rolls it back if it is refused. It
// reports whether it committed.
func (w *worker) validated(ss *session, s *workload.Sampler) bool {
	x := ss.registered
	subs := w.xids(ss)
	if len(subs) > 0 {
		subs = subs[1:] // the first is x
	}
	t := w.timer(s)
	err := w.serial.CommitSerializable(x, ss.writes, subs...)
	w.record(s, workload.OpCommit, t)
	switch {
	case err == nil:
		w.serialCommits++
		ss.registered = core.None
		return true
	case !errors.Is(err, core.ErrSerialization):
		w.broken("commit of serializable xid %d: %w", x, err)
	}
	w.serialRefused++
	for n := len(ss.xids); n > 1; n-- {
		w.rollback(ss, ss.xids[n-1].writer, s)
	}
	w.forget(ss, s)
	return false
}

// abandon notes, before a registered transaction rolls back as the trace says, whether
// it would have been refused.
func (w *worker) abandon(ss *session) {
	if ss.registered == core.None {
		return
	}
	w.serialAbandoned++
	if w.serial.WouldBeDangerous(ss.registered, ss.writes) {
		w.serialDangerous++
	}
}

// forget rolls back the xid of a registered transaction, whether it has written with
// it or not.
func (w *worker) forget(ss *session, s *workload.Sampler) {
	if len(ss.xids) > 0 {
		w.rollback(ss, ss.xids[0].writer, s)
	} else {
		t := w.timer(s)
		err := ss.conn.Rollback()
		w.record(s, workload.OpRollback, t)
		if err != nil {
			w.broken("rollback of serializable xid %d: %w", ss.registered, err)
		}
		w.tick()
	}
	ss.xids, ss.registered = ss.xids[:0], core.None
}

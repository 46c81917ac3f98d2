package script

import "xidlab/core"

// An action is one thing that a worker does. Answers and refusals are recorded,
// and judged from the record; here nobody looks at them.
type action func(w *Worker)

func begin(w *Worker) {
	if len(w.open) < w.mostOpen {
		w.begin()
	} else {
		commit(w)
	}
}

func commit(w *Worker)   { _ = w.Commit(w.take()) }
func rollback(w *Worker) { _ = w.Rollback(w.take()) }

// write and abort are whole transactions: they leave nothing open that would hold
// the horizon, and every reader, back.
func write(w *Worker) { _ = w.Commit(w.published()) }
func abort(w *Worker) { _ = w.Rollback(w.published()) }

// guess finishes, or asks about, what nobody has been handed out yet; but
// somebody may just now be.
func guess(w *Worker) {
	x := w.PeekNext() + core.Xid(w.Rand.IntN(2))
	switch w.Rand.IntN(3) {
	case 0:
		_ = w.Commit(x)
	case 1:
		_ = w.Rollback(x)
	case 2:
		w.Status(x)
	}
}

// steal finishes whatever somebody began lately, perhaps while they do.
func steal(w *Worker) {
	x := w.some()
	if x == core.None {
		return
	}
	if w.Rand.IntN(2) == 0 {
		_ = w.Commit(x)
	} else {
		_ = w.Rollback(x)
	}
}

func group(w *Worker) {
	for len(w.open) < 3 {
		w.begin()
	}
	_ = w.CommitGroup(remove(&w.open, w.Rand), remove(&w.open, w.Rand), remove(&w.open, w.Rand))
}

func allocate(w *Worker) {
	w.publish(w.AllocateCommitted())
}

func snapshot(w *Worker) {
	s := w.Snapshot(w.self())
	w.ask(s)
	w.keep(s)
	w.snaps[w.taken%len(w.snaps)] = s
	w.taken++
}

// reread asks an older snapshot again.
func reread(w *Worker) {
	if s, ok := w.older(); ok {
		w.ask(s)
	}
}

func (w *Worker) older() (core.Snapshot, bool) {
	if w.taken == 0 {
		return core.Snapshot{}, false
	}
	return w.snaps[w.Rand.IntN(min(w.taken, len(w.snaps)))], true
}

func retain(w *Worker) {
	if len(w.guards) == mostGuards {
		release(w)
		return
	}
	g := w.Retain(w.self())
	w.guards = append(w.guards, g)
	w.ask(g.Snapshot)
	w.keep(g.Snapshot)
}

func retainOlder(w *Worker) {
	s, ok := w.older()
	if !ok || len(w.guards) == mostGuards {
		release(w)
		return
	}
	if g, err := w.RetainSnapshot(s); err == nil {
		w.guards = append(w.guards, g)
		w.ask(g.Snapshot)
	}
}

// release ends one of its guards, after a last look, and sometimes twice.
func release(w *Worker) {
	if len(w.guards) == 0 {
		return
	}
	g := remove(&w.guards, w.Rand)
	w.ask(g.Snapshot)
	w.release(g)
	if w.Rand.IntN(8) == 0 {
		w.Release(g)
	}
}

func status(w *Worker)       { w.Status(w.some()) }
func oldestActive(w *Worker) { w.OldestActive() }
func peek(w *Worker)         { w.PeekNext() }
func required(w *Worker)     { w.OldestRequired() }
func excluded(w *Worker)     { w.CheckpointExcluded() }
func projection(w *Worker)   { w.CheckpointProjection() }

func pinSome(w *Worker) {
	if len(w.pins) == mostPins {
		unpinSome(w)
		return
	}
	x := w.some()
	if w.Rand.IntN(2) == 0 && len(w.open) > 0 {
		x = w.open[0]
	}
	if w.Pin(x) == nil && x != core.None {
		w.pins = append(w.pins, x)
	}
}

func unpinSome(w *Worker) {
	if len(w.pins) > 0 {
		w.Unpin(remove(&w.pins, w.Rand))
	}
}

func pinned(w *Worker) {
	w.PinCount(w.some())
	w.OldestPinned()
}

// prune forgets what has rolled back below the horizon, or below some xid.
func prune(w *Worker) {
	below := w.some()
	if w.Rand.IntN(2) == 0 {
		below = w.PeekNext()
	}
	w.PruneAborted(below)
}

// observe observes what somebody began lately, which is refused unless it has
// committed; rarely what nobody has begun yet, over a gap.
func observe(w *Worker) {
	x := w.some()
	if w.Rand.IntN(4) == 0 {
		x = w.PeekNext() + core.Xid(w.Rand.IntN(4))
	}
	if x != core.None && w.ObserveCommitted(x) == nil {
		w.publish(x)
	}
}

// observeNext observes the next commit of a log, and has readers ask about the one after it too.
func observeNext(w *Worker) {
	x := w.PeekNext() + core.Xid(w.Rand.IntN(3))
	w.publish(x)
	w.publish(x + 1)
	_ = w.ObserveCommitted(x)
}

// finishPair begins a creator and a deleter of a version, and tells the others;
// when it comes by again, it finishes one right after the other.
func finishPair(w *Worker) {
	if w.pair[0] == core.None {
		w.pair = [2]core.Xid{w.Begin(), w.Begin()}
		w.board.creator.Store(uint64(w.pair[0]))
		w.board.deleter.Store(uint64(w.pair[1]))
		return
	}
	for _, x := range w.pair {
		if w.Rand.IntN(4) == 0 {
			_ = w.Commit(x)
		} else {
			_ = w.Rollback(x)
		}
	}
	w.pair = [2]core.Xid{}
}

// key asks whether such a version holds its key, as the deleter or as a stranger.
func key(w *Worker) {
	xmin, xmax := core.Xid(w.board.creator.Load()), core.Xid(w.board.deleter.Load())
	if w.Rand.IntN(8) == 0 {
		xmin, xmax = w.some(), w.some()
	}
	var own core.XidSet
	if xmax != core.None && w.Rand.IntN(3) > 0 {
		own = core.XidSet{xmax}
	}
	w.ReservesUniqueKey(xmin, xmax, own)
}

// misuse does what has to be refused.
func misuse(w *Worker) {
	x := w.take()
	_ = w.Commit(x)
	switch w.Rand.IntN(4) {
	case 0:
		_ = w.Commit(x)
	case 1:
		_ = w.Rollback(x)
	case 2:
		_ = w.Commit(core.None)
	case 3:
		_ = w.Rollback(core.MaxXid)
	}
}

// misuseGroup gives a group a member twice, or one that has finished.
func misuseGroup(w *Worker) {
	x := w.take()
	if w.Rand.IntN(2) == 0 {
		_ = w.CommitGroup(x, x)
		_ = w.Commit(x)
		return
	}
	_ = w.Rollback(x)
	y := w.take()
	_ = w.CommitGroup(y, x)
	_ = w.Rollback(y)
}

func misuseRange(w *Worker) {
	_ = w.Pin(core.MaxXid + 1)
	_ = w.ObserveCommitted(core.MaxXid + 1)
}

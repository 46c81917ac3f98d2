package script

import (
	"xidlab/core"
	"xidlab/harness/check/internal/recorder"
)

// A [Recording] is short, so its workers can ask more than those of xbench check: each snapshot about every recent
// transaction, and in the end about all.

// A round is what a worker has made in one run of its body.
type round struct {
	xids  []core.Xid
	snaps []core.Snapshot // in the order in which it took them
}

// probe asks s about the recent transactions, some of which are just committing.
func (w *Worker) probe(s core.Snapshot) {
	lookups, turn := [...]func(core.Snapshot, core.Xid) (bool, error){w.Lookup, w.Scan}, w.Rand.IntN(2)
	for i := range w.board.recent {
		if x := core.Xid(w.board.recent[i].Load()); x != core.None {
			_, _ = lookups[(turn+i)%2](s, x)
		}
	}
}

// keep takes note of a new snapshot of a plain call, for askAgain.
func (w *Worker) keep(s core.Snapshot) {
	if n := len(w.rounds); n > 0 {
		w.rounds[n-1].snaps = append(w.rounds[n-1].snaps, s)
	}
}

func (w *Worker) release(g core.Guard) {
	if w.rounds != nil && core.Collapses(w.Recorded()) { // the snapshot may be too old in the end
		_, _ = w.InProgress(g.Snapshot)
	}
	w.Release(g)
}

// askAgain asks each snapshot about every transaction of its round, after all threads have ended.
func (w *Worker) askAgain(all []*Worker) {
	for i, own := range w.rounds {
		for _, s := range own.snaps {
			recorder.InProgressAfterRelease(w.Worker, s)
		}
		var xids []core.Xid
		for _, other := range all {
			xids = append(xids, other.rounds[i].xids...)
		}
		w.recordChanges(own.snaps, xids)
	}
	w.Pause()
}

// recordChanges asks successive snapshots about xids. To save time, it records an answer only if the previous or the
// next snapshot gives another. If two snapshots are right to agree, then so are all between them.
func (w *Worker) recordChanges(snaps []core.Snapshot, xids []core.Xid) {
	const (
		special = iota // an error, or an answer about the owner; these are always recorded
		visible
		invisible
	)
	n := len(xids)
	answers := make([]byte, (len(snaps)+2)*n) // a row for each snapshot, between two special rows
	for i, s := range snaps {
		s = recorder.Unrecorded(s)
		_, owner, _, _, _ := s.Parts()
		for j, x := range xids {
			if yes, err := s.Lookup(x); err != nil {
				break
			} else if x != owner && yes {
				answers[(i+1)*n+j] = visible
			} else if x != owner {
				answers[(i+1)*n+j] = invisible
			}
		}
	}
	for i, s := range snaps {
		for j, x := range xids {
			at := (i+1)*n + j
			if a := answers[at]; a == special || a != answers[at-n] || a != answers[at+n] {
				if _, err := w.Lookup(s, x); err != nil {
					break
				}
			}
		}
	}
}

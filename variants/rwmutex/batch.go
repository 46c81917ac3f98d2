package rwmutex

import (
	"xidlab/core"
	"xidlab/internal/ledger"
)

var _, _, _ core.BatchView = (*view)(nil), (*solid)(nil), (*idle)(nil)

// VisiblePrefix implements [core.BatchView].
func (v *view) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	// Not the snapshot's bound: the copy lacks what began after it.
	cut := ledger.Cut{Active: v.active, Listed: v.high, Indexes: v.m.index[:]}
	return cut.VisiblePrefix(s, rows, visible)
}

// VisiblePrefix implements [core.BatchView].
func (*solid) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	return ledger.Cut{}.VisiblePrefix(s, rows, visible)
}

// VisiblePrefix implements [core.BatchView].
func (v *idle) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	cut := ledger.Cut{Listed: s.Bound(), Indexes: v.index[:]}
	return cut.VisiblePrefix(s, rows, visible)
}

package sharded

import (
	"xidlab/core"
	"xidlab/internal/ledger"
)

var _, _, _ core.BatchView = (*view)(nil), (*solid)(nil), (*idle)(nil)

// VisiblePrefix implements [core.BatchView].
func (v *view) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	cut := ledger.Cut{Active: v.listed, Listed: v.high, Indexes: v.m.indexes}
	for k := range v.parts {
		cut.Listed = min(cut.Listed, v.parts[k].frontier) // I1: from there on, active Xids are not listed
	}
	return cut.VisiblePrefix(s, rows, visible)
}

// VisiblePrefix implements [core.BatchView].
func (*solid) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	return ledger.Cut{}.VisiblePrefix(s, rows, visible)
}

// VisiblePrefix implements [core.BatchView].
func (v *idle) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	cut := ledger.Cut{Listed: s.Bound(), Indexes: v.indexes}
	return cut.VisiblePrefix(s, rows, visible)
}

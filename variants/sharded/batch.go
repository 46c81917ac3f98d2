package sharded

import (
	"math/bits"

	"xidlab/core"
	"xidlab/internal/ledger"
)

var _, _, _ core.BatchView = (*view)(nil), (*solid)(nil), (*idle)(nil)

// VisiblePrefix implements [core.BatchView].
func (v *view) VisiblePrefix(s core.Snapshot, rows []core.Version, visible []bool) int {
	cut := ledger.Cut{Lists: v.backlog.lists, Listed: v.high, Indexes: v.m.indexes}
	young := make([]core.Xid, 0, 2*ledger.ShardWindow) // the windows' active Xids below a finished one, if they fit
	for _, w := range v.windows {
		end := bits.Len64(w.done)
		active := ^w.done & (1<<end - 1)
		for ; active != 0 && len(young) < cap(young); active &= active - 1 {
			young = append(young, w.base+core.Xid(bits.TrailingZeros64(active))<<v.m.shift)
		}
		// I2: from the first Xid that is not in young on, any Xid of this class may be active.
		cut.Listed = min(cut.Listed, w.base+core.Xid(min(end, bits.TrailingZeros64(active)))<<v.m.shift)
	}
	return cut.VisiblePrefix(s, rows, visible, young...)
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

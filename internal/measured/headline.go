package measured

import "slices"

// ModeRank ranks measurement modes by how well they represent a server. Modes with the Go GC on
// rank above those with it off; among those, pinned ranks above unpinned. A run's headline mode,
// on which its summary is based, is the first of its modes with the highest rank.
func ModeRank(pinned bool, gc string) int {
	rank := 0
	if gc != "off" {
		rank += 2
	}
	if pinned {
		rank++
	}
	return rank
}

// ModeRank is the [ModeRank] of a row, except that unpinned ranks above pinned if [Stages.Unpinned] is set.
func (r *Run) ModeRank(row *Row) int { return ModeRank(row.Pinned != r.Unpinned, row.GC) }

// Headline returns the measured rows of the headline mode; see [Run.ModeRank].
func (r *Run) Headline() []*Row {
	rows := r.Measured()
	if len(rows) == 0 {
		return nil
	}
	best := slices.MaxFunc(rows, func(a, b *Row) int { return r.ModeRank(a) - r.ModeRank(b) })
	return slices.DeleteFunc(rows, func(row *Row) bool { return row.Pinned != best.Pinned || row.GC != best.GC })
}

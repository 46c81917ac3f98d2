package result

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

// Headline returns the measured rows of the headline mode; see [ModeRank].
func (r *Run) Headline() []*Row {
	rows := r.Measured()
	if len(rows) == 0 {
		return nil
	}
	best := slices.MaxFunc(rows, func(a, b *Row) int { return ModeRank(a.Pinned, a.GC) - ModeRank(b.Pinned, b.GC) })
	return slices.DeleteFunc(rows, func(row *Row) bool { return row.Pinned != best.Pinned || row.GC != best.GC })
}

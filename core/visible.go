package core

import "fmt"

// Visible reports whether s sees a version created by xmin and deleted by xmax
// (None if it is not deleted). The version is visible if s includes its creator and
// does not include its deleter. So a version created by None is visible, and one
// whose creator began later, is in progress or aborted is not. A delete that is in
// progress or aborted does not hide the version. Visible panics where
// [Snapshot.Includes] does.
func Visible(s Snapshot, xmin, xmax Xid) bool {
	return xmin < s.low && xmax == None || visibleAboveLow(&s, xmin, xmax)
}

// visibleAboveLow is the rest of Visible, which is inlined. For a row that is not deleted
// it calls the view directly, with no further copy of the snapshot.
func visibleAboveLow(s *Snapshot, xmin, xmax Xid) bool {
	if xmax == None && xmin != s.owner && xmin < s.high && xmin != None && s.view != nil {
		created, err := s.view.Lookup(xmin, s.at)
		if err != nil {
			panic(err)
		}
		return created
	}
	return (xmin < s.low || s.includes(xmin)) && (xmax == None || xmax >= s.low && !s.includes(xmax))
}

// A Version is the header of a row version: Xmin created it, and Xmax deleted it
// or is None.
type Version struct{ Xmin, Xmax Xid }

// A BatchView is a [View] that checks many rows in one call. It is optional:
// [VisibleBatch] works with any View.
type BatchView interface {
	View

	// VisiblePrefix decides the first n rows, for an n of its own choice, and returns n.
	// For each of these rows it sets visible[i] to the result of [Visible] for rows[i].
	// The slices have the same length, and s is a snapshot of this view.
	//
	// It may stop at any row, such as one that names the snapshot's owner or whose
	// lookup fails. The caller decides that row and calls again with the rest.
	VisiblePrefix(s Snapshot, rows []Version, visible []bool) (n int)
}

// VisibleBatch sets visible[i] to Visible(s, rows[i].Xmin, rows[i].Xmax) for a page
// of rows. It allocates nothing, but both slices escape to the heap, so reuse them
// between pages.
//
// Where Visible would panic with [ErrTooOld] or [ErrForeign], VisibleBatch returns
// that error, and marks that row and all later ones invisible. If visible is
// shorter than rows, it returns an error and writes nothing.
func VisibleBatch(s Snapshot, rows []Version, visible []bool) error {
	if len(visible) < len(rows) {
		return fmt.Errorf("visible batch: %d results do not fit in a slice of length %d; pass one as long as rows", len(rows), len(visible))
	}
	visible = visible[:len(rows)]
	batch, _ := s.view.(BatchView)
	for i := 0; i < len(rows); i++ {
		if batch != nil {
			i += batch.VisiblePrefix(s, rows[i:], visible[i:])
			if i == len(rows) {
				break
			}
		}
		created, err := s.Lookup(rows[i].Xmin)
		deleted := false
		if err == nil && created && rows[i].Xmax != None {
			deleted, err = s.Lookup(rows[i].Xmax)
		}
		if err != nil {
			clear(visible[i:])
			return err
		}
		visible[i] = created && !deleted
	}
	return nil
}

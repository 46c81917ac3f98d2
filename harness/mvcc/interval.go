package mvcc

import (
	"math"
	"slices"

	"xidlab/core"
	"xidlab/internal/sync"
)

// readPoints are the CSNs at which the store can be read: the listed ones, and all that are at least from.
// The zero value has every CSN.
type readPoints struct {
	listed []uint64 // ascending, and below from; never changed
	from   uint64
}

// next returns the first read point that is at least csn.
func (r *readPoints) next(csn uint64) uint64 {
	if i, _ := slices.BinarySearch(r.listed, csn); i < len(r.listed) {
		return r.listed[i]
	}
	return max(csn, r.from)
}

func (r *readPoints) has(csn uint64) bool { return r.next(csn) == csn }

// intersect returns the points of r that are also in csns or at least from.
func (r *readPoints) intersect(csns []uint64, from uint64) readPoints {
	above, _ := slices.BinarySearch(r.listed, from)
	csns, from = slices.Concat(csns, r.listed[above:]), max(from, r.from)
	csns = slices.DeleteFunc(csns, func(csn uint64) bool { return csn >= from || !r.has(csn) })
	slices.Sort(csns)
	return readPoints{slices.Compact(csns), from}
}

// noLoss is above every read point.
const noLoss = math.MaxUint64

// lostIn returns at most the lowest point of r that its subset next lacks. It ignores the points before the oldest
// guard of next, because the horizon wakes their chains.
func (r *readPoints) lostIn(next *readPoints) uint64 {
	if len(next.listed) == 0 {
		return noLoss
	}
	for _, csn := range r.listed {
		if csn > next.listed[0] && !next.has(csn) {
			return csn
		}
	}
	if r.from < next.from {
		return r.from
	}
	return noLoss
}

// A listing lets the vacuum remove the versions between two guards; see [Options.Intervals].
//
// For example, a reader at CSN 10 stays open while a row is replaced at 12, 15 and 18. A vacuum at 20 has the read
// points 10, 20, 21 and so on. None of them lies from 12 to 17, so it removes the versions of 12 and 15.
//
// The list of a [core.GuardLister] covers every guard except one that RetainSnapshot registers later. So BeginAt
// registers its guard first, and then looks its CSN up in intact. A vacuum holds the mutex while it lists the guards
// and narrows intact. One of the two sees the other. A point never returns to intact, although a later list may have
// it: a BeginAt that is about to fail has a guard too.
type listing struct {
	lister core.GuardLister
	pinner core.Pinner // or nil
	stamps bool        // the manager is no Sequencer, so a committed version has its CSN as its mark

	mutex sync.Mutex
	state sync.Cell[listed]
}

// listed is what the vacuums so far have left.
type listed struct {
	intact readPoints             // those that every vacuum has respected
	from   [visitsPerWrite]uint64 // of the latest vacuums, the oldest first
}

// newListing returns nil if m cannot list its guards.
func newListing(m core.Manager) *listing {
	lister := core.GuardListerOf(m)
	if lister == nil {
		return nil
	}
	pinner, _ := m.(core.Pinner)
	return &listing{lister: lister, pinner: pinner, stamps: core.SequencerOf(m) == nil}
}

// An interval is what a listing gives to one vacuum.
type interval struct {
	readPoints
	lost uint64 // see [readPoints.lostIn]

	// crowded says that there are many guards, all of them recent. A search among them would cost more than the
	// versions that the next vacuums remove anyway.
	crowded bool
}

// Up to fewGuards, a search of the read points is cheap.
const fewGuards = 16

// advance lists the guards for a vacuum. A pin has no CSN, so beside a pin the read points stay as they are.
func (l *listing) advance() interval {
	if l == nil {
		return interval{lost: noLoss}
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	csns, from := l.lister.GuardCSNs()
	old := l.state.Write()
	if hasPin(l.pinner) { // after the guards, because a pin may replace one
		return interval{readPoints: old.intact, lost: noLoss}
	}
	next := old.intact.intersect(csns, from)
	now := interval{next, old.intact.lostIn(&next), len(next.listed) > fewGuards && next.listed[0] >= old.from[0]}
	old.intact, old.from = next, [...]uint64{old.from[1], old.from[2], next.from}
	return now
}

// hasPassed reports whether a vacuum may have removed versions that a registered snapshot needs.
func (l *listing) hasPassed(snap core.Snapshot) bool {
	if l == nil {
		return false
	}
	l.mutex.Lock()
	defer l.mutex.Unlock()
	_, _, _, _, csn := snap.Parts()
	return !l.state.Read().intact.has(csn)
}

// committedAt returns the CSN of the version's creator, or 0 if the store does not know it.
func (v *version[V]) committedAt(l *listing) uint64 {
	if l.stamps && v.xminHint == committed {
		return uint64(v.xmin)
	}
	return v.csn.get()
}

// worthThinning reports whether this visit calls thin. The chain has two versions or more. The last visit before the
// chain is parked always does, unless the chain seems to get no CSNs. It may then be too long to read at every visit.
func (e *entry[V]) worthThinning(l *listing, p *pass) bool {
	n := len(e.versions)
	if e.visits > 1 && e.position == 0 && (n == 2 || p.crowded) {
		return false
	}
	return e.keptFor != 0 || e.versions[n-1].committedAt(l) != 0 || e.versions[n-2].committedAt(l) != 0
}

// thin removes the versions between two read points. The commits in a chain have ascending CSNs. So if no read point
// lies between two versions with known CSNs, nobody sees the first of them, or any version without a CSN in between.
//
// The newest committed version always stays, even if it is deleted, because writers need it to find conflicts.
// The field buried stays too, because an older guard does not see the deletions that are removed here.
func thin[V, W any](e *entry[V], s *Store[W], r *readPoints) (removed int) {
	vs := e.versions
	kept, i := 0, 0
	last, point := 0, uint64(0) // the last version with a known CSN, and the first read point that sees its creator
	for e.keptFor = 0; i < len(vs); i++ {
		csn := vs[i].committedAt(s.listing)
		if csn > r.from {
			e.keptFor = max(e.keptFor, r.from)
			break
		}
		switch {
		case csn == 0:
		case csn > point:
			last, point, e.keptFor = kept, r.next(csn), point
		default:
			if last > 0 && vs[last-1].xmax == vs[last].xmin { // whoever sees that replacement sees this version too
				vs[last-1].xmax, vs[last-1].xmaxHint = vs[i].xmin, committed
			}
			for ; kept > last; kept-- {
				s.live.mustNotSee(s.m, vs[kept-1].xmin, vs[kept-1].xmax)
			}
		}
		if kept < i {
			vs[kept] = vs[i]
		}
		kept++
	}
	if kept < i {
		e.versions, e.settled = slices.Delete(vs, kept, i), 0
	}
	return i - kept
}

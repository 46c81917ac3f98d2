package follow

import (
	"slices"

	"xidlab/core"
	"xidlab/core/spec"
)

// A manager may reserve xids and discard them at any instant, and no answer need show that. The follower has two ways
// to keep up. With one thread, the caller lets it look after every call; see Watch. The model checker cannot look
// between concurrent calls, so there the follower guesses the least that explains each answer.

// A watch is what a Watched follower remembers.
type watch struct {
	reserved  []core.Xid // ascending
	scanned   core.Xid   // reserved has all reserved xids below it
	observed  bool       // the last call was ObserveCommitted
	lastBegin core.Xid
	born      map[core.Xid]uint64 // when each xid was handed out
}

// Watch asks m for its bound and for the status of its reserved xids. A Watched follower needs that at the start and
// after every call. If [Op.ShowsReserved], it also needs that between the call and the Step.
func (f *Follower) Watch(m core.Manager) (next core.Xid, ok bool) {
	w, next := &f.watch, m.PeekNext()
	if w.observed { // it reserves no xid, and its gap has none
		if w.observed, w.scanned = false, next; next > f.Spec.PeekNext() {
			return next, f.notBeyond(f.Spec.PeekNext())
		}
	}
	if !f.Bound(next) {
		return next, false
	}
	for ; w.scanned < next; w.scanned++ {
		if f.Spec.Status(w.scanned) == core.Reserved {
			w.reserved = append(w.reserved, w.scanned)
		}
	}
	w.reserved = slices.DeleteFunc(w.reserved, func(x core.Xid) bool {
		return m.Status(x) == core.Committed && f.Spec.GiveUp(x)
	})
	return next, true
}

func (w *watch) handOut(x core.Xid, at uint64) {
	w.born[x] = at
	if i, was := slices.BinarySearch(w.reserved, x); was {
		w.reserved = slices.Delete(w.reserved, i, i+1)
	}
}

// ShowsReserved reports whether the answer may depend on xids that the call itself has reserved or discarded.
func (o Op) ShowsReserved() bool {
	return o == Snapshot || o == Retain || o == CheckpointExcluded || o.IsHorizon()
}

// guesses reports whether the manager may have reserved or discarded xids without the follower's knowledge.
func (t Traits) guesses() bool { return !t.Ordered && !t.Watched }

// Certain returns set without the xids whose status the follower only guesses. The others are known.
func (t Traits) Certain(set core.XidSet, known []core.Xid) core.XidSet {
	if !t.guesses() {
		return set
	}
	return slices.DeleteFunc(slices.Clone(set), func(x core.Xid) bool { return !slices.Contains(known, x) })
}

// An aside is a reserved xid that is never handed out. The manager may discard it at any instant. The follower knows
// only an instant before that, and one after it. Snapshots in between may give either answer, if they agree.
type aside struct {
	x        core.Xid
	not, had uint64 // 0 if unknown
}

// nobodys reports whether x may be an aside.
func (f *Follower) nobodys(x core.Xid) bool {
	return f.guesses() && x != core.None && x <= core.MaxXid && !slices.Contains(f.Known, x) && !f.Taken.Has(x)
}

// said returns what the answers so far have said about the aside x.
func (f *Follower) said(x core.Xid) *aside {
	i := slices.IndexFunc(f.asides, func(a aside) bool { return a.x == x })
	if i < 0 {
		i = len(f.asides)
		f.asides = append(f.asides, aside{x: x})
	}
	return &f.asides[i]
}

// shown follows an answer that has the status of x, which may be reserved or discarded.
func (f *Follower) shown(x core.Xid, s core.Status) {
	switch is := f.Spec.Status(x); {
	case f.Watched:
	case s == core.Reserved:
		f.Spec.Reserve(min(x, core.MaxXid) + 1)
		if is == core.Committed && f.nobodys(x) {
			f.Spec.HadReserved(x + 1)
		}
	case s == core.Committed && is == core.Unallocated && f.nobodys(x):
		f.Spec.Reserve(x + 1)
		f.Spec.GiveUp(x)
	case s == core.Committed:
		f.Spec.GiveUp(x)
	}
	if (s == core.Reserved || s == core.Unallocated) && f.nobodys(x) {
		f.said(x).not = f.now()
	}
}

// shownBound follows an answer that has the allocator's bound. The caller then compares the two bounds.
func (f *Follower) shownBound(next core.Xid) bool { return f.Watched || f.Bound(next) }

// includesAside returns whether s must include the aside x. The specification says want, and the manager says got.
func (f *Follower) includesAside(s core.Snapshot, x core.Xid, want, got bool) bool {
	if want && !got && f.vagueGap {
		f.Spec.HadReserved(x + 1) // the gap began above x
		want, _ = s.Lookup(x)
	}
	at := instant(s)
	mayBeBelow := x < s.Bound() || f.Asked && !slices.Contains(f.replayed, at)
	if want || !mayBeBelow || f.Spec.Status(x) == core.Active {
		return want
	}
	switch known := f.said(x); {
	case got && at > known.not && (known.had == 0 || at < known.had):
		known.had = at
		f.shown(x, core.Committed)
		return true
	case known.had != 0 && at >= known.had:
		return true
	case !got:
		known.not = max(known.not, at)
	}
	return false
}

// beforeReplay precedes ObserveCommitted(x). The xids up to x that are handed out later must have been reserved.
func (f *Follower) beforeReplay(x core.Xid, a *Answer) {
	if !f.guesses() {
		return
	}
	for _, k := range f.Known {
		if k <= x && f.Spec.Status(k) == core.Unallocated && f.certainty != boundReplayed {
			f.Spec.Reserve(k + 1)
		}
	}
	if a.OK() && f.Spec.Status(x) == core.Reserved {
		f.doubtful = append(f.doubtful, x)
	}
}

// reservedBelow explains a horizon inside a gap by xids that were reserved before the gap was observed. It returns
// the specification's horizon after that.
func (f *Follower) reservedBelow(h core.Xid) core.Xid {
	for _, x := range f.doubtful {
		if x < h && f.Spec.Required() < h {
			f.Spec.HadReserved(x + 1)
		}
	}
	if f.guesses() && h > f.Spec.Required() {
		f.Spec.HadReserved(h)
	}
	return f.Spec.Required()
}

// ExpectHorizon prepares the specification for a direct comparison of its horizon with h.
func (f *Follower) ExpectHorizon(h core.Xid) {
	if f.vagueGap || f.doubtful != nil {
		f.reservedBelow(h)
	}
}

// reserver returns what decides about a unique key that the manager has found reserved or free. If the key is free
// although its deleter is an aside, the manager must have discarded that xid.
func (f *Follower) reserver(reserved bool) core.KeyReserver {
	if reserved {
		return f.Spec
	}
	return freer{f}
}

type freer struct{ f *Follower }

func (r freer) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	if r.f.Spec.ReservesUniqueKey(xmin, xmax, own) && r.f.nobodys(xmax) {
		r.f.shown(xmax, core.Committed)
	}
	return r.f.Spec.ReservesUniqueKey(xmin, xmax, own)
}

// may reports whether rule lets the manager call s too old. If it says so, the manager may also have discarded
// an aside after s. Reserved xids lie next to those that it hands out.
func (f *Follower) may(rule func(*spec.Manager, core.Snapshot) bool, s core.Snapshot, saysTooOld bool) bool {
	if rule(f.Spec, s) {
		return true
	}
	if !f.guesses() || !saysTooOld {
		return false
	}
	// The order is ascending, because an xid beyond the bound moves the bound, which the manager may contradict later.
	for _, k := range core.NewXidSet(slices.Concat([]core.Xid{core.None}, f.Known, f.Taken)...) {
		if k != core.None && f.Spec.Status(k) == core.Unallocated {
			continue
		}
		for _, x := range [...]core.Xid{k - 1, k + 1} {
			if f.nobodys(x) && f.Spec.GaveUp(x, s, f.said(x).not) && rule(f.Spec, s) {
				return true
			}
		}
	}
	return false
}

// Package follow compares a manager's answers with the sequential specification of package core/spec. The
// conformance suite and the model checker both use it. The history checker does not, so that each tests the other.
//
// A [Client] makes a [Call] on the manager and gets an [Answer]. A [Follower] takes both, and says whether the
// contract allows that answer. Where the contract lets a manager choose, the specification makes the same choice:
//
//	Begin = 7       allowed; the specification begins 7, and takes 1 to 6 as reserved
//	Snapshot        allowed if its bound is at least 8
//	Status(7)       allowed only if the answer is Active
//
// The suite gives the follower the calls of one thread. The model checker tries the orders of concurrent calls.
package follow

import (
	"encoding/binary"
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/horizon"
)

// Traits say what the manager may do, and how much the caller sees of it.
type Traits struct {
	Ordered      bool
	Collapses    bool
	Lags         bool
	SessionsOnly bool

	Serializable bool // some calls are those of serializable transactions
	Asked        bool // the answers have no bounds and no contents of snapshots; see explore.Program
	Watched      bool // the caller uses [Follower.Watch], so the follower never guesses at reserved xids
}

// TraitsOf returns the traits that m declares.
func TraitsOf(m core.Manager) Traits {
	_, only := core.AsSessionsOnly(m)
	return Traits{Ordered: m.Ordered(), Collapses: core.Collapses(m), Lags: core.HorizonLags(m), SessionsOnly: only}
}

// A Follower is the specification in the state after the answers that it has allowed. Once it has rejected an
// answer, it is of no further use.
type Follower struct {
	Traits
	Slots
	Spec *spec.Manager

	Explain bool
	Reason  string // what the specification wants in place of a rejected answer, if Explain is set

	// A follower that is not Watched needs these three.
	Known      []core.Xid  // the xids that the manager hands out, earlier or later
	Taken      core.XidSet // the xids that a caller has guessed and finished, and that were never handed out
	Allocating bool        // another thread may be inside a Begin or AllocateCommitted

	certainty certainty
	vagueGap  bool       // a gap began at an unknown bound, so its first xids may have been reserved
	replayed  []uint64   // the instants of the snapshots taken at boundReplayed
	doubtful  []core.Xid // replayed while they seemed reserved; the manager may have discarded them before
	asides    []aside
	canceled  []bool // It says for each key whether its context has ended.
	watch     watch
}

// New returns a follower of a new manager, with room for so many snapshots and unique keys.
func New(of Traits, snaps, keys int) *Follower {
	f := &Follower{Traits: of, Slots: newSlots(snaps, keys), Spec: spec.New(), canceled: make([]bool, keys)}
	if of.Collapses {
		f.Spec.LetCollapse()
	}
	if of.Serializable {
		f.Spec.LetLinger()
	}
	if of.Watched {
		f.watch.born = map[core.Xid]uint64{}
	}
	return f
}

// instant returns the instant of a snapshot of the specification.
func instant(s core.Snapshot) uint64 { _, _, _, _, at := s.Parts(); return at }

// now returns an instant after all that has happened in the specification.
func (f *Follower) now() uint64 { return instant(f.Spec.Snapshot(core.None)) }

// no rejects an answer. Its arguments say what the specification wants.
func (f *Follower) no(format string, args ...any) bool {
	if f.Explain {
		f.Reason = fmt.Sprintf(format, args...)
	}
	return false
}

// A Phase is a part of an operation that takes effect at its own instant. Most operations have one.
// AllocateCommitted begins and then commits. A serializable transaction finishes, and then its snapshot loses its
// protection.
type Phase byte

const (
	Whole Phase = iota
	First
	Last
)

// Phases returns the phases of op.
func (t Traits) Phases(op Op) []Phase {
	if op == AllocateCommitted || op == CommitSerializable || op == Rollback && t.Serializable {
		return []Phase{First, Last}
	}
	return []Phase{Whole}
}

// Alone follows a call during which no other call ran.
func (f *Follower) Alone(c *Call, a *Answer) bool {
	f.Allocating = false
	for _, p := range f.Phases(c.Op) {
		if !f.Step(c, a, p, true) {
			return false
		}
	}
	return true
}

// apply is Step without the rules for the allocator's bound.
func (f *Follower) apply(c *Call, a *Answer, p Phase, alone bool) bool {
	m, x := f.Spec, c.Xid()
	if p == Last && (c.Op == CommitSerializable || c.Op == Rollback) {
		m.Leave(x)
		return true
	}
	switch c.Op {
	case Begin:
		return f.inOrder(a.X) && f.Begin(a.X)
	case AllocateCommitted:
		if p == First {
			return f.Begin(a.X)
		}
		err := m.Commit(a.X)
		return err == nil || f.no("an xid that no other call commits or aborts: %v", err)
	case Commit:
		return f.finish(x, a, m.Commit)
	case Rollback:
		return f.finish(x, a, m.Rollback)
	case CommitGroup:
		return f.group(a, c.Xids)
	case Wait:
		return f.wait(c, a)
	case Cancel:
		f.canceled[c.Of] = true
	case Pin:
		return f.same(a, m.Pin(x))
	case Unpin:
		m.Unpin(x)
	case ObserveCommitted:
		f.beforeReplay(x, a)
		return f.finish(x, a, m.ObserveCommitted)
	case Snapshot, Retain:
		if !f.Asked && !f.shownBound(a.X) {
			return false
		}
		if c.Op == Snapshot {
			f.keep(c, m.Snapshot(x))
		} else {
			f.hold(c, m.Retain(x))
		}
		return f.sameSnapshot(c, a)
	case WithOwner:
		f.keep(c, f.Snaps[c.Of].WithOwner(x))
		return f.sameSnapshot(c, a)
	case RetainSnapshot:
		return f.retainSnapshot(c, a)
	case Release:
		return f.sameTruth(a, f.Guards[c.Of].Release())
	case Err: // During a Release, the guard may seem to have ended already.
		return !alone && a.is(TooOld) || f.same(a, f.Guards[c.Of].Err())
	case Includes, Scan:
		return f.lookup(f.Snaps[c.Of], x, a)
	case InProgress:
		return f.inProgress(f.Snaps[c.Of], a)
	case Status:
		f.shown(x, a.Status)
		want := m.Status(x)
		return a.Status == want || f.no("%v", want)
	case OldestActive:
		return f.oldest(a, m.OldestActive)
	case OldestPinned:
		return f.oldest(a, m.OldestPinned)
	case PinCount:
		return f.sameCount(a, m.PinCount(x))
	case PruneAborted:
		return f.sameCount(a, m.PruneAborted(c.below()))
	case PeekNext:
		return f.Bound(a.X)
	case OldestRequired:
		return f.SessionsOnly || f.required(a.X, a.Yes, alone)
	case CheckpointExcluded, CheckpointProjection:
		return f.checkpoint(c.Op, a, alone)
	case ReservesUniqueKey:
		want := c.reserves(f.reserver(a.Yes))
		return a.Yes == want ||
			f.no("%v, because the creator is %v and the deleter is %v", want, m.Status(x), m.Status(c.Xids[1]))
	case Insert, Delete:
		return f.sameTruth(a, f.write(c, f.reserver(a.Yes == (c.Op == Delete))))
	case BeginSerializable:
		return f.beginSerializable(c, a, p)
	case RecordRead, RecordCollectionRead, RecordVaultRead:
		return f.finish(x, a, func(core.Xid) error { return c.recordRead(m) })
	case WouldBeDangerous:
		return f.wouldBeDangerous(c, a)
	case CommitSerializable:
		return f.commitSerializable(c, a)
	}
	return true
}

// inOrder checks the result of a Begin against the earlier ones.
func (f *Follower) inOrder(x core.Xid) bool {
	least := f.Spec.PeekNext()
	if f.Watched { // the xids from the last Begin up to the bound may be reserved
		least, f.watch.lastBegin = f.watch.lastBegin+1, x
	}
	return !f.Ordered || x >= least || f.no("at least %s, since an ordered manager returns increasing xids", Name(least))
}

// Begin follows a manager that hands out x.
func (f *Follower) Begin(x core.Xid) bool {
	if s := f.Spec.Status(x); !f.Spec.BeginAs(x) {
		return f.no("an xid that was never handed out: %s is %v", Name(x), s)
	}
	if f.Watched {
		f.watch.handOut(x, f.now())
	}
	return true
}

// finish follows an operation whose error shows the status of x.
func (f *Follower) finish(x core.Xid, a *Answer, do func(core.Xid) error) bool {
	if !a.OK() {
		f.shown(x, a.Refused.Status)
	}
	return f.same(a, do(x))
}

func (f *Follower) same(a *Answer, err error) bool {
	want := refusalOf(err)
	return a.matches(want) || f.no("%v", want)
}

func (f *Follower) sameTruth(a *Answer, want bool) bool { return a.Yes == want || f.no("%v", want) }

func (f *Follower) sameCount(a *Answer, want int) bool {
	return a.X == core.Xid(want) || f.no("%d", want)
}

// group accepts any of several reasons to refuse a group.
func (f *Follower) group(a *Answer, xs []core.Xid) bool {
	if !a.OK() {
		f.shown(a.Refused.Xid, a.Refused.Status)
	}
	allowed := f.refusals(xs, 0)
	if err := f.Spec.CommitGroup(xs...); err == nil {
		allowed = append(allowed, Refusal{})
	}
	return slices.ContainsFunc(allowed, a.matches) || f.no("%v", allowed[0])
}

// refusals returns all reasons not to commit xs together. It examines the xids before from only for duplicates.
func (f *Follower) refusals(xs []core.Xid, from int) (all []Refusal) {
	for i, x := range xs[from:] {
		s := f.Spec.Status(x)
		switch {
		case s == core.Unallocated:
			all = append(all, Refusal{Unallocated, x, s})
		case s != core.Active:
			all = append(all, Refusal{NotActive, x, s})
		}
		if f.Spec.IsRegistered(x) {
			all = append(all, Refusal{Registered, x, s})
		}
		if slices.Contains(xs[:from+i], x) {
			all = append(all, Refusal{Duplicate, x, s})
		}
	}
	return all
}

// sameSnapshot compares the snapshot that c has returned.
func (f *Follower) sameSnapshot(c *Call, a *Answer) bool {
	if f.Asked {
		return true
	}
	bound := f.Snaps[c.Dst].Bound()
	if a.X != bound {
		return f.no("a snapshot with bound %s", Name(bound))
	}
	want, asked := f.Contents(c.Dst, f.Known)
	return !asked || a.Yes || slices.Equal(want, a.Set) || f.no("%s below %s", Names(want), Name(bound))
}

func (f *Follower) retainSnapshot(c *Call, a *Answer) bool {
	s := f.Snaps[c.Of]
	mayRefuse := f.may((*spec.Manager).MayRefuse, s, a.is(TooOld))
	g, err := f.Spec.RetainSnapshot(s)
	switch want := refusalOf(err); {
	case a.OK() && err == nil:
		f.hold(c, g)
		return f.sameSnapshot(c, a)
	case a.is(want.Kind):
		return true
	case a.is(TooOld) && mayRefuse && want.Kind != Foreign:
		g.Release()
		return true
	case a.is(TooOld) && f.seemsProtected(s):
		return f.no("%v; %s", want, horizon.Shared)
	default:
		return f.no("%v", want)
	}
}

// seemsProtected reports whether s has a live guard or an active owner. It only chooses the words of a rejection.
func (f *Follower) seemsProtected(s core.Snapshot) bool {
	for i, other := range f.Snaps {
		_, owner, _, _, at := other.Parts()
		if at == instant(s) && (f.Guards[i].Err() == nil || core.IsActive(f.Spec, owner)) {
			return true
		}
	}
	return false
}

// MayForget reports whether a lookup in s, a snapshot of the specification, may return ErrTooOld.
func (f *Follower) MayForget(s core.Snapshot) bool {
	return f.may((*spec.Manager).MayForget, s, true)
}

func (f *Follower) lookup(s core.Snapshot, x core.Xid, a *Answer) bool {
	want, err := s.Lookup(x)
	if err == nil && a.OK() && f.nobodys(x) {
		want = f.includesAside(s, x, want, a.Yes)
	}
	switch {
	case a.is(TooOld):
		return f.MayForget(s) || f.no("%v", want)
	case !a.is(refusalOf(err).Kind):
		return f.no("%v", refusalOf(err))
	}
	return f.sameTruth(a, want)
}

func (f *Follower) inProgress(s core.Snapshot, a *Answer) bool {
	want, err := s.InProgress()
	switch {
	case a.is(TooOld):
		return f.MayForget(s) || f.no("%s", Names(want))
	case !a.is(refusalOf(err).Kind):
		return f.no("%v", refusalOf(err))
	case f.Ordered:
		return slices.Equal(a.Set, want) || f.no("%s", Names(want))
	case !slices.Equal(core.NewXidSet(a.Set...), a.Set):
		return f.no("strictly ascending xids")
	}
	needed := slices.DeleteFunc(slices.Clone(a.Set), func(x core.Xid) bool {
		born := f.watch.born[x] // always 0 unless the follower is Watched
		return !want.Has(x) && (born == 0 || born > instant(s))
	})
	return slices.Equal(needed, want) || f.no("%s, and possibly xids that were handed out later", Names(want))
}

func (f *Follower) oldest(a *Answer, ask func() (core.Xid, bool)) bool {
	x, ok := ask()
	if !ok {
		return !a.Yes || f.no("none")
	}
	return a.Yes && a.X == x || f.no("%s", Name(x))
}

// required follows a horizon. It must be exact if no other call was running, unless the manager lags.
func (f *Follower) required(h core.Xid, ok, alone bool) bool {
	m := f.Spec
	if !f.Watched && m.Required() == m.PeekNext() && h > m.PeekNext() { // nothing is required, so h is the bound
		m.Reserve(min(h, core.MaxXid+1))
	}
	want := f.reservedBelow(h)
	if ok && h == m.PeekNext() {
		if !alone {
			ok = false // h may have become required before the return
		} else if f.guesses() {
			m.Reserve(h + 1) // h is below the bound
		}
	}
	mayLag := !alone || f.Lags
	switch fault := f.Fault(h, want, ok == (h < m.PeekNext()), mayLag); {
	case !mayLag && (h != want || ok != (want < m.PeekNext())):
		return f.no("exactly %s, since no other call was running; %s", Name(want), fault)
	case !m.OldestRequiredAs(h, ok):
		return f.no("at most %s, and not below an earlier result; %s", Name(want), fault)
	}
	return true
}

// Fault is [horizon.Fault]. It adds the remedy if the horizon has passed the snapshot of an active transaction.
func (f *Follower) Fault(got, exact core.Xid, flagged, mayLag bool) string {
	fault := horizon.Fault(got, exact, flagged, mayLag)
	for i, s := range f.Snaps {
		if _, owner, _, _, _ := s.Parts(); got > exact && f.Guards[i] == (core.Guard{}) && core.IsActive(f.Spec, owner) &&
			f.Spec.Status(exact) == core.Committed && !s.Includes(exact) {
			return fault + "; " + horizon.Owner
		}
	}
	return fault
}

func (f *Follower) checkpoint(op Op, a *Answer, alone bool) bool {
	if !f.shownBound(a.X) {
		return false
	}
	next, want := f.Spec.CheckpointExcluded()
	if a.X != next || !slices.Equal(f.Certain(a.Set, f.Known), f.Certain(want, f.Known)) {
		return f.no("%s below %s", Names(want), Name(next))
	}
	return op != CheckpointProjection || f.required(a.Y, a.Y < next, alone)
}

// State appends to buf all that decides about later answers, for a follower that is not Watched.
func (f *Follower) State(buf []byte) []byte {
	buf = f.Spec.Fingerprint(buf, f.Snaps...)
	buf = append(buf, byte(f.certainty), bit(f.vagueGap))
	if f.Asked {
		for _, s := range f.Snaps {
			buf = append(buf, bit(slices.Contains(f.replayed, instant(s))))
		}
	}
	buf = binary.AppendUvarint(buf, uint64(len(f.doubtful)))
	for _, x := range f.doubtful {
		buf = binary.AppendUvarint(buf, uint64(x))
	}
	for _, a := range f.asides {
		buf = binary.AppendUvarint(buf, uint64(a.x))
		for _, s := range f.Snaps { // only these can still be asked
			buf = append(buf, bit(instant(s) > a.not)|bit(a.had != 0 && instant(s) >= a.had)<<1)
		}
	}
	buf = append(buf, 0)
	for i, versions := range f.keys {
		buf = append(buf, bit(f.canceled[i]))
		buf = binary.AppendUvarint(buf, uint64(len(versions)))
		for _, v := range versions {
			buf = binary.AppendUvarint(buf, uint64(v.xmin))
			buf = binary.AppendUvarint(buf, uint64(v.xmax))
		}
	}
	return buf
}

func bit(b bool) byte {
	if b {
		return 1
	}
	return 0
}

package explore

import (
	"encoding/binary"
	"fmt"
	"slices"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/horizon"
)

// A follower is the specification as it follows a manager's answers: step by
// step it takes the manager's answer, says whether the specification allows it,
// and is then in the state after it. Where the contract lets a manager choose,
// the specification chooses the same. Names and meaning of variables are the
// script's.
type follower struct {
	*script
	traits
	m      *spec.Manager
	snaps  []core.Snapshot
	guards []core.Guard
	keys   [][]version
	xids   []core.Xid  // by variable: the manager's answers
	known  []core.Xid  // handed out by the manager, at whatever time
	taken  core.XidSet // see judge.takenXids
	asides []aside     // of which something was said

	certainty  certainty
	vagueGap   bool     // a gap began at an unknown bound, so its first xids may have been reserved
	allocating bool     // another thread may be inside a Begin or AllocateCommitted
	replayed   []uint64 // the instants of the snapshots taken at boundReplayed

	explain bool
	reason  string // why the last answer was not allowed, if explain is on
}

func newFollower(s *script, of traits, xids, known []core.Xid) *follower {
	f := &follower{
		script: s, traits: of, m: spec.New(), xids: xids, known: known,
		snaps:  make([]core.Snapshot, len(s.vars)),
		guards: make([]core.Guard, len(s.vars)),
		keys:   make([][]version, len(s.keys)),
	}
	if of.collapses {
		f.m.LetCollapse()
	}
	if s.needs&serializes != 0 {
		f.m.LetLinger()
	}
	return f
}

// An aside is an xid that a manager which is not ordered had set aside and nobody
// ever gets. The manager may give it up at an instant that nobody sees: all that is
// known is that it had not at one of the specification's, and that it had at another.
// Snapshots in between may say either, if they agree.
type aside struct {
	x        core.Xid
	not, had uint64 // 0: not known
}

// nobodys reports whether x is one that may be an aside.
func (f *follower) nobodys(x core.Xid) bool {
	return !f.ordered && x != core.None && x <= core.MaxXid && !slices.Contains(f.known, x) && !f.taken.Has(x)
}

// said returns what is known of x, which is nobody's.
func (f *follower) said(x core.Xid) *aside {
	i := slices.IndexFunc(f.asides, func(a aside) bool { return a.x == x })
	if i < 0 {
		i = len(f.asides)
		f.asides = append(f.asides, aside{x: x})
	}
	return &f.asides[i]
}

// at returns the instant of a snapshot of the specification.
func at(s core.Snapshot) uint64 { _, _, _, _, at := s.Parts(); return at }

// no is the verdict on an answer; want is what the specification says.
func (f *follower) no(format string, args ...any) bool {
	if f.explain {
		f.reason = fmt.Sprintf(format, args...)
	}
	return false
}

// A phase is a part of an operation that takes effect at an instant of its own.
// All operations have one but AllocateCommitted, which begins and commits, and
// what may finish a registered transaction: the protection of its snapshot ends.
type phase byte

const (
	whole phase = iota
	first
	last
)

// phases returns those of op.
func (s *script) phases(op opcode) []phase {
	if op == opAllocateCommitted || op == opCommitSerializable || op == opRollback && s.needs&serializes != 0 {
		return []phase{first, last}
	}
	return []phase{whole}
}

// follow follows one operation. Alone: nothing else runs, so that horizons are
// exact. It reports whether the answer is allowed; if not, the follower is of no
// further use.
func (f *follower) follow(st *step, a *answer, p phase, alone bool) bool {
	if p == last && (st.op == opCommitSerializable || st.op == opRollback) {
		f.m.Leave(f.xid(st, f.xids, 0))
		return true
	}
	switch st.op {
	case opBegin:
		if f.ordered && a.x < f.m.PeekNext() {
			return f.no("at least %s, since all lower xids were already allocated", nameXid(f.m.PeekNext()))
		}
		return f.begin(a.x)
	case opAllocateCommitted:
		if p == first {
			return f.begin(a.x)
		} else if err := f.m.Commit(a.x); err != nil {
			return f.no("an xid that no other call commits or aborts: %v", err)
		}
	case opCommit:
		return f.finish(st, a, f.m.Commit)
	case opRollback:
		return f.finish(st, a, f.m.Rollback)
	case opCommitGroup:
		return f.group(a, f.xidsFrom(st, f.xids, 0))
	case opPin:
		return f.same(a, f.m.Pin(f.xid(st, f.xids, 0)))
	case opObserveCommitted:
		if !f.ordered {
			// What is handed out from below x afterwards had been set aside.
			for _, k := range f.known {
				if k <= f.xid(st, f.xids, 0) && f.m.Status(k) == core.Unallocated && f.certainty != boundReplayed {
					f.m.Reserve(k + 1)
				}
			}
			if a.refused.kind == noError {
				f.m.GiveUp(f.xid(st, f.xids, 0)) // unless it was beyond the bound: then it is a gap
			}
		}
		return f.finish(st, a, f.m.ObserveCommitted)
	case opUnpin:
		f.m.Unpin(f.xid(st, f.xids, 0))
	case opSnapshot, opRetain:
		if !f.asked && !f.bound(a.x) {
			return false
		}
		if st.op == opSnapshot {
			f.snaps[st.dst] = f.m.Snapshot(f.xid(st, f.xids, 0))
		} else {
			f.guards[st.dst] = f.m.Retain(f.xid(st, f.xids, 0))
			f.snaps[st.dst] = f.guards[st.dst].Snapshot
		}
		return f.includes(st, a)
	case opWithOwner:
		f.snaps[st.dst] = f.snaps[st.args[0].v].WithOwner(f.xid(st, f.xids, 1))
		return f.includes(st, a)
	case opRetainSnapshot:
		return f.retainSnapshot(st, a)
	case opRelease:
		if want := f.guards[st.args[0].v].Release(); a.yes != want {
			return f.no("%v", want)
		}
	case opIncludes, opScan:
		return f.lookup(st.args[0].v, f.xid(st, f.xids, 1), a)
	case opInProgress:
		return f.inProgress(f.snaps[st.args[0].v], a)
	case opStatus:
		x := f.xid(st, f.xids, 0)
		f.shown(x, a.status)
		if want := f.m.Status(x); a.status != want {
			return f.no("%v", want)
		}
	case opOldestActive:
		return f.oldest(a, f.m.OldestActive)
	case opOldestPinned:
		return f.oldest(a, f.m.OldestPinned)
	case opPinCount:
		if want := f.m.PinCount(f.xid(st, f.xids, 0)); a.x != core.Xid(want) {
			return f.no("%d", want)
		}
	case opPeekNext:
		return f.bound(a.x)
	case opOldestRequired:
		return f.sessionsOnly || f.required(a.x, a.yes, alone)
	case opPruneAborted:
		if want := f.m.PruneAborted(f.below(st, f.xids)); a.x != core.Xid(want) {
			return f.no("%d", want)
		}
	case opCheckpointExcluded, opCheckpointProjection:
		return f.checkpoint(st.op, a, alone)
	case opReservesUniqueKey:
		want := f.reserver(a.yes).ReservesUniqueKey(f.xid(st, f.xids, 0), f.xid(st, f.xids, 1), core.NewXidSet(f.xidsFrom(st, f.xids, 2)...))
		if a.yes != want {
			return f.no("%v, because the creator is %v and the deleter is %v", want, f.m.Status(f.xid(st, f.xids, 0)), f.m.Status(f.xid(st, f.xids, 1)))
		}
	case opInsert, opDelete:
		k := uniqueKey{versions: f.keys[st.args[0].v]}
		want := k.admit(st.op, f.reserver(a.yes == (st.op == opDelete)), f.xid(st, f.xids, 1))
		f.keys[st.args[0].v] = k.versions
		if a.yes != want {
			return f.no("%v", want)
		}
	case opBeginSerializable:
		if p != first && a.refused.kind == noError && !f.asked && !f.bound(a.x) {
			return false
		}
		if p != last && !f.finish(st, a, f.m.Register) {
			return false
		}
		if p != first && a.refused.kind == noError {
			x := f.xid(st, f.xids, 0)
			if !f.m.IsRegistered(x) {
				return f.no("an xid that is still registered")
			}
			f.snaps[st.dst] = f.m.Capture(x)
			return f.includes(st, a)
		}
	case opRecordRead, opRecordCollectionRead, opRecordVaultRead:
		return f.finish(st, a, func(x core.Xid) error { return record(f.m, x, st.args[1].key) })
	case opWouldBeDangerous:
		return f.wouldBeDangerous(st, a)
	case opCommitSerializable:
		return f.commitSerializable(st, a)
	}
	return true
}

// begin follows a manager that hands x out.
func (f *follower) begin(x core.Xid) bool {
	if s := f.m.Status(x); !f.m.BeginAs(x) {
		return f.no("an xid that was never handed out: %s is %v", nameXid(x), s)
	}
	return true
}

// bound follows a manager that shows its allocator's bound: it may have set xids
// aside, but every one that it has handed out is below.
func (f *follower) bound(next core.Xid) bool {
	if want := f.m.PeekNext(); next < want || next > core.MaxXid+1 {
		return f.no("a bound of at least %s", nameXid(want))
	}
	if f.certainty == boundReplayed && next > f.m.PeekNext() {
		return f.notBeyond(f.m.PeekNext())
	}
	if f.certainty == boundUnknown && !f.allocating {
		f.certainty = boundKnown
	}
	f.m.Reserve(next)
	return true
}

// shown follows a manager that shows what has become of an xid that nobody has.
func (f *follower) shown(x core.Xid, s core.Status) {
	switch is := f.m.Status(x); {
	case s == core.Reserved:
		f.m.Reserve(min(x, core.MaxXid) + 1)
		if is == core.Committed && f.nobodys(x) {
			f.m.HadReserved(x + 1)
		}
	case s == core.Committed && is == core.Unallocated && f.nobodys(x):
		f.m.Reserve(x + 1)
		f.m.GiveUp(x)
	case s == core.Committed:
		f.m.GiveUp(x)
	}
	if (s == core.Reserved || s == core.Unallocated) && f.nobodys(x) {
		f.said(x).not = at(f.m.Snapshot(core.None))
	}
}

// reserver returns what decides about unique keys as a manager has that says that
// one is reserved, or free: if a deleter that nobody has is in the way, it must have
// been given up.
func (f *follower) reserver(reserved bool) core.KeyReserver {
	if reserved {
		return f.m
	}
	return freer{f}
}

type freer struct{ f *follower }

func (r freer) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	if r.f.m.ReservesUniqueKey(xmin, xmax, own) && r.f.nobodys(xmax) {
		r.f.shown(xmax, core.Committed)
	}
	return r.f.m.ReservesUniqueKey(xmin, xmax, own)
}

// finish follows an operation that says what has become of its xid.
func (f *follower) finish(st *step, a *answer, do func(core.Xid) error) bool {
	x := f.xid(st, f.xids, 0)
	if a.refused.kind != noError {
		f.shown(x, a.refused.status)
	}
	return f.same(a, do(x))
}

// same compares an error.
func (f *follower) same(a *answer, want error) bool {
	if w := refusalOf(want); a.refused != w {
		return f.no("%v", w)
	}
	return true
}

// may reports whether the contract lets a manager call s too old, as rule says, if
// that is what it does. It may have given up something after s that nobody has seen:
// what it sets aside lies next to what it hands out.
func (f *follower) may(rule func(*spec.Manager, core.Snapshot) bool, s core.Snapshot, answer errorKind) bool {
	if rule(f.m, s) {
		return true
	}
	if f.ordered || answer != tooOld {
		return false
	}
	// In ascending order: assuming an xid beyond the bound moves the bound, which the
	// manager may contradict later.
	for _, k := range core.NewXidSet(slices.Concat([]core.Xid{core.None}, f.known, f.taken)...) {
		if k != core.None && f.m.Status(k) == core.Unallocated {
			continue
		}
		for _, x := range [...]core.Xid{k - 1, k + 1} {
			if f.nobodys(x) && f.m.GaveUp(x, s, f.said(x).not) && rule(f.m, s) {
				return true
			}
		}
	}
	return false
}

func (f *follower) mayForget(s core.Snapshot) bool {
	return f.may((*spec.Manager).MayForget, s, tooOld)
}

// group: of several reasons to refuse, a manager may give any.
func (f *follower) group(a *answer, xs []core.Xid) bool {
	if a.refused.kind != noError {
		f.shown(a.refused.xid, a.refused.status)
	}
	allowed := f.refusals(xs, 0)
	if err := f.m.CommitGroup(xs...); err == nil {
		allowed = append(allowed, refusal{})
	}
	if !slices.Contains(allowed, a.refused) {
		return f.no("%v", allowed[0])
	}
	return true
}

// refusals returns all reasons not to commit xs together, beginning at from; what
// is before may only be named twice.
func (f *follower) refusals(xs []core.Xid, from int) (all []refusal) {
	for i, x := range xs[from:] {
		s := f.m.Status(x)
		switch {
		case s == core.Unallocated:
			all = append(all, refusal{unallocated, x, s})
		case s != core.Active:
			all = append(all, refusal{notActive, x, s})
		}
		if f.m.IsRegistered(x) {
			all = append(all, refusal{registered, x, s})
		}
		if s == core.Active && slices.Contains(xs[:from+i], x) {
			all = append(all, refusal{duplicate, x, s})
		}
	}
	return all
}

// includes compares the snapshot that st gave.
func (f *follower) includes(st *step, a *answer) bool {
	if f.asked {
		return true
	}
	s := f.snaps[st.dst]
	if want := s.Bound(); a.x != want {
		return f.no("a snapshot with bound %s", nameXid(want))
	}
	if want, asked := f.contents(st.dst, s, f.xids, f.known); asked && !a.yes && !slices.Equal(want, a.set) {
		return f.no("%s below %s", nameXids(want), nameXid(s.Bound()))
	}
	return true
}

func (f *follower) retainSnapshot(st *step, a *answer) bool {
	s := f.snaps[st.args[0].v]
	may := f.may((*spec.Manager).MayRefuse, s, a.refused.kind)
	g, err := f.m.RetainSnapshot(s)
	want := refusalOf(err)
	switch {
	case a.refused == want:
	case a.refused.kind == tooOld && may:
		g.Release()
		return true
	default:
		return f.no("%v", want)
	}
	if err != nil {
		return true
	}
	f.guards[st.dst], f.snaps[st.dst] = g, g.Snapshot
	return f.includes(st, a)
}

func (f *follower) lookup(snap int, x core.Xid, a *answer) bool {
	s := f.snaps[snap]
	want, err := s.Lookup(x)
	if want && !a.yes && a.refused.kind == noError && f.vagueGap && f.nobodys(x) {
		f.m.HadReserved(x + 1) // as for Status: the gap began above x
		want, err = s.Lookup(x)
	}
	mayBeBelow := x < s.Bound() || f.asked && !slices.Contains(f.replayed, at(s))
	if err == nil && a.refused.kind == noError && !want && mayBeBelow && f.m.Status(x) != core.Active && f.nobodys(x) {
		known := f.said(x)
		switch at := at(s); {
		case a.yes && at > known.not && (known.had == 0 || at < known.had):
			known.had, want = at, true
			f.shown(x, core.Committed)
		case known.had != 0 && at >= known.had:
			want = true
		case !a.yes:
			known.not = max(known.not, at)
		}
	}
	switch {
	case a.refused.kind == tooOld:
		if !f.mayForget(s) {
			return f.no("%v", want)
		}
	case a.refused.kind != refusalOf(err).kind:
		return f.no("%v", refusalOf(err))
	case a.yes != want:
		return f.no("%v", want)
	}
	return true
}

func (f *follower) inProgress(s core.Snapshot, a *answer) bool {
	want, err := s.InProgress()
	switch {
	case a.refused.kind == tooOld:
		if !f.mayForget(s) {
			return f.no("%s", nameXids(want))
		}
	case a.refused.kind != refusalOf(err).kind:
		return f.no("%v", refusalOf(err))
	case f.ordered && !slices.Equal(a.set, want):
		return f.no("%s", nameXids(want))
	case !f.ordered: // it may name xids that were handed out later
		for _, x := range want {
			if !a.set.Has(x) {
				return f.no("%s, and possibly xids that were handed out later", nameXids(want))
			}
		}
	}
	return true
}

func (f *follower) oldest(a *answer, ask func() (core.Xid, bool)) bool {
	if x, ok := ask(); ok != a.yes || ok && x != a.x {
		if !ok {
			return f.no("none")
		}
		return f.no("%s", nameXid(x))
	}
	return true
}

// required follows an answer about the horizon.
func (f *follower) required(h core.Xid, ok, alone bool) bool {
	want := f.m.Required()
	if want == f.m.PeekNext() && h > want { // nothing is required, so it is the bound
		f.m.Reserve(min(h, core.MaxXid+1))
	}
	want = f.reservedBelow(h)
	if ok && h == f.m.PeekNext() {
		if !alone {
			ok = false // it may have come to be required before the return
		} else if !f.ordered {
			f.m.Reserve(h + 1) // it is below the bound
		}
	}
	mayLag := !alone || f.lags
	switch fault := horizon.Fault(h, want, ok == (h < f.m.PeekNext()), mayLag); {
	case !mayLag && (h != want || ok != (want < f.m.PeekNext())):
		return f.no("exactly %s, since no other call was running; %s", nameXid(want), fault)
	case !f.m.OldestRequiredAs(h, ok):
		return f.no("at most %s, and not below an earlier result; %s", nameXid(want), fault)
	}
	return true
}

// reservedBelow explains a horizon inside a gap by xids that were reserved before the gap
// was observed, and returns the specification's horizon after that.
func (f *follower) reservedBelow(h core.Xid) core.Xid {
	if !f.ordered && h > f.m.Required() {
		f.m.HadReserved(h)
	}
	return f.m.Required()
}

func (f *follower) checkpoint(op opcode, a *answer, alone bool) bool {
	if !f.bound(a.x) {
		return false
	}
	next, want := f.m.CheckpointExcluded()
	if a.x != next || !slices.Equal(f.had(a.set, f.known), f.had(want, f.known)) {
		return f.no("%s below %s", nameXids(want), nameXid(next))
	}
	if op == opCheckpointProjection {
		return f.required(a.y, a.y < next, alone)
	}
	return true
}

// state appends to buf what decides about all answers from now on.
func (f *follower) state(buf []byte) []byte {
	buf = f.m.Fingerprint(buf, f.snaps...)
	buf = append(buf, byte(f.certainty), byte(truth(f.vagueGap)))
	if f.asked {
		for _, s := range f.snaps {
			buf = append(buf, byte(truth(slices.Contains(f.replayed, at(s)))))
		}
	}
	for _, a := range f.asides {
		buf = binary.AppendUvarint(buf, uint64(a.x))
		for _, s := range f.snaps { // of what can still be asked
			buf = append(buf, byte(truth(at(s) > a.not)|truth(a.had != 0 && at(s) >= a.had)<<1))
		}
	}
	buf = append(buf, 0)
	for _, versions := range f.keys {
		buf = binary.AppendUvarint(buf, uint64(len(versions)))
		for _, v := range versions {
			buf = binary.AppendUvarint(buf, uint64(v.xmin))
			buf = binary.AppendUvarint(buf, uint64(v.xmax))
		}
	}
	return buf
}

// ends reports whether the specification gives the results got to the queries that follow the threads.
func (f *follower) ends(got []uint64) bool {
	if f.asked {
		return true
	}
	if !f.bound(core.Xid(got[0])) {
		return false
	}
	q := questions{follow: got, may: f.mayForget, explain: f.explain}
	if f.lags {
		q.lagged = f.m.OldestRequiredAs
	}
	if f.vagueGap {
		q.horizon = func(h core.Xid) { f.reservedBelow(h) }
	}
	q.ask(f.m, f.traits, f.vars, f.snaps, f.guards, f.known)
	if slices.Equal(q.words, got) {
		return true
	}
	for i, want := range q.words {
		if i == len(got) || got[i] != want {
			return f.no("%s", q.difference(i))
		}
	}
	return f.no("a result of the final checks is missing")
}

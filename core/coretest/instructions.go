package coretest

import (
	"slices"

	"xidlab/core"
	"xidlab/internal/follow"
)

// instructions turn each op into calls. A manager that lacks a capability skips the codes that need it.
// Users keep programs as fuzz inputs, so the calls that an op stands for must not change.
var instructions = [opCodes]struct {
	needs capabilities
	do    func(*machine, op)
}{
	opBegin:          {0, func(k *machine, _ op) { k.allocate(follow.Begin) }},
	opAllocate:       {0, func(k *machine, _ op) { k.allocate(follow.AllocateCommitted) }},
	opCommit:         {0, func(k *machine, o op) { k.finish(follow.Commit, k.xid(o.a)) }},
	opRollback:       {0, func(k *machine, o op) { k.finish(follow.Rollback, k.xid(o.a)) }},
	opStatus:         {0, func(k *machine, o op) { k.ask(follow.Status, 0, k.xid(o.a)) }},
	opOldestActive:   {0, func(k *machine, _ op) { k.ask(follow.OldestActive, 0) }},
	opSnapshot:       {0, func(k *machine, o op) { k.capture(follow.Snapshot, 0, k.xidIf(o.a >= 96, o.b)) }},
	opLookup:         {0, onSnapshot(func(k *machine, o op, slot int) { k.lookup(slot, k.xid(o.b)) })},
	opLookupAll:      {0, onSnapshot(func(k *machine, _ op, slot int) { k.everyLookup(slot) })},
	opInProgress:     {0, onSnapshot(func(k *machine, _ op, slot int) { k.ask(follow.InProgress, slot) })},
	opWithOwner:      {0, onSnapshot((*machine).withOwner)},
	opRetain:         {retains, func(k *machine, o op) { k.capture(follow.Retain, 0, k.xidIf(o.a >= 128, o.b)) }},
	opRetainSnapshot: {retains, onSnapshot(func(k *machine, _ op, slot int) { k.capture(follow.RetainSnapshot, slot) })},
	opRelease:        {retains, (*machine).release},
	opRequired:       {retains, func(k *machine, _ op) { k.do(follow.OldestRequired) }},
	opPin:            {pins, (*machine).pin},
	opUnpin:          {pins, (*machine).unpin},
	opPrune:          {prunes, (*machine).prune},
	opObserve:        {recovers, (*machine).observe},
	opExcluded:       {checkpoints, func(k *machine, _ op) { k.do(follow.CheckpointExcluded) }},
	opProjection:     {checkpoints, func(k *machine, _ op) { k.do(follow.CheckpointProjection) }},
	opReserves:       {reserves, (*machine).reserves},
	opGroup:          {groupCommits, (*machine).group},
	opForeign:        {retains, (*machine).retainStranger},
	opAudit:          {0, func(k *machine, _ op) { k.audit() }},
}

func (k *machine) do(op follow.Op, xs ...core.Xid) *follow.Answer {
	return k.call(follow.Call{Op: op, Xids: xs})
}

// xid picks an active xid for half of the bytes, any that was handed out for most others, and else a corner case.
func (k *machine) xid(b byte) core.Xid {
	switch n := int(b); {
	case n < 128 && len(k.active) > 0:
		return k.active[n%len(k.active)]
	case n < 232 && len(k.known) > 0:
		return k.known[n%len(k.known)]
	default:
		corners := [...]core.Xid{
			core.None, k.next, k.next - 1, k.next + 1, 1, core.MaxXid, core.MaxXid + 1, ^core.Xid(0), k.next / 2,
		}
		return corners[n%len(corners)]
	}
}

func (k *machine) xidIf(wanted bool, b byte) core.Xid {
	if !wanted {
		return core.None
	}
	return k.xid(b)
}

// onSnapshot returns an instruction whose first operand picks a snapshot, counted from the newest.
func onSnapshot(do func(k *machine, o op, slot int)) func(*machine, op) {
	return func(k *machine, o op) {
		if n := len(k.snaps); n > 0 {
			do(k, o, k.snaps[n-1-int(o.a)%n])
		}
	}
}

func (k *machine) allocate(op follow.Op) {
	x, ended := exhausted(func() core.Xid { return k.do(op).X })
	if ended {
		if next := k.client.Manager.PeekNext(); !k.want.Exhausted(next) {
			k.fail("%v() panics with ErrExhausted, and PeekNext() = %s, want %s", op, follow.Name(next), k.want.Reason)
		}
		return
	}
	if k.known = append(k.known, x); op == follow.Begin {
		k.active = append(k.active, x)
	}
}

func (k *machine) finish(op follow.Op, xs ...core.Xid) {
	if k.do(op, xs...).OK() {
		k.active = slices.DeleteFunc(k.active, func(x core.Xid) bool { return slices.Contains(xs, x) })
	}
}

// capture makes a call that returns a snapshot or a guard. The machine keeps only a few snapshots, old ones and new.
func (k *machine) capture(op follow.Op, of int, xs ...core.Xid) {
	const most = 24
	if !k.call(follow.Call{Op: op, Xids: xs, Of: of, Dst: k.steps}).OK() {
		return
	}
	if len(k.snaps) == most {
		k.snaps = slices.Delete(k.snaps, most/4, most/4+1)
	}
	if k.snaps = append(k.snaps, k.steps); op == follow.Retain || op == follow.RetainSnapshot {
		k.guards, k.live = append(k.guards, k.steps), k.live+1
	}
}

func (k *machine) withOwner(o op, slot int) {
	if len(k.active) > 0 {
		k.capture(follow.WithOwner, slot, k.active[int(o.b)%len(k.active)])
	}
}

func (k *machine) release(o op) {
	if len(k.guards) > 0 && k.call(follow.Call{Op: follow.Release, Of: k.guards[int(o.a)%len(k.guards)]}).Yes {
		k.live--
	}
}

// retainStranger passes the snapshot of another manager, or the zero one. The specification gets the zero one.
func (k *machine) retainStranger(o op) {
	if k.other == nil {
		k.other = k.open()
		k.other.Begin()
		k.foreign = k.other.Snapshot(core.None)
	}
	if k.client.Snaps[0] = k.foreign; o.a >= 128 {
		k.client.Snaps[0] = core.Snapshot{}
	}
	k.capture(follow.RetainSnapshot, 0)
	k.ask(follow.Release, k.steps)
}

func (k *machine) pin(o op) {
	x := k.xid(o.a)
	k.do(follow.Pin, x)
	k.pinned(x)
}

func (k *machine) unpin(o op) {
	x := k.xid(o.a)
	if p, ok := k.want.Spec.OldestPinned(); ok && o.b >= 64 {
		x = p // most random xids have no pin
	}
	k.do(follow.Unpin, x)
	k.pinned(x)
}

func (k *machine) prune(o op) {
	below := k.next
	if o.a >= 128 {
		below = k.xid(o.b)
	}
	k.do(follow.PruneAborted, below)
}

func (k *machine) observe(o op) {
	x := k.xid(o.b)
	switch {
	case o.a < 64: // an xid that exists
	case o.a < 224:
		x = k.next + core.Xid(o.b%8)
	case o.a < 250:
		x = k.next + core.Xid(o.b)<<(o.c%30)
	default:
		x = core.MaxXid - core.Xid(o.b)
	}
	k.do(follow.ObserveCommitted, x)
}

func (k *machine) reserves(o op) {
	xs := []core.Xid{k.xid(o.a), k.xidIf(o.b >= 48, o.b)} // xmin, xmax, and then the caller's own
	for i := range o.c % 4 {
		xs = append(xs, k.xid(o.c/4+i*37))
	}
	if o.c >= 128 {
		xs = append(xs, xs[1])
	}
	k.do(follow.ReservesUniqueKey, xs...)
}

func (k *machine) group(o op) {
	var xs []core.Xid
	for i := range o.a % 5 {
		if len(k.active) > 0 && o.c < 192 { // most groups have different, active members
			xs = append(xs, k.active[(int(o.b)+int(i))%len(k.active)])
		} else {
			xs = append(xs, k.xid(o.b+i*61))
		}
	}
	k.finish(follow.CommitGroup, xs...)
}

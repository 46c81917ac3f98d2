package explore

import (
	"xidlab/core"
	"xidlab/internal/calllog"
	"xidlab/internal/follow"
)

// An operation is what the notation knows of a [follow.Op]. Its arguments are given
// by sorts, a letter each; "?" makes the one before optional, "*" says that any
// number of the one before may follow.
type operation struct {
	args  string
	gives sort // of its answer, 0 if it gets no name
	needs capability
}

var operations = [follow.Ops]operation{
	follow.Begin:                {"", xid, 0},
	follow.AllocateCommitted:    {"", xid, 0},
	follow.Commit:               {"x", 0, 0},
	follow.Rollback:             {"x", 0, 0},
	follow.CommitGroup:          {"x*", 0, groups},
	follow.Snapshot:             {"x?", snapshot, 0},
	follow.WithOwner:            {"sx", snapshot, 0},
	follow.Includes:             {"sx", 0, 0},
	follow.Scan:                 {"sx", 0, 0},
	follow.InProgress:           {"s", 0, 0},
	follow.Status:               {"x", 0, 0},
	follow.OldestActive:         {"", 0, 0},
	follow.PeekNext:             {"", xid, 0},
	follow.Retain:               {"x?", guard, retains},
	follow.RetainSnapshot:       {"s", guard, retains},
	follow.Release:              {"g", 0, retains},
	follow.OldestRequired:       {"", 0, retains},
	follow.Pin:                  {"x", 0, pins},
	follow.Unpin:                {"x", 0, pins},
	follow.PinCount:             {"x", 0, pins},
	follow.OldestPinned:         {"", 0, pins},
	follow.PruneAborted:         {"x?", 0, prunes},
	follow.ObserveCommitted:     {"x", 0, recovers},
	follow.CheckpointExcluded:   {"", 0, checkpoints},
	follow.CheckpointProjection: {"", 0, checkpoints | retains},
	follow.ReservesUniqueKey:    {"xxx*", 0, reserves},
	follow.Insert:               {"kx", 0, reserves},
	follow.Delete:               {"kx", 0, reserves},
	follow.BeginSerializable:    {"x", snapshot, serializes},
	follow.RecordRead:           {"xr", 0, serializes},
	follow.RecordCollectionRead: {"xc", 0, serializes},
	follow.RecordVaultRead:      {"xv", 0, serializes},
	follow.WouldBeDangerous:     {"xw*", 0, serializes},
	follow.CommitSerializable:   {"xm*", 0, serializes},
	follow.CommitCSN:            {"x", 0, tellsCSNs},
	follow.OldestCSN:            {"", 0, tellsCSNs},
	follow.GuardCSNs:            {"", 0, listsGuards},
	follow.Wait:                 {"kx", 0, waits},
	follow.Cancel:               {"k", 0, waits},
	follow.Err:                  {"g", 0, retains},
}

// takes returns the sort of argument i.
func (o *operation) takes(i int) sort { return sort(o.args[min(i, len(o.letters())-1)]) }

// letters returns the sorts of the arguments.
func (o *operation) letters() string {
	if n := len(o.args); n > 0 && (o.args[n-1] == '?' || o.args[n-1] == '*') {
		return o.args[:n-1]
	}
	return o.args
}

// arity returns how few and how many arguments o has.
func (o *operation) arity() (least, most int) {
	n := len(o.letters())
	switch o.args[n:] {
	case "?":
		return n - 1, n
	case "*":
		return n - 1, maxArgs
	}
	return n, n
}

const maxArgs = 8

// A capability is a set of interfaces that a manager may have beyond
// core.Manager.
type capability uint16

const (
	retains capability = 1 << iota
	pins
	prunes
	recovers
	checkpoints
	reserves
	groups
	serializes
	tellsCSNs
	listsGuards
	waits

	knowsCSNs = tellsCSNs | listsGuards // a manager with only sessions can have these
)

var capabilityNames = []string{
	"Retainer", "Pinner", "Pruner", "Recoverer", "Checkpointer", "KeyReserver", "GroupCommitter",
	"Serializer", "Sequencer", "GuardLister", "Waiter",
}

// traits are what the managers of an exploration have in common.
type traits struct {
	follow.Traits
	have   capability
	engine bool // it adapts an engine of package core/timestamp or core/xids
}

func traitsOf(m core.Manager) traits {
	return traits{follow.TraitsOf(m), capabilitiesOf(m), calllog.Of(m) != nil}
}

func capabilitiesOf(m core.Manager) (c capability) {
	note := func(ok bool, one capability) {
		if ok {
			c |= one
		}
	}
	_, ok := m.(core.Retainer)
	note(ok, retains)
	_, ok = m.(core.Pinner)
	note(ok, pins)
	_, ok = m.(core.Pruner)
	note(ok, prunes)
	_, ok = m.(core.Recoverer)
	note(ok, recovers)
	_, ok = m.(core.Checkpointer)
	note(ok, checkpoints)
	_, ok = m.(core.KeyReserver)
	note(ok, reserves)
	_, ok = m.(core.GroupCommitter)
	note(ok, groups)
	_, ok = m.(core.Serializer)
	note(ok, serializes)
	note(core.SequencerOf(m) != nil, tellsCSNs)
	note(core.GuardListerOf(m) != nil, listsGuards)
	_, ok = m.(core.Waiter)
	note(ok, waits)
	return c
}

// lacks returns the interfaces of need that are not in c, by name.
func (c capability) lacks(need capability) (names []string) {
	for i, name := range capabilityNames {
		if need&^c&(1<<i) != 0 {
			names = append(names, "core."+name)
		}
	}
	return names
}

package follow

import (
	"fmt"
	"strings"

	"xidlab/core"
)

// An Op is an operation. Most are methods of package core; explore.Program describes the others.
type Op byte

const (
	Begin Op = iota
	AllocateCommitted
	Commit
	Rollback
	CommitGroup
	Snapshot
	WithOwner
	Includes
	Scan
	InProgress
	Status
	OldestActive
	PeekNext
	Retain
	RetainSnapshot
	Release
	OldestRequired
	Pin
	Unpin
	PinCount
	OldestPinned
	PruneAborted
	ObserveCommitted
	CheckpointExcluded
	CheckpointProjection
	ReservesUniqueKey
	Insert
	Delete
	BeginSerializable
	RecordRead
	RecordCollectionRead
	RecordVaultRead
	WouldBeDangerous
	CommitSerializable
	CommitCSN
	OldestCSN
	GuardCSNs
	Wait
	Cancel
	Err

	Ops // the number of operations
)

var opNames = [Ops]string{
	Begin: "Begin", AllocateCommitted: "AllocateCommitted", Commit: "Commit", Rollback: "Rollback",
	CommitGroup: "CommitGroup", Snapshot: "Snapshot", WithOwner: "WithOwner", Includes: "Includes", Scan: "Scan",
	InProgress: "InProgress", Status: "Status", OldestActive: "OldestActive", PeekNext: "PeekNext", Retain: "Retain",
	RetainSnapshot: "RetainSnapshot", Release: "Release", OldestRequired: "OldestRequired", Pin: "Pin", Unpin: "Unpin",
	PinCount: "PinCount", OldestPinned: "OldestPinned", PruneAborted: "PruneAborted",
	ObserveCommitted: "ObserveCommitted", CheckpointExcluded: "CheckpointExcluded",
	CheckpointProjection: "CheckpointProjection", ReservesUniqueKey: "ReservesUniqueKey", Insert: "Insert",
	Delete: "Delete", BeginSerializable: "BeginSerializable", RecordRead: "RecordRead",
	RecordCollectionRead: "RecordCollectionRead", RecordVaultRead: "RecordVaultRead",
	WouldBeDangerous: "WouldBeDangerous", CommitSerializable: "CommitSerializable", CommitCSN: "CommitCSN",
	OldestCSN: "OldestCSN", GuardCSNs: "GuardCSNs", Wait: "Wait", Cancel: "Cancel", Err: "Err",
}

func (o Op) String() string { return opNames[o] }

// Allocates reports whether the operation hands out an xid.
func (o Op) Allocates() bool { return o == Begin || o == AllocateCommitted }

// IsHorizon reports whether the answer has a horizon, which may be lower if another call is running.
func (o Op) IsHorizon() bool { return o == OldestRequired || o == CheckpointProjection }

// A Call is an operation with its arguments. It names snapshots and guards by their index in [Slots], so that
// one call applies to the manager and to the specification.
type Call struct {
	Op   Op
	Xids []core.Xid  // the arguments that are xids
	Keys core.Writes // the keys that are read or written; a collection is a row of it
	Of   int         // the snapshot, guard, unique key or context that the call uses
	Dst  int         // the slot for the snapshot or guard that the call returns
}

// Xid returns the first xid among the arguments, or None.
func (c *Call) Xid() core.Xid {
	if len(c.Xids) == 0 {
		return core.None
	}
	return c.Xids[0]
}

// below returns the bound of a PruneAborted.
func (c *Call) below() core.Xid {
	if len(c.Xids) == 0 {
		return core.MaxXid
	}
	return c.Xids[0]
}

func (c *Call) recordRead(m core.Serializer) error {
	switch c.Op {
	case RecordRead:
		return m.RecordRead(c.Xid(), c.Keys.Rows[0])
	case RecordVaultRead:
		return m.RecordVaultRead(c.Xid(), c.Keys.Vault[0])
	}
	return m.RecordCollectionRead(c.Xid(), c.Keys.Rows[0].Collection)
}

func (c *Call) reserves(m core.KeyReserver) bool {
	return m.ReservesUniqueKey(c.Xids[0], c.Xids[1], core.NewXidSet(c.Xids[2:]...))
}

// Name returns x in the notation of explore.Program.
func Name(x core.Xid) string {
	switch {
	case x == core.None:
		return "None"
	case x == core.MaxXid:
		return "MaxXid"
	case x > core.MaxXid:
		return fmt.Sprintf("MaxXid+%d", uint64(x-core.MaxXid))
	}
	return fmt.Sprint(uint64(x))
}

// Names returns a set of xids in braces.
func Names(xs []core.Xid) string {
	texts := make([]string, len(xs))
	for i, x := range xs {
		texts[i] = Name(x)
	}
	return "{" + strings.Join(texts, " ") + "}"
}

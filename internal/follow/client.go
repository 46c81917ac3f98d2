package follow

import (
	"errors"
	"slices"

	"xidlab/core"
)

// A Client makes calls on a manager. Threads may share it if they write different slots.
type Client struct {
	Slots
	Manager  core.Manager
	asked    bool
	contexts []*canceler
}

// NewClient returns a client with room for so many snapshots and unique keys. It has no manager before Reset.
func NewClient(of Traits, snaps, keys int) Client {
	return Client{Slots: newSlots(snaps, keys), asked: of.Asked}
}

// Reset empties the slots, and directs further calls to m.
func (k *Client) Reset(m core.Manager) {
	k.Manager = m
	clear(k.Snaps)
	clear(k.Guards)
	clear(k.keys)
}

// Do makes a plain call, and overwrites a with its answer. The manager gets copies of the call's slices.
// The caller of an Insert or a Delete holds a lock on the key.
func (k *Client) Do(c *Call, a *Answer) {
	m := k.Manager
	switch a.Clear(); c.Op {
	case Begin:
		a.X = m.Begin()
	case AllocateCommitted:
		a.X = core.AllocateCommitted(m)
	case Commit:
		a.Refuse(m.Commit(c.Xid()))
	case Rollback:
		a.Refuse(m.Rollback(c.Xid()))
	case CommitGroup:
		a.Refuse(m.(core.GroupCommitter).CommitGroup(slices.Clone(c.Xids)...))
	case Snapshot:
		k.keep(c, m.Snapshot(c.Xid()))
		k.noteBound(c, a)
	case WithOwner:
		k.keep(c, k.Snaps[c.Of].WithOwner(c.Xid()))
		k.noteBound(c, a)
	case Includes:
		yes, err := k.Snaps[c.Of].Lookup(c.Xid())
		a.Yes = yes
		a.Refuse(err)
	case Scan:
		var visible [1]bool
		a.Refuse(core.VisibleBatch(k.Snaps[c.Of], []core.Version{{Xmin: c.Xid()}}, visible[:]))
		a.Yes = visible[0]
	case InProgress:
		set, err := k.Snaps[c.Of].InProgress()
		a.Set = append(a.Set, set...)
		a.Refuse(err)
	case Status:
		a.Status = m.Status(c.Xid())
	case OldestActive:
		a.X, a.Yes = m.OldestActive()
	case PeekNext:
		a.X = m.PeekNext()
	case Retain:
		k.Hold(c, a, m.(core.Retainer).Retain(c.Xid()))
	case RetainSnapshot:
		g, err := m.(core.Retainer).RetainSnapshot(k.Snaps[c.Of])
		if a.Refuse(err); err == nil {
			k.Hold(c, a, g)
		}
		k.Guards[c.Dst] = g // after an error, its Release must report false
	case Release:
		a.Yes = k.Guards[c.Of].Release()
	case Err:
		a.Refuse(k.Guards[c.Of].Err())
	case OldestRequired:
		if only, ok := core.AsSessionsOnly(m); ok {
			a.X, a.Yes = only.Design.Horizon(), true
		} else {
			a.X, a.Yes = m.(core.Retainer).OldestRequired()
		}
	case Wait:
		a.Refuse(core.Wait(k.contexts[c.Of], m, c.Xid()))
	case Cancel:
		k.contexts[c.Of].cancel()
	case Pin:
		a.Refuse(m.(core.Pinner).Pin(c.Xid()))
	case Unpin:
		m.(core.Pinner).Unpin(c.Xid())
	case PinCount:
		a.X = core.Xid(m.(core.Pinner).PinCount(c.Xid()))
	case OldestPinned:
		a.X, a.Yes = m.(core.Pinner).OldestPinned()
	case PruneAborted:
		a.X = core.Xid(m.(core.Pruner).PruneAborted(c.below()))
	case ObserveCommitted:
		a.Refuse(m.(core.Recoverer).ObserveCommitted(c.Xid()))
	case CheckpointExcluded:
		next, set := m.(core.Checkpointer).CheckpointExcluded()
		a.X, a.Set = next, append(a.Set, set...)
	case CheckpointProjection:
		next, set, cutoff := m.(core.Checkpointer).CheckpointProjection()
		a.X, a.Set, a.Y = next, append(a.Set, set...), cutoff
	case ReservesUniqueKey:
		a.Yes = c.reserves(m.(core.KeyReserver))
	case Insert, Delete:
		a.Yes = k.write(c, m.(core.KeyReserver))
	case BeginSerializable:
		s, err := m.(core.Serializer).BeginSerializable(c.Xid())
		if a.Refuse(err); err == nil {
			k.keep(c, s)
			k.noteBound(c, a)
		}
	case RecordRead, RecordCollectionRead, RecordVaultRead:
		a.Refuse(c.recordRead(m.(core.Serializer)))
	case WouldBeDangerous:
		a.Yes = m.(core.Serializer).WouldBeDangerous(c.Xid(), c.writes())
	case CommitSerializable:
		err := m.(core.Serializer).CommitSerializable(c.Xid(), c.writes(), slices.Clone(c.Xids[1:])...)
		if a.Refuse(err); a.Refused.Kind == Serialization && !errors.As(err, &a.Why) {
			a.Refused.Kind = Undefined
		}
	}
}

// Hold takes g as the result of c.
func (k *Client) Hold(c *Call, a *Answer, g core.Guard) {
	k.hold(c, g)
	k.noteBound(c, a)
}

func (k *Client) noteBound(c *Call, a *Answer) {
	if !k.asked {
		a.X = k.Snaps[c.Dst].Bound()
	}
}

func (c *Call) writes() core.Writes {
	return core.Writes{Rows: slices.Clone(c.Keys.Rows), Vault: slices.Clone(c.Keys.Vault)}
}

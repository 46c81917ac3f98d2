package contract

import (
	"errors"

	"xidlab/core"
	"xidlab/core/ssi"
)

// A Model has every capability of package core.
type Model interface {
	core.Manager
	core.CommittedAllocator
	core.GroupCommitter
	core.Retainer
	core.Pinner
	core.Pruner
	core.Recoverer
	core.Checkpointer
	core.KeyReserver
	core.Serializer
}

// SSIOptions are the sizes of a model's SSI tracker.
type SSIOptions = ssi.Options

// Hooks are the parts of a model that its [Frontend] calls and that are not exported.
type Hooks struct {
	// Finish runs the commit protocol and returns the result of [Book.Decide].
	Finish func(Finish) (uint64, error)
	// Horizon returns the result of [Book.Horizon]. The commit lock is held.
	Horizon func() core.Xid
	// Active returns a new slice of the active xids below next, in any order. The commit lock is held.
	Active func(next core.Xid) []core.Xid
}

// A Frontend is embedded in a model and supplies the methods that are the same in all.
type Frontend struct {
	model   Model
	book    *Book
	hooks   Hooks
	tracker *ssi.Tracker
}

// NewFrontend returns the frontend of m.
func NewFrontend(m Model, b *Book, hooks Hooks, o SSIOptions) Frontend {
	return Frontend{m, b, hooks, ssi.New(o)}
}

// Ordered implements [core.Manager]: xids come from one counter.
func (*Frontend) Ordered() bool { return true }

// Commit implements [core.Manager].
func (f *Frontend) Commit(x core.Xid) error {
	_, err := f.hooks.Finish(Finish{Kind: commit, Xid: x})
	return err
}

// Rollback implements [core.Manager].
func (f *Frontend) Rollback(x core.Xid) error {
	_, err := f.hooks.Finish(Finish{Kind: rollback, Xid: x})
	switch {
	case err == nil || !errors.Is(err, core.ErrRegistered):
		return err
	case f.tracker.Rollback((*host)(f), x):
		return nil
	}
	return core.FinishError("rollback", x, f.model.Status(x)) // only a finish ends a registration
}

// CommitGroup implements [core.GroupCommitter].
func (f *Frontend) CommitGroup(xs ...core.Xid) (err error) {
	if len(xs) > 0 {
		_, err = f.hooks.Finish(Finish{groupCommit, xs[0], xs[1:]})
	}
	return err
}

// AllocateCommitted implements [core.CommittedAllocator] as a whole transaction.
func (f *Frontend) AllocateCommitted() core.Xid {
	for {
		x := f.model.Begin()
		if f.Commit(x) == nil { // fails only if another thread guessed x
			return x
		}
	}
}

// ReservesUniqueKey implements [core.KeyReserver]. A Begin between the two reads does not
// change the answer, because an unallocated xid counts as an active one does.
func (f *Frontend) ReservesUniqueKey(xmin, xmax core.Xid, own core.XidSet) bool {
	f.book.lock.Lock()
	creator := f.book.status(xmin)
	deleter := f.book.status(xmax)
	f.book.lock.Unlock()
	switch {
	case creator == core.Aborted:
		return false
	case xmax == core.None || deleter == core.Aborted:
		return true
	}
	return deleter != core.Committed && !own.Has(xmax)
}

// BeginSerializable implements [core.Serializer].
func (f *Frontend) BeginSerializable(x core.Xid) (core.Snapshot, error) {
	return f.tracker.Begin((*host)(f), x)
}

// RecordRead implements [core.Serializer].
func (f *Frontend) RecordRead(x core.Xid, row core.RowKey) error {
	return f.tracker.RecordRead((*host)(f), x, row)
}

// RecordCollectionRead implements [core.Serializer].
func (f *Frontend) RecordCollectionRead(x core.Xid, collection string) error {
	return f.tracker.RecordCollectionRead((*host)(f), x, collection)
}

// RecordVaultRead implements [core.Serializer].
func (f *Frontend) RecordVaultRead(x core.Xid, key core.VaultKey) error {
	return f.tracker.RecordVaultRead((*host)(f), x, key)
}

// WouldBeDangerous implements [core.Serializer].
func (f *Frontend) WouldBeDangerous(x core.Xid, writes core.Writes) bool {
	return f.tracker.WouldBeDangerous(x, writes)
}

// CommitSerializable implements [core.Serializer].
func (f *Frontend) CommitSerializable(x core.Xid, writes core.Writes, subs ...core.Xid) error {
	return f.tracker.Commit((*host)(f), x, writes, subs)
}

// host implements [ssi.Host].
type host Frontend

func (h *host) Register(x core.Xid) (core.Guard, error) {
	if err := h.book.register(x); err != nil {
		return core.Guard{}, err
	}
	return h.model.Retain(x), nil
}

func (h *host) Commit(x core.Xid, subs []core.Xid) (uint64, error) {
	return h.hooks.Finish(Finish{serializableCommit, x, subs})
}

func (h *host) Rollback(x core.Xid) {
	if _, err := h.hooks.Finish(Finish{Kind: serializableRollback, Xid: x}); err != nil {
		panic(err) // only the tracker finishes a registered transaction
	}
}

func (h *host) Status(x core.Xid) core.Status { return h.model.Status(x) }

package contract

import (
	"errors"

	"xidlab/core"
	"xidlab/core/ssi"
)

// A Model has the capabilities that the default workloads and the built-in trace use.
type Model interface {
	core.Manager
	core.CommittedAllocator
	core.GroupCommitter
	core.Retainer
	core.Pruner
	core.Serializer
}

// SSIOptions are the sizes of a model's SSI tracker.
type SSIOptions = ssi.Options

// A Frontend is embedded in a model and supplies the methods that are the same in all.
type Frontend struct {
	model   Model
	book    *Book
	finish  func(Finish) (uint64, error)
	tracker *ssi.Tracker
}

// NewFrontend returns the frontend of m. finish runs m's commit protocol and returns
// the result of [Book.Decide].
func NewFrontend(m Model, b *Book, finish func(Finish) (uint64, error), o SSIOptions) Frontend {
	return Frontend{m, b, finish, ssi.New(o)}
}

// Ordered implements [core.Manager]: xids come from one counter.
func (*Frontend) Ordered() bool { return true }

// Commit implements [core.Manager].
func (f *Frontend) Commit(x core.Xid) error {
	_, err := f.finish(Finish{Kind: commit, Xid: x})
	return err
}

// Rollback implements [core.Manager].
func (f *Frontend) Rollback(x core.Xid) error {
	_, err := f.finish(Finish{Kind: rollback, Xid: x})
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
		_, err = f.finish(Finish{groupCommit, xs[0], xs[1:]})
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
	return h.finish(Finish{serializableCommit, x, subs})
}

func (h *host) Rollback(x core.Xid) {
	if _, err := h.finish(Finish{Kind: serializableRollback, Xid: x}); err != nil {
		panic(err) // only the tracker finishes a registered transaction
	}
}

func (h *host) Status(x core.Xid) core.Status { return h.model.Status(x) }

package contract

import (
	"xidlab/core"
)

// A Finish is a request to end a transaction.
type Finish struct {
	Kind Kind
	Xid  core.Xid
	Subs []core.Xid // commit at the same instant
}

// A Kind is the call that a [Finish] comes from. The zero Kind is Commit.
type Kind uint8

const (
	commit Kind = iota
	groupCommit
	serializableCommit
	rollback
	serializableRollback
)

func (k Kind) String() string {
	return [...]string{"commit", "group commit", "serializable commit", "rollback", "rollback"}[k]
}

// Aborts reports whether the transaction rolls back.
func (k Kind) Aborts() bool { return k >= rollback }

// Decide refuses f, or records its outcome and returns its instant. The model must then
// make f's xids finished before it releases the commit lock. found is the status of f.Xid.
func (b *Book) Decide(f *Finish, found core.Status) (uint64, error) {
	s := b.state.Write()
	if found != core.Active {
		return 0, core.FinishError(f.Kind.String(), f.Xid, found)
	}
	if len(f.Subs) > 0 || s.registered.Len() > 0 {
		if err := b.admit(f); err != nil {
			return 0, err
		}
	}
	if f.Kind.Aborts() {
		s.aborts.Add(f.Xid, s.pruned)
	}
	s.now++
	return s.now, nil
}

// admit checks f's subtransactions and registrations, and ends the registration of f.Xid.
func (b *Book) admit(f *Finish) error {
	registered := &b.state.Write().registered
	refuse := func(x core.Xid, why error) error {
		return &core.XidError{Op: f.Kind.String(), Xid: x, Status: core.Active, Err: why}
	}
	serializable := f.Kind == serializableCommit || f.Kind == serializableRollback
	if !serializable && registered.Has(f.Xid) {
		return refuse(f.Xid, core.ErrRegistered)
	}
	duplicate := f.firstDuplicate()
	for i, x := range f.Subs {
		switch found := b.status(x); {
		case found != core.Active:
			return core.FinishError(f.Kind.String(), x, found)
		case registered.Has(x):
			return refuse(x, core.ErrRegistered)
		case i == duplicate:
			return refuse(x, core.ErrDuplicate)
		}
	}
	if serializable {
		registered.Remove(f.Xid)
	}
	return nil
}

// firstDuplicate returns the index in f.Subs of the first xid named before, or -1.
func (f *Finish) firstDuplicate() int {
	if len(f.Subs) == 0 {
		return -1
	}
	seen := map[core.Xid]bool{f.Xid: true}
	for i, x := range f.Subs {
		if seen[x] {
			return i
		}
		seen[x] = true
	}
	return -1
}

// register makes x serializable. It takes the commit lock.
func (b *Book) register(x core.Xid) error {
	b.lock.Lock()
	defer b.lock.Unlock()
	if found := b.status(x); found != core.Active {
		return core.FinishError("begin serializable", x, found)
	}
	b.state.Write().registered.Insert(x)
	return nil
}

package follow

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"xidlab/core"
)

// An Answer is what a call has returned. [Answer.Text] shows which fields each operation uses.
type Answer struct {
	X, Y    core.Xid // X is a transaction, a bound or a count, and Y is a cutoff
	Yes     bool
	Status  core.Status
	Set     core.XidSet // the xids that are in progress or excluded, or that a snapshot includes
	Refused Refusal
	Err     error                    // the cause of Refused
	Why     *core.SerializationError // of a serialization failure

	kinds uint16 // a bit for each ErrorKind that Err wraps; Refused has only the first
}

// Clear resets a, but keeps its memory.
func (a *Answer) Clear() { *a = Answer{Set: a.Set[:0]} }

// Refuse notes the error of the call, which may be nil.
func (a *Answer) Refuse(err error) {
	if err == nil {
		return
	}
	a.Refused, a.Err = refusalOf(err), err
	for kind := NotActive; kind < Undefined; kind++ {
		if errors.Is(err, contractErrors[kind]) {
			a.kinds |= 1 << kind
		}
	}
}

// is reports whether the error is of a kind, in the sense of errors.Is.
func (a *Answer) is(kind ErrorKind) bool { return a.Refused.Kind == kind || a.kinds&(1<<kind) != 0 }

// matches reports whether the error is of the wanted kind, and names the wanted xid and status.
func (a *Answer) matches(want Refusal) bool {
	return a.is(want.Kind) && a.Refused.Xid == want.Xid && a.Refused.Status == want.Status
}

// OK reports whether the call has returned no error.
func (a *Answer) OK() bool { return a.Refused.Kind == noError }

// A Refusal is an error of the contract, or the zero value.
type Refusal struct {
	Kind   ErrorKind
	Xid    core.Xid
	Status core.Status
}

// An ErrorKind stands for the error of package core that has the same name.
type ErrorKind uint8

const (
	noError ErrorKind = iota
	NotActive
	Unallocated
	NotCommitted
	Duplicate
	XidRange
	TooOld
	Foreign
	Registered
	NotRegistered
	WholeScope
	Serialization
	Canceled  // the error of a context
	Undefined // any other error
)

func (k ErrorKind) namesXid() bool {
	return k != TooOld && k != Foreign && k != Serialization && k != Canceled && k != Undefined
}

var contractErrors = [...]error{
	NotActive: core.ErrNotActive, Unallocated: core.ErrUnallocated, NotCommitted: core.ErrNotCommitted,
	Duplicate: core.ErrDuplicate, XidRange: core.ErrXidRange, TooOld: core.ErrTooOld, Foreign: core.ErrForeign,
	Registered: core.ErrRegistered, NotRegistered: core.ErrNotRegistered, WholeScope: core.ErrWholeScope,
	Serialization: core.ErrSerialization, Canceled: context.Canceled,
	Undefined: errors.New("an error that the contract does not define"),
}

func refusalOf(err error) (r Refusal) {
	if err == nil {
		return r
	}
	var e *core.XidError
	if errors.As(err, &e) {
		r.Xid, r.Status = e.Xid, e.Status
	}
	for kind, known := range contractErrors[:Undefined] {
		if known != nil && errors.Is(err, known) {
			r.Kind = ErrorKind(kind)
			return r
		}
	}
	r.Kind = Undefined
	return r
}

func (r Refusal) String() string {
	switch {
	case r.Kind == noError:
		return "ok"
	case !r.Kind.namesXid():
		return contractErrors[r.Kind].Error()
	}
	return fmt.Sprintf("refused: %s is %v (%v)", Name(r.Xid), r.Status, contractErrors[r.Kind])
}

// Append appends to buf what tells a from other answers of the same operation.
func (a *Answer) Append(buf []byte) []byte {
	buf = binary.AppendUvarint(buf, uint64(a.X))
	buf = binary.AppendUvarint(buf, uint64(a.Y))
	flags := byte(a.Status) << 1
	if a.Yes {
		flags |= 1
	}
	buf = append(buf, flags, byte(a.Refused.Kind), byte(a.Refused.Status), byte(len(a.Set)))
	if !a.OK() {
		buf = binary.AppendUvarint(buf, uint64(a.Refused.Xid))
		buf = binary.AppendUvarint(buf, uint64(a.kinds))
	}
	for _, x := range a.Set {
		buf = binary.AppendUvarint(buf, uint64(x))
	}
	if e := a.Why; e != nil {
		for _, x := range [...]core.Xid{e.Xid, e.In, e.Pivot, e.Out} {
			buf = binary.AppendUvarint(buf, uint64(x))
		}
		for _, k := range [...]string{e.InKey, e.OutKey} {
			buf = append(binary.AppendUvarint(buf, uint64(len(k))), k...)
		}
	}
	return buf
}

// Text returns a as the answer of op, in words.
func (a *Answer) Text(op Op) string {
	switch op {
	case Begin, AllocateCommitted, PeekNext:
		return Name(a.X)
	case PinCount, PruneAborted, CommitCSN, OldestCSN:
		return fmt.Sprint(uint64(a.X))
	case GuardCSNs:
		return fmt.Sprintf("%d and all from %d on", []core.Xid(a.Set), uint64(a.X))
	case Snapshot, WithOwner, Retain, RetainSnapshot, BeginSerializable:
		switch {
		case !a.OK():
			return a.outcome()
		case a.X == core.None: // nobody asked, see Traits.Asked
			return "a snapshot"
		case a.Yes:
			return fmt.Sprintf("a snapshot with bound %s (too old for the final checks)", Name(a.X))
		}
		return fmt.Sprintf("%s below %s", Names(a.Set), Name(a.X))
	case Includes, Scan:
		if !a.OK() {
			return a.outcome()
		}
		return fmt.Sprint(a.Yes)
	case InProgress:
		if !a.OK() {
			return a.outcome()
		}
		return Names(a.Set)
	case Status:
		return a.Status.String()
	case OldestActive, OldestPinned:
		if !a.Yes {
			return "none"
		}
		return Name(a.X)
	case OldestRequired:
		if !a.Yes {
			return Name(a.X) + ", nothing holds the horizon back"
		}
		return Name(a.X)
	case CheckpointExcluded:
		return fmt.Sprintf("%s below %s", Names(a.Set), Name(a.X))
	case CheckpointProjection:
		return fmt.Sprintf("%s below %s, cutoff %s", Names(a.Set), Name(a.X), Name(a.Y))
	case ReservesUniqueKey, Release, Insert, Delete, WouldBeDangerous:
		return fmt.Sprint(a.Yes)
	case Unpin, Cancel:
		return "done"
	}
	if a.Why != nil {
		e := a.Why
		return fmt.Sprintf("refused: %s -%s-> %s -%s-> %s",
			Name(e.In), cmp.Or(e.InKey, "?"), Name(e.Pivot), cmp.Or(e.OutKey, "?"), Name(e.Out))
	}
	return a.outcome()
}

// outcome returns "ok" or the error.
func (a *Answer) outcome() string {
	switch _, named := errors.AsType[*core.XidError](a.Err); {
	case a.Refused.Kind == Undefined:
		return fmt.Sprintf("%v: %q", a.Refused, a.Err)
	case a.Err != nil && !named && a.Refused.Kind.namesXid():
		return fmt.Sprintf("the error %q, which is no *core.XidError", a.Err)
	}
	return a.Refused.String()
}

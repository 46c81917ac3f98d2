package history

import (
	"fmt"
	"math"

	"xidlab/core"
)

// Pending is the Return of an operation that was called and never returned. It
// is later than every other stamp.
const Pending int64 = math.MaxInt64

// An Op is one operation, from its call to its return. The comments on [Kind]
// say which fields each operation uses; the others are zero.
type Op struct {
	Call, Return int64 // timestamps of the call and the return; only Return may be Pending
	Worker       int32 // the calling worker, from 0
	Kind         Kind
	Result       Result      // how it ended; OK if it is pending
	Status       core.Status // the result of Status, or the state reported by an error
	Full         bool        // if true, Set holds all xids that are in progress for the snapshot
	Yes          bool        // a boolean result

	Xid   core.Xid // the argument or, if there is none, the result
	Other core.Xid // a second Xid; the comments on Kind give its meaning
	Next  core.Xid // a bound: the first Xid not allocated; 0 if not recorded
	Count int      // a boolean result

	// The recorder numbers snapshots and guards from 1.
	Snap uint64 // the snapshot or guard that this operation created
	Of   uint64 // the snapshot or guard that this operation used; 0 if it belongs to another manager

	Set    core.XidSet // a list of xids; strictly ascending, unless it holds the arguments of CommitGroup
	Probes []Probe     // lookups in the snapshot, made immediately or later
}

// A Probe is the result of one lookup: whether the snapshot includes Xid.
type Probe struct {
	Xid core.Xid
	Yes bool
}

// IsPending reports whether the operation never returned.
func (o *Op) IsPending() bool { return o.Return == Pending }

// Granted reports whether the operation returned without an error.
func (o *Op) Granted() bool { return o.Return != Pending && o.Result == OK }

// A Result is how an operation ended.
type Result uint8

const (
	OK           Result = iota
	NotActive           // core.ErrNotActive
	Unallocated         // core.ErrUnallocated
	NotCommitted        // core.ErrNotCommitted
	Duplicate           // core.ErrDuplicate
	XidRange            // core.ErrXidRange
	TooOld              // core.ErrTooOld
	Foreign             // core.ErrForeign
	Exhausted           // core.ErrExhausted, as a panic

	numResults
)

var resultNames = [numResults]string{
	"ok", "not-active", "unallocated", "not-committed", "duplicate", "xid-range", "too-old", "foreign", "exhausted",
}

var resultErrors = [numResults]error{
	nil, core.ErrNotActive, core.ErrUnallocated, core.ErrNotCommitted, core.ErrDuplicate, core.ErrXidRange,
	core.ErrTooOld, core.ErrForeign, core.ErrExhausted,
}

func (r Result) String() string {
	if r < numResults {
		return resultNames[r]
	}
	return fmt.Sprintf("Result(%d)", uint8(r))
}

// Err returns the error of package core that r stands for; nil for OK.
func (r Result) Err() error { return resultErrors[r] }

// A Header holds the properties of a whole history.
type Header struct {
	Manager string // the manager's display name, without line breaks
	Ordered bool   // the result of the manager's Ordered
	Clock   Clock  // the unit of timestamps
	Skew    int64  // the most by which a Call was moved earlier, or a Return later, to cover clock skew
}

// A Clock is the unit of timestamps.
type Clock uint8

const (
	Steps       Clock = iota // logical steps, which give only an order
	Nanoseconds              // nanoseconds since an arbitrary origin
)

var clockNames = [...]string{"steps", "ns"}

func (c Clock) String() string {
	if int(c) < len(clockNames) {
		return clockNames[c]
	}
	return fmt.Sprintf("Clock(%d)", uint8(c))
}

// A History is a recording of operations. Ops are in call order, which for each
// worker is its program order.
type History struct {
	Header
	Ops []Op
}

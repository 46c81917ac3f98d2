package core

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// A Serializer implements serializable snapshot isolation (Cahill, Roehm, Fekete
// 2008; Ports, Grittner 2012). It tracks the reads and declared writes of
// registered transactions, and rejects a commit that could complete a dependency
// cycle.
//
// There is an rw-conflict R -> W if R read a key that the committed transaction W
// wrote, and the two are concurrent: neither is visible to the other's snapshot.
// The read may be recorded before or after W commits. A dangerous structure is R
// -> P -> W in which W committed first; R may be W. If R is read-only, the
// structure is dangerous only if W committed before R's snapshot.
//
// False positives are allowed: a manager may treat nearly simultaneous commits as having happened in either order, and
// may promote many single-key reads to a read of their collection or scope. If R is still active, it may assume that R
// will write and commit. It may also summarize the commits that are concurrent with a transaction, once they have more
// than eight reads and writes, and assume any conflict with them. A transaction that is concurrent with no other
// registered transaction never gets a serialization failure.
//
// The caller must prevent write-write conflicts (first-committer-wins) and must
// read only through the snapshot from BeginSerializable. Unregistered
// transactions are not tracked.
type Serializer interface {
	// BeginSerializable registers the active transaction x as serializable, and
	// then takes a snapshot with owner x, so no read precedes the registration. The
	// snapshot is protected like a [Guard] until x commits or aborts; the
	// protection ends before that call returns. Errors: ErrNotActive,
	// ErrUnallocated, ErrRegistered.
	BeginSerializable(x Xid) (Snapshot, error)

	// RecordRead notes that x has read, or is about to read, a row, whether it
	// exists or not. Error: ErrNotRegistered. The same read may be recorded
	// any number of times.
	RecordRead(x Xid, row RowKey) error

	// RecordCollectionRead notes that x reads rows of a collection by a predicate. Such
	// a read conflicts with every write of a row in that collection. Error:
	// ErrNotRegistered.
	RecordCollectionRead(x Xid, collection string) error

	// RecordVaultRead notes that x reads a vault key (see [VaultKey]). If key.Whole
	// is set, it is a predicate read of the key's scope, which conflicts with every
	// write in that scope, including inserts. Error: ErrNotRegistered.
	RecordVaultRead(x Xid, key VaultKey) error

	// WouldBeDangerous reports whether CommitSerializable of x with these writes
	// would fail with ErrSerialization now. It changes nothing, and the commit may
	// still fail after a false result. It returns false if x is not registered.
	WouldBeDangerous(x Xid, writes Writes) bool

	// CommitSerializable validates the registered transaction x and commits it
	// atomically with its released savepoints, subs. Read-only transactions must
	// call it too. On ErrSerialization (a [SerializationError]) x stays active and
	// registered, and the caller must roll it back. Other errors: ErrNotRegistered
	// for x, ErrRegistered for one of subs, ErrWholeScope for a write of a scope,
	// and those of CommitGroup. If several apply, any one may be returned.
	//
	// Commit and CommitGroup reject a registered x with ErrRegistered. Rollback
	// ends the registration and discards the reads of x.
	CommitSerializable(x Xid, writes Writes, subs ...Xid) error
}

var (
	// ErrSerialization: the commit could close a cycle of transactions that no
	// serial order explains. Roll back and try the whole transaction again.
	ErrSerialization = errors.New("could not serialize")

	// ErrRegistered: the Xid is registered as serializable, so only
	// CommitSerializable or Rollback can finish it.
	ErrRegistered = errors.New("registered as serializable")

	// ErrNotRegistered: the Xid was not registered as serializable, or has
	// finished.
	ErrNotRegistered = errors.New("not registered as serializable")

	// ErrWholeScope: a written VaultKey has Whole set. A scope can only be read.
	ErrWholeScope = errors.New("a whole scope cannot be written")
)

// A RowKey identifies a row by collection and id. Each collection has its own
// ids.
type RowKey struct {
	Collection string
	ID         uint64
}

func (k RowKey) String() string { return k.Collection + "[" + strconv.FormatUint(k.ID, 10) + "]" }

// A VaultKey identifies an entry in a vault, a key-value store whose keys never
// conflict with rows. It can also identify a scope: all entries of one
// collection and one tenant.
type VaultKey struct {
	Collection string
	Tenant     string
	Key        string
	NoTenant   bool // the key belongs to no tenant; Tenant must be empty
	Whole      bool // the key names the whole scope instead of one entry; Key must be empty
}

func (k VaultKey) String() string {
	tenant, key := strconv.Quote(k.Tenant), strconv.Quote(k.Key)
	if k.NoTenant {
		tenant = "no tenant"
	}
	if k.Whole {
		key = "all"
	}
	return "vault " + k.Collection + "[" + tenant + ", " + key + "]"
}

// Scope returns the scope that contains k, or k itself if it is a scope.
func (k VaultKey) Scope() VaultKey {
	k.Key, k.Whole = "", true
	if k.NoTenant {
		k.Tenant = ""
	}
	return k
}

// Writes lists the keys that a transaction inserted, updated or deleted. If an
// update changed a row's key, list both the old and the new key. Duplicates are
// allowed. The manager keeps no reference to the slices.
type Writes struct {
	Rows  []RowKey
	Vault []VaultKey
}

// Empty reports whether nothing was written.
func (w Writes) Empty() bool { return len(w.Rows)+len(w.Vault) == 0 }

// A SerializationError says which dangerous structure a commit would have completed.
// The structure is In -> Pivot -> Out, where each arrow is an rw-conflict (see
// [Serializer]), and the transaction that failed is part of it. It unwraps to
// [ErrSerialization]. A member is None if the manager has summarized it; the
// conflicts with that member are then only assumed.
type SerializationError struct {
	Xid            Xid // the transaction whose commit failed
	In, Pivot, Out Xid // the failed Xid equals In or Pivot; In and Out may be the same transaction

	// InKey is the key that In read and Pivot wrote; OutKey is the key that Pivot
	// read and Out wrote. Each is the result of the key's String method or, for a read
	// of a whole collection, the collection's name. A key is "" if it is no longer
	// known, which can happen when both transactions have finished.
	InKey, OutKey string
}

func (e *SerializationError) Error() string {
	var b strings.Builder
	fmt.Fprintf(&b, "commit of xid %d: %v: ", uint64(e.Xid), ErrSerialization)
	edge := func(r, w Xid, key string) {
		if key == "" {
			key = "something"
		}
		switch {
		case r == None && w == None:
			b.WriteString("that transaction may have read what another one wrote")
		case r == None:
			fmt.Fprintf(&b, "a summarized transaction may have read %s, which %d wrote", key, uint64(w))
		case w == None:
			fmt.Fprintf(&b, "%d read %s, which a summarized transaction may have written", uint64(r), key)
		default:
			fmt.Fprintf(&b, "%d read %s, which %d wrote", uint64(r), key, uint64(w))
		}
	}
	edge(e.In, e.Pivot, e.InKey)
	b.WriteString("; ")
	edge(e.Pivot, e.Out, e.OutKey)
	if e.In == None || e.Pivot == None || e.Out == None {
		b.WriteString("; the manager summarized old commits because a transaction stayed open for very many of them")
	}
	b.WriteString("; roll back and try again")
	return b.String()
}

// Unwrap returns [ErrSerialization].
func (e *SerializationError) Unwrap() error { return ErrSerialization }

// Package variants lists the snapshot managers of the laboratory.
package variants

import (
	"xidlab/core"
	"xidlab/core/ssi"
	"xidlab/variants/commitcache"
	"xidlab/variants/epoch"
	"xidlab/variants/procarray"
	"xidlab/variants/readview"
	"xidlab/variants/rwmutex"
	"xidlab/variants/sharded"
)

// A Variant is one design of a snapshot manager.
type Variant struct {
	Name    string // the name in results and on the command line
	Summary string // one line, for xbench list
	New     func() core.Manager
	Price   Price
	// Family names the variant whose design this one shares, or is "". A ranking counts a family as one design.
	Family string
	// Models names the database whose design the variant models, or is "". Its
	// results are labelled as those of a model, not of that database.
	Models string
	// Source identifies the code of a variant from outside xidlab, or is "". Results
	// with different values are not combined.
	Source string
	// Uninstrumented names the variant's imported packages that are not instrumented, so
	// that their work takes no time in the simulator. It is "" if there are none.
	Uninstrumented string
	// Fallback says why the variant runs on the logical clock instead of the hardware
	// clock. It is "" if the variant did not fall back. [Variant.Resolve] sets it.
	Fallback string

	hardwareClock bool
	small, roomy  func() core.Manager // or nil
}

// A Price describes the trade-offs of a design that benchmarks do not show, in one
// phrase per field. An empty field is unspecified.
type Price struct {
	Snapshot string // what a snapshot costs
	Blocks   string // which operations block each other
	Order    string // the order of xids; see core.Manager.Ordered
	Memory   string // what the manager stores, and how it is freed
	Stale    string // when a snapshot fails with core.ErrTooOld
	If       string // when to choose this design regardless of its speed, or ""
}

// Small returns a manager with sizes so small that a few operations reach the
// slow paths, for tests and the model checker. If the design has no sizes, it
// is the same as New.
func (v Variant) Small() core.Manager {
	if v.small == nil {
		return v.New()
	}
	return v.small()
}

// Roomy returns a manager that is cheap to create but stays on its fast paths
// for about a dozen transactions.
func (v Variant) Roomy() core.Manager {
	if v.roomy == nil {
		return v.Small()
	}
	return v.roomy()
}

// All lists the variants that have the plain calls of [core.Manager]; [SessionsOnly] lists the others.
// To add a variant, add an entry here: tests, benchmarks and plots all use this list.
var All = []Variant{
	{
		Name:    "rwmutex",
		Summary: "one reader-writer lock; a snapshot copies the active set",
		Price: Price{
			Snapshot: "copies the active set",
			Blocks:   "Begin, commit, abort and Snapshot share one lock",
			Order:    "real time",
			Memory:   "the active set, unpruned aborts, and a copy per snapshot",
			Stale:    "RetainSnapshot of an unprotected snapshot fails once the horizon or a prune has passed it; its reads can fail after a prune",
		},
		New:   func() core.Manager { return rwmutex.New() },
		small: func() core.Manager { return rwmutex.With(ssi.Small()) },
		roomy: func() core.Manager { return rwmutex.New() },
	},
	{
		Name:    "sharded",
		Summary: "one lock per shard; a snapshot reads all shards twice",
		Price: Price{
			Snapshot: "reads all shards twice and copies their recent active xids; snapshots share one copy of the older ones",
			Blocks:   "Begin is wait-free; commit and abort lock one shard; Snapshot locks all shards only if they keep changing, and one guard shard if it has an owner",
			Order:    "real time",
			Memory:   "the active set and unpruned aborts, split across shards, and at most 16 bytes per shard in each snapshot",
			Stale:    "RetainSnapshot of an unprotected snapshot fails once the horizon or a prune has passed it; its reads can fail after a prune",
		},
		New:   func() core.Manager { return sharded.New() },
		small: func() core.Manager { return sharded.With(2, ssi.Small()) },
	},
	{
		Name:    "epoch",
		Summary: "lock-free commit log; a snapshot is a commit sequence number (CSN)",
		Price: Price{
			Snapshot: "reads the CSN; copies no active set",
			Blocks:   "Begin, commit, abort and Snapshot are lock-free; pins, prunes, RetainSnapshot and recovery share a mutex",
			Order:    "ordered only within a block of xids: a later Begin may get a smaller xid",
			Memory:   "a status word per xid, allocated in segments; old segments are compacted, then freed by the Go GC",
			Stale:    "only RetainSnapshot fails, once the horizon, a prune or compaction has passed an unprotected snapshot",
		},
		New:   func() core.Manager { return epoch.With(epochPlain.usual) },
		small: func() core.Manager { return epoch.With(epochPlain.small) },
		roomy: func() core.Manager { return epoch.With(epochPlain.roomy) },
	},
	{
		Name:    "epoch-recycle",
		Family:  "epoch",
		Summary: "epoch that reuses the memory of its commit log",
		Price: Price{
			Snapshot: "reads the CSN; copies no active set",
			Blocks:   "Begin, commit, abort and Snapshot are lock-free; pins, prunes, RetainSnapshot and recovery share a mutex",
			Order:    "ordered only within a block of xids: a later Begin may get a smaller xid",
			Memory:   "a status word per xid, in arrays that are reused; only segment headers are newly allocated",
			Stale:    "any read of an unprotected snapshot can fail; use Retain to prevent that",
			If:       "you need less Go GC work and readers can register their snapshots",
		},
		New:   func() core.Manager { return epoch.With(epochRecycle.usual) },
		small: func() core.Manager { return epoch.With(epochRecycle.small) },
		roomy: func() core.Manager { return epoch.With(epochRecycle.roomy) },
	},
	{
		Name:    "epoch-ordered",
		Family:  "epoch",
		Summary: "epoch with xids from one counter, ordered in real time",
		Price: Price{
			Snapshot: "reads the CSN; copies no active set",
			Blocks:   "Begin, commit, abort and Snapshot are lock-free; pins, prunes, RetainSnapshot and recovery share a mutex",
			Order:    "real time; every Begin increments one shared counter",
			If:       "xids must follow the order of Begin calls",
			Memory:   "as epoch",
			Stale:    "as epoch",
		},
		New:   func() core.Manager { return epoch.With(epoch.Options{Block: 1}) },
		small: func() core.Manager { return epoch.With(epoch.Options{Segment: 4, Block: 1, Serializable: ssi.Small()}) },
		roomy: func() core.Manager { return epoch.With(epoch.Options{Segment: 64, Block: 1}) },
	},
	{
		Name:    "epoch-tsc",
		Family:  "epoch",
		Summary: "epoch with CSNs from the processor's time stamp counter",
		Price: Price{
			Snapshot: "reads the time stamp counter; copies no active set",
			Blocks:   "Begin, commit, abort and Snapshot are lock-free; pins, prunes, RetainSnapshot and recovery share a mutex",
			Order:    "ordered only within a block of xids: a later Begin may get a smaller xid",
			Memory:   "a status word per xid, in segments of 128 KiB to 1 MiB; old segments are compacted, then freed by the Go GC",
			Stale:    "as epoch",
		},
		New:           func() core.Manager { return epoch.With(epochTSC.usual) },
		small:         func() core.Manager { return epoch.With(epochTSC.small) },
		roomy:         func() core.Manager { return epoch.With(epochTSC.roomy) },
		hardwareClock: true,
	},
	{
		Name:    "procarray",
		Summary: "model of PostgreSQL 14: a snapshot scans a dense array of xids",
		Models:  "PostgreSQL 14",
		Price: Price{
			Snapshot: "scans the xid array; the result is reused until a transaction commits or aborts",
			Blocks:   "Begin has its own lock; commit and abort block Snapshot, and are batched under contention",
			Order:    "real time",
			Memory:   "a slot per active transaction, unpruned aborts, and a copy per snapshot",
			Stale:    "RetainSnapshot of an unprotected snapshot fails once the horizon or a prune has passed it; its reads can fail after a prune",
		},
		New: func() core.Manager { return procarray.New() },
		small: func() core.Manager {
			return procarray.With(procarray.Options{Connections: 2, IdleSlots: 2, Serializable: ssi.Small()})
		},
		roomy: func() core.Manager { return procarray.With(procarray.Options{Connections: 2}) },
	},
	{
		Name:    "readview",
		Summary: "model of InnoDB 8: a read view copies a sorted vector of ids",
		Models:  "InnoDB 8",
		Price: Price{
			Snapshot: "copies the active set; an empty copy is reused until a transaction begins",
			Blocks:   "Begin, commit, abort and Snapshot share one mutex; writers also lock a shard and the commit list",
			Order:    "real time",
			Memory:   "the active set, unpruned aborts, and a copy per snapshot",
			Stale:    "RetainSnapshot of an unprotected snapshot fails once the horizon or a prune has passed it; its reads can fail after a prune",
		},
		New: func() core.Manager { return readview.New() },
		small: func() core.Manager {
			return readview.With(readview.Options{Connections: 2, Shards: 4, Serializable: ssi.Small()})
		},
		roomy: func() core.Manager { return readview.With(readview.Options{Connections: 2, Shards: 16}) },
	},
	{
		Name:    "commitcache",
		Summary: "model of RocksDB WritePrepared: a fixed-size cache maps xids to CSNs",
		Models:  "RocksDB WritePrepared",
		Price: Price{
			Snapshot: "reads the CSN, under a mutex for a guard or an owner; copies no active set",
			Blocks:   "Begin, commit and Retain each have a mutex; Begin and commit share the prepared heap",
			Order:    "real time",
			Memory:   "a fixed cache, the active set, unpruned aborts, and evicted commits newer than the oldest guard",
			Stale:    "reads of an unprotected snapshot can fail after a prune, or once a later commit is evicted from the cache; use Retain to prevent that",
		},
		New: func() core.Manager { return commitcache.New() },
		small: func() core.Manager {
			return commitcache.With(commitcache.Options{Entries: 4, Serializable: ssi.Small()})
		},
		roomy: func() core.Manager { return commitcache.With(commitcache.Options{Entries: 16}) },
	},
}

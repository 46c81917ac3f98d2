//go:build !sim && !invariants

package ledger

// These are the size thresholds of this package and of the managers that use it. The sim and
// invariants builds shrink them, so that a few operations reach the code behind each.
const (
	maxMove     = 256 // entries that one insertion or removal may shift
	shrinkRatio = 8   // a buffer is shrunk once it has room for so many times its entries
	fewPrunes   = 16  // a queue of up to so many prunes is copied whenever some leave it
	filterWords = 128 // the size of the bitmap of active Xids that a batch keeps on its stack

	// maxRecent bounds Aborts.recent while no prune waits. The journal is quicker than a bitset,
	// but takes an entry for each abort that comes out of order.
	maxRecent = 32

	// steadySlots is the size to which tables double, however few words they hold, so that a
	// steady flow of aborts and prunes rarely needs a new one.
	steadySlots = 256

	SmallBuffer = 1024 // a buffer or cached copy of up to so many entries is kept after a burst
	MaxSpares   = 32   // released guards that a free list keeps
	InlineXids  = 8    // active Xids that rwmutex copies into the object of a view
	FirstRoom   = 16   // the initial capacity of a model's array of Xids; whole cache lines

	ShardWindow     = 64   // Xids that a shard of sharded keeps as a bitmap; at most 64
	CollectTries    = 16   // double collects that sharded tries before it locks all shards
	SlabViews       = 16   // views that a session of sharded allocates at once
	Borrows         = 1024 // snapshots after which a session of sharded takes over its processor's cache
	SnapshotHints   = 64   // places where plain snapshots of sharded note their instant; a power of two
	TrimEvery       = 256  // one finish in so many may free the snapshots of finished transactions
	MostGuardShards = 1024 // guard shards of sharded, which has one for each CPU and at least two

	CopyWindow   = 64 // the newest Xids, which a contract.Copy keeps as a bitmap; at most 64
	SlabCopies   = 12 // contract.Copy values that are allocated at once
	CompareBlock = 64 // Xids that contract compares as one array

	NearbySlots   = 16  // slots that procarray's Begin tries before it reads the cache line of procArrayLock
	IdleSessions  = 64  // procarray unlists its idle sessions once they outnumber the others by more than this
	ShardXids     = 12  // Xids that a shard of readview stores inline; the shard then fills two cache lines
	PageXids      = 63  // Xids in a page of commitcache's old-commit map; the page then takes 512 bytes
	EvictionSteps = 100 // advances of commitcache's eviction bounds in one pass over its cache
	MinWalk       = 8   // Xids that a search in commitcache looks up one by one, however small the cache
)

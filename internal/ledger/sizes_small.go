//go:build sim || invariants

package ledger

const (
	maxMove, shrinkRatio, fewPrunes, filterWords, maxRecent, steadySlots = 4, 4, 1, 1, 2, 4
	SmallBuffer, MaxSpares, InlineXids, FirstRoom                        = 3, 2, 2, 2
	CopyWindow, SlabCopies, CompareBlock                                 = 2, 2, 2
	ShardWindow, CollectTries, MostGuardShards                           = 2, 2, 2
	SlabViews, Borrows, SnapshotHints                                    = 2, 2, 1
	IdleSessions, TrimEvery                                              = 1, 4
	NearbySlots, ShardXids, PageXids, EvictionSteps, MinWalk             = 2, 1, 3, 4, 2
)

// Package costs checks the measured cost of a snapshot manager's operations against their performance
// targets.
//
// The targets (called aims in identifiers) are multiples of the costs of the machine's primitive
// operations, such as an atomic fetch-add. The file aims.go describes these primitives and lists
// the targets. The ratio of cost to target is computed from samples of the same round, which are
// taken within seconds of each other. The median of these ratios determines the verdict. Rounds in
// which external load affected a needed sample are dropped, by a rule that does not use the
// measured times. If too few rounds remain, the verdict is unknown and gives the reason.
//
// # Derivation
//
// F1 is an atomic update, and C a call or a visit to a shared structure.
//
//	operation                          F1  C  the calls and structures
//	Begin                               1  3  call, allocator, commit log
//	Begin of epoch-ordered              2  3  the same; the allocator is shared
//	Commit, Rollback                    1  3  call, clock, commit log
//	AllocateCommitted                   1  4  call, allocator, clock, commit log
//	Snapshot(None), nothing finished    0  4  call, clock, allocator, log directory
//	Snapshot(x) after a commit          1  5  the same, and the owner's status
//	Includes                            0  3  calls of the snapshot and its view, commit log
//	Status                              0  2  call, commit log
//	OldestActive                        0  3  call, scan position, commit log
//	a prune, for each abort             0  2  commit log, to find and to forget
//	a guard, beyond its snapshot        3  4  slot (claim, publish); call, slot (free), deferred prunes
//	a visit to a locked hash table      2  4  call, hash, bucket, entry
//
// The target of Rollback does not count the update that announces an abort to the lookups of its owner.
// Includes of an old xid is inlined and loads the xid and the snapshot's bound: 2 R. A serializable
// transaction is a guarded transaction plus 23 table visits: three for each key read, two for each
// key written and seven for its own record. The terms in L are design goals, and a factor of 1.2 or
// 1.25 means unchanged, with room for noise.
package costs

// Package scale checks a manager at the sizes at which the store ranks it. A recorded history of that size would take
// too long to check, so each reader checks its own answers; see reader.
//
// Each phase of the check has a new manager. In the first, many workers read and commit at once. Each later one ages
// something that the manager must remember: a guard, the snapshot of a transaction, a writer, an abort, a pin, an
// unfinished commit, or a crowd of readers and writers.
//
// # Limits of a phase
//
// A phase ends when its time is over or the heap has grown by 64 MiB. A crowd has 4 readers and 4 writers, then 64 and
// 4096, and then 4096 of each. It stops taking members after half of its time, or at 256 MiB. An engine with commit
// timestamps gets no old writer, and crowds of only readers. If later commits wait for an unfinished one, its age ends
// at 8192 for such an engine, and at the number of workers for other designs.
//
// A manager may hold a call back until something old has ended. After a second, the check therefore closes all other
// sessions and runs the vacuum. If the call then returns, the phase ends. No commit joins a queue that has waited for
// 100 ms.
//
// MaxOpen lowers the workers, the crowds and the waiting commits. A manager with plain calls or with MaxOpen may panic
// at over 100 guards or 16 sessions. It then gets a warning, and is checked with fewer workers. A panic with more
// waiting commits than workers is only a warning too. So is one in a call that begins a transaction or a reader beside
// over 1100 sessions.
//
// In xbench check, -threads sets the workers, and -workload or -trace leaves this check out. A failure has no history
// to replay.
//
// # Blind spots
//
//   - The check looks up only the oldest rows and a few later ones. A crowd's members do so only when their age has
//     doubled.
//   - It misses a wrong answer that needs two open transactions at one exact distance.
//   - Each worker writes while it reads, so a manager deadlocks if it holds a writer back for that writer's own reader.
package scale

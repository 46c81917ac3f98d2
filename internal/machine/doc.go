// Package machine simulates a cache-coherent multiprocessor in virtual time.
//
// Each core is a coroutine with its own clock, and the core with the earliest clock runs.
// A core charges its own work ([Core.Work]) and names the cache line of each shared access
// ([Core.Load], [Core.Store], [Core.Update]). Nothing reads the host's clock, so a profile and
// a seed determine the result.
//
// A program is modelled in this way:
//
//   - Fields keep their real offsets, and every object starts on a new cache line of 64 bytes.
//   - The misses on one cache line form a queue. A core that writes to the line keeps other cores from taking it for
//     some nanoseconds.
//   - Mutex and RWMutex follow Go's algorithms, including spinning and starvation mode.
//   - A woken goroutine runs on the core that woke it, unless an idle core takes it.
//   - Operators, calls, map operations and allocations are counted. Each kind has the same cost in all variants.
//   - All cores read the same value from the time stamp counter at the same time.
//
// docs/predicting.md has the model's errors and omissions.
package machine

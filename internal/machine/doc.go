// Package machine simulates a cache-coherent multiprocessor in virtual time.
//
// Each core is a coroutine with its own clock, and the core with the earliest clock runs.
// A core charges its own work ([Core.Work]) and names the cache line of each shared access
// ([Core.Load], [Core.Store], [Core.Update]). Nothing reads the host's clock, so a profile and
// a seed determine the result.
//
// docs/predicting.md has the model's errors and omissions.
package machine

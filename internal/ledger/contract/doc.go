// Package contract holds what package core requires of a manager and the databases
// behind procarray, readview and commitcache do elsewhere, or not at all:
//
//   - [Book]: misuse errors, the aborted set, pins, deferred prunes and the last horizon;
//   - [Frontend]: the calls that reduce to the book and a model's Begin, Retain and [Hooks], including SSI;
//   - [Copy]: an immutable list of active xids, in place of a reused buffer;
//   - [Connections]: per-connection state for callers that name no connection;
//   - [Session]: the transaction of a [core.Session], and its misuse errors.
//
// A model's commit lock is the lock under which its commits and aborts take effect.
package contract

// Pad separates fields by two cache lines, which some processors fetch together.
type Pad [128]byte

package recorder

import "context"

type laterKey struct{}

// Later returns a context for a caller of the conformance suite that records real threads afterwards.
// The suite then leaves that to the caller if the manager has only sessions.
func Later(ctx context.Context) context.Context { return context.WithValue(ctx, laterKey{}, true) }

// RecordsLater reports whether ctx comes from [Later].
func RecordsLater(ctx context.Context) bool { return ctx.Value(laterKey{}) != nil }

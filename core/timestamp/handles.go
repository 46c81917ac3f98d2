package timestamp

import "xidlab/core"

// AdaptHandles is [Adapt] for an engine that knows its readers by a handle, such as an element of a list:
//
//	StartRead() (r Reader, ts uint64)
//	EndRead(r Reader)
//
// EndRead is called once for each handle. An engine without a vacuum leaves Discardable out.
func AdaptHandles[Reader any](e handler[Reader]) core.SessionManager {
	return adapt(&handled[Reader]{handler: e}, e)
}

type handler[Reader any] interface {
	StartRead() (Reader, uint64)
	EndRead(Reader)
	Commit(func(uint64))
}

// A handled engine keeps the handle of one session. So the adapter needs no shared table, whose lock could hide a race.
type handled[Reader any] struct {
	handler[Reader]
	reader Reader
	_      [128]byte
}

func (h *handled[Reader]) forSession() transactor { return &handled[Reader]{handler: h.handler} }

func (h *handled[Reader]) StartRead() (ts uint64) {
	h.reader, ts = h.handler.StartRead()
	return ts
}

func (h *handled[Reader]) EndRead(uint64) {
	h.handler.EndRead(h.reader)
	h.reader = *new(Reader) // an idle session keeps none of the engine's memory
}

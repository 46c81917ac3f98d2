package enginetest

// A lister is an engine that lists its readers, and shifts its timestamps.
type lister struct{ *engine }

func (l lister) StartRead() uint64   { return l.engine.StartRead() + l.Offset }
func (l lister) EndRead(ts uint64)   { l.engine.EndRead(ts - l.Offset) }
func (l lister) Discardable() uint64 { return l.engine.Discardable() + l.Offset }

func (l lister) Commit(apply func(ts uint64)) {
	l.engine.Commit(func(ts uint64) { apply(ts + l.Offset) })
}

func (l lister) ListReaders() (timestamps []uint64, from uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, ts := range l.inUse {
		timestamps = append(timestamps, uint64(ts)+l.Offset)
	}
	l.gap(LateList)
	return timestamps, uint64(len(l.readers)-1) + l.Offset
}

package scale

const (
	vacuumEvery = 64 // commits
	heapEvery   = 1 << 14

	// mostGrowth ends the phase, in bytes. A manager may keep a record of each commit for an old reader.
	mostGrowth = 64 << 20
)

// oldReader keeps one reader open beside a writer and a series of short readers. The first of those has the same
// snapshot as the old one.
func (p *phase) oldReader() {
	writer, heap := p.connect(), p.Heap()
	write := func() *version { return writer.write(func(*version) {}) }
	write()
	old, young := p.connect().startRead(), p.connect().startRead()
	for age, last := int64(1), false; !last; age++ {
		last = p.over(age)
		if age%heapEvery == 0 {
			now := p.Heap()
			heap = min(heap, now) // the first reading may include garbage of an earlier check
			last = last || now-heap > mostGrowth
		}
		doubled := age&(age-1) == 0
		if !doubled && !last && age%vacuumEvery != 0 { // nobody reads these rows, which makes the commits faster
			_, err := writer.Begin()
			must(err)
			must(writer.Commit())
			continue
		}
		v := write()
		p.age.Store(age)
		old.vacuum()
		if old.lookup(v); doubled {
			old.watch(v)
		}
		old.reread()
		young.endRead()
		young = young.startRead()
		last = last || p.found.Load() != nil
	}
	old.endRead()
	write()
	young.vacuum()
	young.endRead()
	for _, s := range []*session{old.session, young.session, writer} {
		s.disconnect()
	}
}

package scale

import (
	"time"

	"xidlab/internal/evidence"
)

// A crowd is a phase in which many readers and open writers grow old together.
//
// The readers begin in pairs, each pair during one more commit, and spread evenly among the writers. So a manager must
// hide that commit from both, and each pair holds the horizon at another place.
type crowd struct {
	readers, writers int
	readersEndFirst  bool // the other kind then holds the horizon alone
}

// crowds has a few members, which reach a great age in any manager, and then many.
var crowds = [len(evidence.Ages{}.Crowds)]crowd{{4, 4, false}, {64, 4096, true}, {4096, 4096, false}}

// within returns c with at most so many members of a kind, and in all.
func (c crowd) within(each, all int) crowd {
	c.readers, c.writers = min(c.readers, each), min(c.writers, each)
	if n := c.readers + c.writers; n > all {
		c.readers = min(max(c.readers*all/n, 2), all)
		c.writers = min(c.writers, all-c.readers)
	}
	return c
}

type openWriter struct {
	*session
	row *version
}

func (c crowd) run(p *phase) {
	a := p.startAgeing(ageing{})
	if c.writers > 0 { // or else an abort may not reach the engine, and would not age anything
		a.abortEvery = 8
	}
	readers, writers := c.gather(a)
	a.startReaders()
	a.atDoubling = func() {
		for _, r := range readers {
			r.reread()
		}
		for _, w := range writers {
			a.young.lookup(w.row)
		}
	}
	a.grow()
	a.finish()
	// A horizon may cost as much as all members, so only some of them ask for it.
	asks := func(i int) bool { return i < checkEvery || i%checkEvery == 0 }
	endReaders := func() {
		for i, r := range readers {
			if asks(i) {
				r.vacuum()
			}
			r.endRead()
			r.disconnect()
		}
	}
	if c.readersEndFirst {
		endReaders()
		readers = nil
	}
	for i, w := range writers {
		if asks(i) { // before the reader begins, which would hold the horizon back too
			p.askHorizon()
			r := p.connect().startRead()
			r.lookup(w.row)
			r.endRead()
			r.disconnect()
		}
		if i%2 == 0 {
			w.commit(w.row)
		} else {
			w.abort(w.row)
		}
		if w.disconnect(); readers != nil {
			readers[i*len(readers)/len(writers)].watch(w.row)
		}
	}
	endReaders()
}

// gather opens the members. It stops early after half of the time, or if their snapshots fill the heap.
func (c crowd) gather(a *ageing) (readers []*reader, writers []openWriter) {
	steps, began, grown := max(c.readers, c.writers), time.Now(), a.watchHeap(4*mostGrowth)
	for i := 1; i <= steps; i++ {
		if i > checkEvery && (a.Budget > 0 && time.Since(began) > a.Budget/2 || i%512 == 1 && grown()) {
			break
		}
		if len(writers) < i*c.writers/steps {
			s := a.connect()
			writers = append(writers, openWriter{s, s.begin()})
		}
		if due := i * c.readers / steps; due >= len(readers)+2 || i == steps {
			a.writer.write(func(v *version) {
				for len(readers) < due {
					readers = append(readers, a.connect().startRead())
					readers[len(readers)-1].watch(v)
				}
			})
		}
		a.crowdReaders.Store(int64(len(readers)))
		a.crowdWriters.Store(int64(len(writers)))
	}
	return readers, writers
}

package scale

import (
	"math"
	"sync"
	"sync/atomic"
)

// mostWaiting limits the goroutines that commit behind an unfinished commit. Each takes several KiB.
const mostWaiting = 1 << 13

// unfinishedCommits stalls a commit before it stamps its row, beside twice as many later commits in each round.
//
// The later commits may all wait, and n waiters may need a time of n² to end. So the rounds begin small, and the
// caller gives this phase only a part of its time.
func (p *phase) unfinishedCommits() {
	p.ordered = true
	goroutines, grown := int64(max(p.Workers-2, 1)), p.watchHeap(mostGrowth) // a manager's table of sessions has room for these
	if p.engine != nil {
		goroutines = int64(min(p.room-2, mostWaiting))
	}
	for n := int64(1); p.stall(n, min(n, goroutines)) == n && !p.over(n) && !grown(); {
		n *= 2
	}
}

// stall returns how many of n later commits were called while the first was unfinished.
func (p *phase) stall(n, goroutines int64) (reached int64) {
	var commits, reads sync.WaitGroup
	spawn := func(in *sync.WaitGroup, body func(*session)) {
		in.Go(func() {
			defer p.catch()
			s := p.connect()
			body(s)
			s.disconnect()
		})
	}
	stalled, resume, ended := make(chan *version, 1), make(chan struct{}), make(chan struct{})
	spawn(&commits, func(s *session) {
		defer close(stalled)
		s.applying = func(v *version) { stalled <- v; <-resume }
		s.write(func(*version) {})
	})
	v := <-stalled
	if v == nil { // this commit has stamped no row
		commits.Wait()
		return 0
	}
	var taken, looked atomic.Int64
	before := p.called.Load()
	for range goroutines {
		spawn(&commits, func(s *session) {
			if goroutines > int64(p.Workers) { // the manager may refuse so many connections
				defer p.catchNoRoom()
			}
			for taken.Add(1) <= n && !p.stop.Load() {
				s.write(func(*version) {})
			}
		})
	}
	p.awaitStandstill(&p.called, before+n, 50)
	p.awaitStandstill(&p.returned, math.MaxInt64, 2) // the last commits still have to reach the manager
	reached = p.called.Load() - before
	if p.found.Load() == nil { // after the load above, because a refused commit counts as called
		p.age.Store(max(p.age.Load(), reached))
	}
	spawn(&reads, func(s *session) { // any of these calls may wait for the stalled commit
		p.askHorizon()
		r := s.startRead()
		r.watch(v)
		r.vacuum()
		looked.Store(1)
		<-ended
		r.endRead()
		r = s.startRead()
		r.lookup(v)
		r.endRead()
	})
	p.awaitStandstill(&looked, 1, 10)
	close(resume)
	commits.Wait()
	close(ended)
	reads.Wait()
	return reached
}

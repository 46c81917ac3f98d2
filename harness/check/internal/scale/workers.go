package scale

import (
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// A round is one commit for each worker. The workers run freely for freeRounds between two stalls.
const freeRounds, stalledRounds = 8, 4

// workers is the phase with many sessions.
//
// On few CPUs, commits hardly ever queue up by chance. So one of them regularly stalls before it stamps its row, as a
// slow write does. The others then queue behind it or overtake it. The first worker only reads, in transactions if
// it can, so that new readers arrive meanwhile. No worker waits for another one's Open or Retain, because a full table
// may block those.
type workers struct {
	*phase
	latest    []atomic.Pointer[version] // of each worker
	stalled   atomic.Pointer[version]   // the latest that has stalled
	nextStall atomic.Int64              // in calls of Commit

	began    time.Time
	enqueued atomic.Int64
	times    [2048]atomic.Int64 // since began, of the latest calls of enqueue
}

func (p *phase) manyWorkers() {
	w := &workers{phase: p, began: time.Now(), latest: make([]atomic.Pointer[version], p.Workers)}
	var started, ended sync.WaitGroup
	started.Add(p.Workers)
	begin := make(chan struct{})
	for i := range p.Workers {
		ended.Go(func() {
			defer p.catch()
			started.Done()
			w.work(i, begin)
		})
	}
	started.Wait()
	p.awaitStandstill(&p.guards.held, int64(p.Workers), 50)
	close(begin)
	ended.Wait()
}

// work keeps its first reader until begin is closed, so that all readers are open at once. It then runs at
// least one transaction, however late it is.
func (w *workers) work(i int, begin <-chan struct{}) {
	s, rng := w.connect(), rand.New(rand.NewPCG(uint64(i), 0))
	s.applying, s.owns = w.delay, i == 0 && w.hasOwners()
	r := s.startRead()
	<-begin
	for first := true; first || !w.over(w.returned.Load()); first, r = false, s.startRead() {
		r.watch(w.stalled.Load())
		r.watch(w.latest[rng.IntN(len(w.latest))].Load())
		if i == 0 {
			r.vacuum()
			runtime.Gosched()
		} else {
			r.lookup(s.write(func(v *version) {
				w.latest[i].Store(v)
				runtime.Gosched()
				w.enqueue()
			}))
		}
		if rng.IntN(16) == 0 {
			r.vacuum()
		}
		r.endRead()
	}
	r.endRead()
	s.disconnect()
}

// longestQueue limits the queue of a manager whose waiting commits spin. Each of them uses up a time slice, so
// hundreds would need minutes to end. Commits that block or yield all join the queue in far less time.
const longestQueue = 100 * time.Millisecond

// enqueue precedes each Commit.
func (w *workers) enqueue() {
	for w.Budget > 0 && w.congested() && w.found.Load() == nil {
		time.Sleep(time.Millisecond)
	}
	w.times[(w.enqueued.Add(1)-1)%int64(len(w.times))].Store(int64(time.Since(w.began)))
}

// congested reports whether the running commits must end first. A race here only delays or admits one commit.
func (w *workers) congested() bool {
	returned := w.returned.Load()
	oldest := time.Duration(w.times[returned%int64(len(w.times))].Load())
	return w.called.Load() > returned && (w.stop.Load() || time.Since(w.began)-oldest > longestQueue)
}

// delay runs inside each Commit that writes a stamp back.
func (w *workers) delay(v *version) {
	n, due, round := w.called.Load(), w.nextStall.Load(), int64(w.Workers)
	switch {
	case w.stop.Load():
	case n >= due && w.nextStall.CompareAndSwap(due, n+(stalledRounds+freeRounds)*round):
		w.stalled.Store(v)
		w.awaitStandstill(&w.called, n+stalledRounds*round, 2)
	case n%61 == 0:
		runtime.Gosched()
	}
}

// awaitStandstill lets the other goroutines run until the count reaches enough, or stays the same for some looks.
func (p *phase) awaitStandstill(count *atomic.Int64, enough int64, looks int) {
	for still := 0; still < looks && count.Load() < enough && !p.stop.Load(); still++ {
		before := count.Load()
		runtime.Gosched()
		time.Sleep(100 * time.Microsecond) // on many CPUs, Gosched returns at once
		if count.Load() != before {
			still = -1
		}
	}
}

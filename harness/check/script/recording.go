package script

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/linear"
	"xidlab/harness/check/internal/recorder"
	"xidlab/internal/sched"
	"xidlab/internal/stack"
)

// A Recording is what some threads do to a new manager. One counter stamps all calls and returns, so the order of the
// stamps is the order in real time. The counter also orders memory, which may hide a data race.
type Recording struct {
	Workers []*Worker

	seed     uint64
	clock    recorder.Clock
	recorder *recorder.Recorder
}

// Record returns a recording on m. It preallocates room for ops operations of each thread.
func Record(m core.Manager, threads, ops int, seed uint64) *Recording {
	r := &Recording{seed: seed}
	r.recorder = recorder.New(m, &r.clock, threads, recorder.Limits{Ops: ops, Xids: 8 * ops})
	r.Workers = newWorkers(r.recorder.Workers(), seed)
	return r
}

// Cast gives the workers the roles of a script, for [Worker.Act]. The type of like says which capabilities the manager
// has, and like tells its room.
func (r *Recording) Cast(s *Script, like core.Manager) { s.cast(r.Workers, like) }

// TakeTurns lets the threads yield at every call and return, so that calls overlap even on one processor.
func (r *Recording) TakeTurns() { r.clock.Yields = true }

// Run runs body on the thread of each worker, so many rounds. The threads stay the same, because a new one takes long
// to get a processor. They start each round together, or else no calls would overlap. Its error describes a panic.
func (r *Recording) Run(rounds int, body func(*Worker)) error {
	defer sched.Perturb(r.seed)() // only a sim build has this effect
	var arrived atomic.Int64
	starts := make([]chan struct{}, rounds)
	for i := range starts {
		starts[i] = make(chan struct{})
	}
	failed := make(chan struct{})
	ended := make(chan string, len(r.Workers))
	for id, w := range r.Workers {
		go func() {
			defer func() { ended <- failureOf(id, stack.Recovered(recover())) }()
			for i, start := range starts {
				all := int64((i + 1) * len(r.Workers))
				if arrived.Add(1) == all {
					close(start)
				}
				for spins := 1; arrived.Load() < all; spins++ {
					if BackOff(spins); spins == 1<<15 { // another thread is descheduled: free the CPU for it
						select {
						case <-start:
						case <-failed:
							return
						}
					}
				}
				w.rounds = append(w.rounds, round{})
				body(w)
				w.Pause()
			}
		}()
	}
	for i := range r.Workers {
		if failure := <-ended; failure != "" {
			close(failed)
			awaitBriefly(ended, len(r.Workers)-i-1)
			return errors.New(failure)
		}
	}
	return nil
}

// failureOf describes the panic p of a thread, or returns "". Package onerow reports a wrong result by a panic.
func failureOf(id int, p any) string {
	switch p := p.(type) {
	case nil:
		return ""
	case sched.Breach:
		return fmt.Sprintf("worker %d found: %s", id, p)
	}
	return fmt.Sprintf("worker %d panicked: %s", id, stack.Panic(p))
}

// awaitBriefly waits for n threads, but not for ever: a panic may have left a lock held that they need.
func awaitBriefly(ended <-chan string, n int) {
	patience := time.After(time.Second)
	for range n {
		select {
		case <-ended:
		case <-patience:
			return
		}
	}
}

// BackOff is called in each turn of a loop that waits for another thread. It yields
// to other goroutines now and then, and frees the CPU if the wait is long: the
// system may have descheduled the other thread.
func BackOff(spins int) {
	switch {
	case spins%(1<<16) == 0:
		time.Sleep(time.Microsecond)
	case spins%(1<<8) == 0:
		runtime.Gosched()
	}
}

// End asks the snapshots again. The recording needs its manager no longer.
func (r *Recording) End() {
	for _, w := range r.Workers {
		w.askAgain(r.Workers)
	}
}

// Judge returns an error unless the histories of the ended recordings are linearizable. It checks them in parallel.
// It also returns the number of their operations, and of those that overlap another.
func Judge(ended ...*Recording) (ops, overlapping int, err error) {
	results := make([]struct {
		ops, overlapping int
		err              error
	}, len(ended))
	var wg sync.WaitGroup
	for i, r := range ended {
		wg.Go(func() {
			h, result := r.recorder.Take(), &results[i]
			result.ops, result.overlapping = len(h.Ops), overlaps(h.Ops)
			result.err = cmp.Or(r.recorder.Err(), objection(h))
		})
	}
	wg.Wait()
	for _, result := range results {
		ops, overlapping = ops+result.ops, overlapping+result.overlapping
		if result.err != nil {
			return ops, overlapping, result.err
		}
	}
	return ops, overlapping, nil
}

// objection returns what is wrong with h, or nil.
func objection(h *history.History) error {
	if err := h.Validate(); err != nil {
		return fmt.Errorf(`the manager returned a malformed result ("hides" is a result of InProgress): %w`, err)
	}
	if v := linear.Check(h).Violation; v != nil {
		return errors.New(v.Text)
	}
	return nil
}

// overlaps counts the operations during which another one was running. ops are in the order of their calls.
func overlaps(ops []history.Op) (n int) {
	var busy int64 // the latest return so far
	for i, o := range ops {
		if o.Call < busy || i+1 < len(ops) && ops[i+1].Call < o.Return {
			n++
		}
		busy = max(busy, o.Return)
	}
	return n
}

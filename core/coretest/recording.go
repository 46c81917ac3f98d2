package coretest

import (
	"cmp"
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"xidlab/core"
	checker "xidlab/harness/check"
	"xidlab/harness/history"
	calls "xidlab/internal/recorder"
	"xidlab/internal/sched"
	"xidlab/internal/stack"
)

// A recording is what some threads do to a new manager. One counter stamps all calls and returns, so the order of the
// stamps is the order in real time. The counter also orders memory, which may hide a data race; see freeRunning.
type recording struct {
	t        *trial
	m        core.Manager
	seed     int
	recorder *calls.Recorder
	workers  []*worker

	recent [16]atomic.Uint64 // xids that were begun lately, for others to ask about
	latest atomic.Uint64
}

// newRecording preallocates room for ops operations of each thread.
func (t *trial) newRecording(m core.Manager, threads, ops, seed int) *recording {
	r := &recording{t: t, m: m, seed: seed, recorder: calls.New(m, new(calls.Clock))}
	for id := range threads {
		w := &worker{recording: r, rng: rand.New(rand.NewPCG(uint64(seed), uint64(id)))}
		r.recorder.Add(&w.calls, ops, 8*ops)
		r.workers = append(r.workers, w)
	}
	return r
}

// run runs each script on a thread, so many rounds. The threads stay the same, because a new one takes long to get a
// processor. They start each round together, or else no calls would overlap.
func (r *recording) run(rounds int, scripts ...script) {
	defer perturb(uint64(r.seed))()
	var arrived atomic.Int64
	starts := make([]chan struct{}, rounds)
	for i := range starts {
		starts[i] = make(chan struct{})
	}
	failed := make(chan struct{})
	ended := make(chan string, len(scripts))
	for id, script := range scripts {
		go func() {
			defer func() { ended <- failureOf(id, recover()) }()
			w := r.workers[id]
			for i, start := range starts {
				all := int64((i + 1) * len(scripts))
				if arrived.Add(1) == all {
					close(start)
				}
				for spins := 1; arrived.Load() < all; spins++ {
					if backOff(spins); spins == 1<<15 { // another thread is descheduled: free the CPU for it
						select {
						case <-start:
						case <-failed:
							return
						}
					}
				}
				w.rounds = append(w.rounds, round{})
				script(w)
				w.calls.Pause()
			}
		}()
	}
	for i := range scripts {
		if failure := <-ended; failure != "" {
			close(failed)
			awaitBriefly(ended, len(scripts)-i-1)
			r.t.Fatalf("%s", failure)
		}
	}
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

// backOff is called in each turn of a loop that waits for another thread. It yields
// to other goroutines now and then, and frees the CPU if the wait is long: the
// system may have descheduled the other thread.
func backOff(spins int) {
	switch {
	case spins%(1<<16) == 0:
		time.Sleep(time.Microsecond)
	case spins%(1<<8) == 0:
		runtime.Gosched()
	}
}

// end asks the snapshots again. The recording needs its manager no longer.
func (r *recording) end() *recording {
	for _, w := range r.workers {
		w.askAgain()
	}
	return r
}

// judge ends the check unless the histories of the ended recordings are linearizable. It checks them in parallel.
// It returns the number of their operations, and of those that overlap another.
func (t *trial) judge(ended ...*recording) (ops, overlapping int) {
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
		if t.ops += result.ops; result.err != nil {
			t.Fatalf("%v", result.err)
		}
		ops, overlapping = ops+result.ops, overlapping+result.overlapping
	}
	return ops, overlapping
}

// objection returns what is wrong with h, or nil.
func objection(h *history.History) error {
	if err := h.Validate(); err != nil {
		return fmt.Errorf(`the manager returned a malformed result ("hides" is a result of InProgress): %w`, err)
	}
	if v := checker.Check(h).Violation; v != nil {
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

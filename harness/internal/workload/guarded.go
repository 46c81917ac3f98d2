package workload

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"time"

	"xidlab/harness/internal/oltp/cpuwork"
	"xidlab/internal/parameter"
)

const guardedFamily = "session-guarded"

var guardedParameters = []parameter.Spec{
	{Key: "work", Kind: parameter.Duration, Max: float64(cpuwork.Most)},
	{Key: "active", Max: 4096},
}

// findGuarded returns session-guarded with the parameters in name.
func findGuarded(name string) ([]*Mix, error) {
	given, err := parameter.Parse(name, guardedParameters)
	if err != nil {
		return nil, fmt.Errorf("workload %w", err)
	}
	l := sessionGuarded()
	l.name, l.work = given.Name(guardedFamily, guardedParameters), time.Duration(given["work"])
	l.prepare = func(r *mixRun, _ *rand.Rand) error {
		if l.work > 0 {
			r.rounds = int(l.work.Seconds() * cpuwork.RoundsPerSecond())
		}
		if err := r.needRetainer(); err != nil {
			return err
		}
		return r.openIdle(int(given["active"]))
	}
	if l.work > 0 {
		l.step = func(w *mixWorker, c *calls, _ *Sampler) int {
			w.spend()
			x, err := c.session.Begin()
			w.accepted(err)
			s, err := c.session.Retain()
			w.accepted(err)
			if w.n%sessionBatch == 0 && err == nil {
				w.checkGuard(s, x)
			}
			w.spend()
			w.commit(c, x)
			w.accepted(c.session.Release())
			return 1
		}
		l.equip = func(r *mixRun, w *mixWorker, rng *rand.Rand) {
			openSession(r, w, rng)
			w.lengths = *rand.NewPCG(rng.Uint64(), rng.Uint64())
		}
	}
	return []*Mix{l}, nil
}

// Work returns the mean CPU time that the mix adds to each unit.
func (l *Mix) Work() time.Duration { return l.work }

func (w *mixWorker) spend() { w.computed = cpuwork.Compute(w.computed, w.stretch()) }

// stretch draws between a quarter and three quarters of a transaction's rounds. Workers with equal times could fall
// into a rhythm in which they never meet at a lock.
func (w *mixWorker) stretch() int {
	rounds := uint64(w.run.rounds)
	return int((rounds + w.lengths.Uint64()%(2*rounds+1) + 2) / 4)
}

// openIdle opens n sessions, each with a transaction and a guard that last until Finish.
func (r *mixRun) openIdle(n int) (err error) {
	if n == 0 {
		return nil
	}
	if err := NeedOpen(r.m, n+len(r.workers)); err != nil {
		return err
	}
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("with %d transactions open, a session panicked: %v; "+
				"if that is a limit by design, add the method MaxOpen() int", len(r.idlers), p)
		}
	}()
	for range n {
		w := &mixWorker{run: r, plain: r.calls}
		openSession(r, w, nil)
		x, err := w.plain.session.Begin()
		_, failed := w.plain.session.Retain()
		if w.accepted(cmp.Or(err, failed)); w.err != nil {
			return w.err
		}
		r.idlers = append(r.idlers, idler{w.plain.session, x})
	}
	return nil
}

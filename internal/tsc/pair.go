package tsc

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
)

const (
	// A pair is measured by this many round trips of at most fastTrip ticks. A slower one
	// was descheduled, and its latency could hide any offset.
	fastTrips = 256
	fastTrip  = 1 << 14

	spinsPerYield = 1 << 12
)

// An exchange is a message that the threads on two CPUs pass back and forth.
type exchange struct {
	expired func() bool
	over    atomic.Bool
	_       [128]byte
	turn    atomic.Uint64 // messages so far; side 0 sends the odd ones
	_       [128]byte
	sides   [2]side
}

// A side has the readings of one thread around its latest messages. The other thread reads
// them after the next message, so each has a place for odd and even round trips.
type side struct {
	trips [2]struct {
		beforeSend, afterSend uint64
		missed                uint64 // the last reading before a load that missed the other's message
		received              uint64
	}
	_ [128]byte
}

// measurePair returns the smallest gaps from the first CPU to the second, and back.
//
// It measures both ways in which memory orders readings. A load that sees a store follows
// it. A load that misses a store precedes it, and that latency is the shorter one.
func (m machine) measurePair(cpus [2]int) (forth, back int64, err error) {
	e := &exchange{expired: m.expired}
	var errs [2]error
	measured := false
	roles := [2]func(read func() uint64){
		func(read func() uint64) { forth, back, measured = e.lead(read) },
		e.follow,
	}
	var wg sync.WaitGroup
	for i, role := range roles {
		wg.Go(func() {
			defer e.over.Store(true)
			errs[i] = m.runOn(cpus[i], role)
		})
	}
	wg.Wait()
	if err = cmp.Or(errs[:]...); err == nil && !measured {
		err = fmt.Errorf("the skew between CPUs %d and %d was not measured in time: the machine is too busy", cpus[0], cpus[1])
	}
	return forth, back, err
}

// lead starts round trips until enough were fast. It evaluates each after the next one,
// when the follower's readings are complete.
func (e *exchange) lead(read func() uint64) (forth, back int64, ok bool) {
	forth, back = math.MaxInt64, math.MaxInt64
	for trip, fast := uint64(0), 0; fast < fastTrips; trip++ {
		own := &e.sides[0].trips[trip%2]
		own.beforeSend, own.afterSend = e.send(2*trip+1, read)
		if own.missed, own.received, ok = e.receive(2*trip+2, own.beforeSend, read); !ok || e.expired() {
			return 0, 0, false
		}
		if trip < 2 {
			continue // the follower has no reading from before the first message
		}
		a, b := e.sides[0].trips[(trip-1)%2], e.sides[1].trips[(trip-1)%2]
		forth = min(forth, int64(b.received-a.beforeSend), int64(b.afterSend-a.missed))
		back = min(back, int64(a.received-b.beforeSend), int64(a.afterSend-b.missed))
		if a.received-a.beforeSend <= fastTrip {
			fast++
		}
	}
	return forth, back, true
}

// follow answers messages until the exchange is over.
func (e *exchange) follow(read func() uint64) {
	for trip, lastSend := uint64(0), uint64(0); ; trip++ {
		missed, received, ok := e.receive(2*trip+1, lastSend, read)
		if !ok {
			return
		}
		own := &e.sides[1].trips[trip%2]
		own.beforeSend, own.afterSend = e.send(2*trip+2, read)
		own.missed, own.received, lastSend = missed, received, own.beforeSend
	}
}

func (e *exchange) send(turn uint64, read func() uint64) (before, after uint64) {
	before = read()
	e.turn.Store(turn)
	return before, read()
}

// receive waits for a message. It returns the last reading known to precede the message,
// which is earlier if no load misses it, and a reading after it.
func (e *exchange) receive(turn, earlier uint64, read func() uint64) (missed, received uint64, ok bool) {
	missed = earlier
	for spins := 1; ; spins++ {
		now := read()
		if e.turn.Load() == turn {
			return missed, read(), true
		}
		missed = now
		if e.over.Load() {
			return 0, 0, false
		}
		if spins%spinsPerYield == 0 {
			if e.expired() {
				return 0, 0, false
			}
			runtime.Gosched() // the other goroutine may be waiting for this P
		}
	}
}

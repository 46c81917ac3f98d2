//go:build sim

package managers

import (
	"context"
	"errors"
	"hash/maphash"
	"runtime"
	"sync"
	"time"

	"xidlab/core"
	"xidlab/internal/instrument/testdata/promoted"
	"xidlab/variants/rwmutex"
)

// served starts serve in New, and lets each thread call.
func served(serve, call func(m *manager)) func() core.Manager {
	return func() core.Manager {
		m := beside(call, call)().(*manager)
		m.requests = make(chan chan int)
		go serve(m)
		return m
	}
}

func counter(m *manager) {
	for reply := range m.requests {
		m.n++
		reply <- m.n
	}
}

func ask(m *manager) {
	reply := make(chan int)
	m.requests <- reply
	<-reply
}

func everyMinute(f func(m *manager)) func(m *manager) {
	return func(m *manager) {
		for range time.Tick(time.Minute) {
			f(m)
		}
	}
}

func waitsOnCond(m *manager) {
	m.Lock()
	for cond := sync.NewCond(m); ; {
		cond.Wait()
	}
}

// once runs f in one thread.
func once(f func()) func() core.Manager { return beside(func(*manager) { f() }, func(*manager) {}) }

var token = func() chan int {
	c := make(chan int, 1)
	c <- 0
	return c
}()

type (
	pipe     chan error
	received bool
)

func put[C ~chan T, T any](c C, values ...T) {
	for _, v := range values {
		c <- v
	}
}

func (p pair) report(c chan<- int) { c <- p.a }

func first(a, b <-chan int) int {
	select {
	case v := <-a:
		return v
	case v, ok := (<-b):
		assert(ok)
		return v
	}
}

func goStatements() {
	c, p := make(chan int), &pair{a: 1}
	go p.report(c)
	p.a = 2
	assert(<-c == 1)
	go put(c, p.a,
		3)
	p.a = <-c + <-c
	assert(p.a == 5)
	go func(c chan int, n int) {
		p.b = n
		c <- n
	}(func() (chan int, int) { return c, 7 }())
	p.b += <-c // the access follows the receive
	go func(received, uint64) {}(p.a > 0, 1<<p.a)
	go close(c)
	var ok received
	p.a, ok = <-c
	assert(p.b == 14 && !bool(ok))
	var wg sync.WaitGroup
	wg.Go(func() { p.b++ })
	wg.Wait()
	assert(p.b == 15)
}

func selectStatements() {
	errs, c, lists, p := make(pipe, 2), make(chan int, 1), make(chan []int, 1), new(pair)
	errs <- nil
	errs <- // a comment
	errors.ErrUnsupported
	assert(len(errs) == 2 && cap(errs) == 2 && <-errs == nil)
	var ok received
loop:
	for i := 0; ; i++ {
		select {
		case c <- func() int {
			return i + 1
		}():
			if i == 0 {
				break
			}
			break loop
		default:
			assert(false)
		case p.a, ok = <-c:
			continue
		}
	}
	assert(p.a == 1 && bool(ok) && first(nil, c) == 3)
	lists <- nil
	assert(len(append(<-lists, 1)) == 1)
}

func contexts() {
	type key struct{}
	parent, cancel := context.WithCancelCause(context.Background())
	child, release := context.WithTimeout(context.WithValue(parent, key{}, 1), time.Hour)
	defer release()
	ran := make(chan bool)
	stop := context.AfterFunc(child, func() { close(ran) })
	assert(context.AfterFunc(child, func() { assert(false) })() && child.Err() == nil && child.Value(key{}) == 1)
	cancel(errors.ErrUnsupported)
	assert(child.Err() == context.Canceled && context.Cause(child) == errors.ErrUnsupported && !stop())
	<-ran
	detached, release := context.WithTimeout(context.WithoutCancel(child), time.Minute)
	defer release()
	<-detached.Done()
	deadline, _ := detached.Deadline()
	assert(detached.Err() == context.DeadlineExceeded && time.Until(deadline) <= 0)
}

func timers() {
	began := time.Now()
	own := struct{ *time.Timer }{time.NewTimer(time.Hour)}
	assert(interface{ Reset(time.Duration) bool }(own).Reset(time.Minute))
	<-own.C
	assert(time.Since(began).Round(time.Second) == time.Minute && !own.Stop())
}

func hashes() {
	var h maphash.Hash
	h.WriteString("key")
	seed := maphash.MakeSeed()
	assert(h.Sum64() == maphash.String(seed, "key") && maphash.Comparable(seed, pair{1, 2}) != maphash.Comparable(seed, pair{2, 1}))
}

type folded struct{}

func (folded) Hash(h *maphash.Hash, s string) { h.WriteByte(s[0] | 0x20) }
func (folded) Equal(x, y string) bool         { return x[0]|0x20 == y[0]|0x20 }

func hashOf[T comparable](hasher maphash.Hasher[T], v T) uint64 {
	var h maphash.Hash
	hasher.Hash(&h, v)
	clone, err := h.Clone()
	h.Reset()
	h.WriteByte(0)
	assert(err == nil && hasher.Equal(v, v))
	return clone.(*maphash.Hash).Sum64()
}

func hashers() {
	exact := maphash.ComparableHasher[string]{}
	assert(hashOf(folded{}, "a") == hashOf(folded{}, "A") && hashOf(exact, "a") != hashOf(exact, "A") && !exact.Equal("a", "A"))
}

func (p pair) send[T int | uint](c chan<- T)      { c <- T(p.a) }
func (p *pair) add[T int | uint](n T, c chan<- T) { p.a += int(n); c <- n }

// genericMethods checks that a go statement evaluates the receiver in the caller, and copies only a value.
func genericMethods() {
	type outer struct{ pair }
	c, o := make(chan int), &outer{a: 1}
	go o.send(c)
	o.a = 2
	assert(<-c == 1)
	first := o
	go o.
		add(3, c)
	o = new(outer)
	assert(<-c == 3 && first.a == 5 && o.a == 0)
	go o.add[int](1, c)
	assert(<-c == 1 && o.a == 1)
	go pair.send(o.pair, c)
	assert(<-c == 1)
	var counter promoted.Counter
	go counter.Add(4, c)
	assert(<-c == 4 && counter.N == 4)
	send := o.send[int]
	go send(c)
	assert(<-c == 1)

	handle := promoted.NewHandle()
	old := handle
	go handle.Add(1, c)
	handle = promoted.NewHandle()
	assert(<-c == 1 && old.N == 1)
}

func (p *pair) echo[A, B, C any](v C, c chan<- C) { c <- v }
func (p pair) plus[T int | uint](n T) T           { return T(p.a) + n }
func same[T any](v T) T                           { return v }
func apply(f func(int) int, c chan<- int)         { c <- f(10) }

func callersLine() int {
	_, _, line, _ := runtime.Caller(1)
	return line
}

// genericOperands checks the inferred type arguments, the order and the lines of the operands of a go statement.
func genericOperands() {
	c, p := make(chan int), &pair{a: 1}
	go p.echo[bool, bool](1, c)
	assert(<-c == 1)
	go (*pair).echo[bool, bool](p, 2, c)
	assert(<-c == 2)
	go apply(same, c)
	assert(<-c == 10)
	go apply(p.plus, c)
	p.a = 2
	assert(<-c == 11)
	go func() *pair { p.b = 3; return p }().add(func() int { return p.b }(), c)
	assert(<-c == 3)
	go p.
		add(callersLine(), c)
	assert(<-c == callersLine()-1)
}

// An impatient manager fails a commit after a timeout, with an error or by skipping it.
type impatient struct {
	core.Manager
	err error
}

func (m impatient) open() core.Manager { return impatient{rwmutex.New(), m.err} }

func (m impatient) Commit(x core.Xid) error {
	select {
	case <-time.After(time.Minute):
		return m.err
	default:
		return m.Manager.Commit(x)
	}
}

var sharedHash maphash.Hash

type mailbox struct{ requests chan chan int }

// Concurrent is the part of [Table] that the simulator would refuse.
func Concurrent() map[string]func() core.Manager {
	raise := func(m *manager) { m.Lock(); m.n = 1; m.Unlock() }
	return map[string]func() core.Manager{
		"server":         served(counter, ask),                                                                 // complete
		"idle on a Cond": served(waitsOnCond, raise),                                                           // complete
		"global channel": with(func(m *manager, i int) { <-token; m.n++; token <- i }),                         // complete
		"go":             once(goStatements),                                                                   // complete
		"select":         once(selectStatements),                                                               // complete
		"maphash":        once(hashes),                                                                         // complete
		"maphash.Hasher": once(hashers),                                                                        // complete
		"generic method": once(genericMethods),                                                                 // complete
		"generic value":  once(genericOperands),                                                                // complete
		"cloned Hash":    beside(func(*manager) { sharedHash.Clone() }, func(*manager) { sharedHash.Reset() }), // data race: .*maphash.Hash
		"context":        once(contexts),                                                                       // incomplete
		"timer":          once(timers),                                                                         // incomplete
		"failed call":    impatient{err: context.DeadlineExceeded}.open,                                        // incomplete
		"skipped call":   impatient{}.open,                                                                     // not linearizable
		"Goexit":         once(func() { runtime.Goexit() }),                                                    // panic: .*runtime.Goexit(?s).*@
		"ticker":         served(everyMinute(raise), raise),                                                    // incomplete
		"busy goroutine": served(func(m *manager) { poll(m, func(time.Duration) {}) }, func(*manager) {}),      // no verdict: .*managers.go.*Gosched
		"server's field": served(counter, func(m *manager) { ask(m); _ = m.n }),                                // data race: C writes m.n \(concurrency.go:30\).*@(?s).*C is the goroutine.*send to channel requests +concurrency.go:37 via .*C \(goroutine\).*concurrency.go:37 via @
		"ticker's field": served(everyMinute(func(m *manager) { m.n++ }), raise),                               // data race: .*@
		"lost reply":     served(func(m *manager) { <-m.requests }, ask),                                       // deadlock: A waits to receive from the channel made at concurrency.go:36, .*concurrency.go:38
		"second close":   served(func(*manager) {}, func(m *manager) { close(m.requests) }),                    // panic.*close of closed channel(?s).*@
	}
}

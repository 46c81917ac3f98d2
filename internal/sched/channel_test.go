package sched

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
)

func sending(c chan int, v int) reflect.SelectCase {
	return reflect.SelectCase{Dir: reflect.SelectSend, Chan: reflect.ValueOf(c), Send: reflect.ValueOf(v)}
}

func receiving[T any](c chan T) reflect.SelectCase {
	return reflect.SelectCase{Dir: reflect.SelectRecv, Chan: reflect.ValueOf(c)}
}

var otherwise = reflect.SelectCase{Dir: reflect.SelectDefault}

func send(c chan int)         { Select(sending(c, 1)) }
func receive[T any](c chan T) { Select(receiving(c)) }
func shut(c chan int)         { Close(reflect.ValueOf(c)) }

// A statement is a select on the channels 0 and 1, or else the close of one.
type statement struct {
	cases      []clause
	hasDefault bool
	closes     int
}

type clause struct {
	channel int
	sends   bool
}

// A chanProgram has three threads, each of which sends its own number.
type chanProgram struct {
	capacity [2]int
	threads  [3][]statement
	spawned  bool // the first thread starts the last
}

func randomChanProgram(seed uint64) chanProgram {
	r := rand.New(rand.NewPCG(seed, 2))
	p := chanProgram{capacity: [2]int{r.IntN(3), r.IntN(2)}, spawned: r.IntN(3) == 0}
	for i := range 3 + r.IntN(3) {
		s := statement{closes: r.IntN(2), hasDefault: r.IntN(5) == 0}
		for range [...]int{0, 1, 1, 1, 1, 1, 2, 2, 2}[r.IntN(9)] {
			s.cases = append(s.cases, clause{r.IntN(5) / 3, r.IntN(2) == 0})
		}
		p.threads[i%3] = append(p.threads[i%3], s)
	}
	return p
}

// A log has two characters for each statement that a thread has completed: the case, and the value
// received, or s for sent, c for closed and d for default. A panic is "!!".
type log [3]string

func (p chanProgram) program(out *log) Program {
	return func() []func() {
		*out = log{}
		channels := [2]chan int{make(chan int, p.capacity[0]), make(chan int, p.capacity[1])}
		body := func(id int) {
			for _, s := range p.threads[id] {
				result := s.run(channels, id)
				out[id] += result
			}
		}
		if p.spawned {
			return []func(){func() { Go(func() { body(2) }); body(0) }, func() { body(1) }}
		}
		return []func(){func() { body(0) }, func() { body(1) }, func() { body(2) }}
	}
}

func (s statement) run(channels [2]chan int, id int) (result string) {
	defer func() {
		switch p := recover(); p.(type) {
		case nil:
		case misuseError:
			result = "!!"
		default:
			panic(p)
		}
	}()
	if s.cases == nil {
		shut(channels[s.closes])
		return "cc"
	}
	var cases []reflect.SelectCase
	for _, c := range s.cases {
		if c.sends {
			cases = append(cases, sending(channels[c.channel], id))
		} else {
			cases = append(cases, receiving(channels[c.channel]))
		}
	}
	if s.hasDefault {
		cases = append(cases, otherwise)
	}
	switch i, v, ok := Select(cases...); {
	case i == len(s.cases):
		return "dd"
	case s.cases[i].sends:
		return fmt.Sprint(i, "s")
	case ok:
		return fmt.Sprintf("%d%d", i, v.Int())
	default:
		return fmt.Sprint(i, "c")
	}
}

// A chanState is a state of the reference, which follows the language specification and has no queues.
type chanState struct {
	log
	buffer [2]string
	closed [2]bool
}

func (s chanState) with(id int, result string) chanState {
	s.log[id] += result
	return s
}

func (p chanProgram) at(s chanState, id int) (statement, bool) {
	if pc := len(s.log[id]) / 2; pc < len(p.threads[id]) {
		return p.threads[id][pc], true
	}
	return statement{}, false
}

// alone returns the states after a step of one thread.
func (p chanProgram) alone(s chanState, id int) (next []chanState) {
	st, ok := p.at(s, id)
	switch {
	case !ok:
		return nil
	case st.cases == nil && s.closed[st.closes]:
		return []chanState{s.with(id, "!!")}
	case st.cases == nil:
		s.closed[st.closes] = true
		return []chanState{s.with(id, "cc")}
	}
	for i, c := range st.cases {
		switch after, buffer := s, s.buffer[c.channel]; {
		case c.sends && s.closed[c.channel]:
			next = append(next, s.with(id, "!!"))
		case c.sends && len(buffer) < p.capacity[c.channel]:
			after.buffer[c.channel] += fmt.Sprint(id)
			next = append(next, after.with(id, fmt.Sprint(i, "s")))
		case !c.sends && buffer != "":
			after.buffer[c.channel] = buffer[1:]
			next = append(next, after.with(id, fmt.Sprint(i, buffer[:1])))
		case !c.sends && s.closed[c.channel]:
			next = append(next, s.with(id, fmt.Sprint(i, "c")))
		}
	}
	if next == nil && st.hasDefault {
		return []chanState{s.with(id, "dd")}
	}
	return next
}

// together returns the states after an unbuffered send from one thread to another, one of which blocks.
func (p chanProgram) together(s chanState, from, to int) (next []chanState) {
	if from == to || p.alone(s, from) != nil && p.alone(s, to) != nil {
		return nil
	}
	a, _ := p.at(s, from)
	b, _ := p.at(s, to)
	for i, c := range a.cases {
		for k, d := range b.cases {
			if c.sends && d == (clause{c.channel, false}) && p.capacity[c.channel] == 0 {
				next = append(next, s.with(from, fmt.Sprint(i, "s")).with(to, fmt.Sprintf("%d%d", k, from)))
			}
		}
	}
	return next
}

func (p chanProgram) reference(s chanState, ends map[log]bool) {
	var next []chanState
	for id := range p.threads {
		next = slices.Concat(next, p.alone(s, id), p.together(s, id, 0), p.together(s, id, 1), p.together(s, id, 2))
	}
	if len(next) == 0 {
		ends[s.log] = true
	}
	for _, n := range next {
		p.reference(n, ends)
	}
}

// DPOR must reach exactly the results that the specification allows.
func TestChannelResults(t *testing.T) {
	for seed := range uint64(40 * *programs) {
		p, want, got := randomChanProgram(seed), map[log]bool{}, map[log]bool{}
		p.reference(chanState{}, want)
		var out log
		stats := Explore(t.Context(), Config{}, p.program(&out), func(*Execution) bool {
			got[out] = true
			return true
		})
		if !stats.Complete || !maps.Equal(got, want) {
			t.Fatalf("seed %d: %+v\n got %v\nwant %v\n%+v", seed, p, got, want, stats)
		}
	}
}

func TestChannelTraces(t *testing.T) {
	for seed := range uint64(4 * *programs) {
		p := randomChanProgram(seed)
		if diff := differ(t, p.program(new(log)), flaws{}); diff != "" {
			t.Fatalf("seed %d: %+v\n%s", seed, p, diff)
		}
	}
}

// One thread writes a variable and calls before; the other calls after and writes it.
func TestChannelMemoryModel(t *testing.T) {
	twice := func(c chan int) { send(c); send(c) }
	for name, c := range map[string]struct {
		capacity      int
		before, after func(chan int)
		races         bool
	}{
		"a send precedes its receive":             {1, send, receive[int], false},
		"an unbuffered send precedes its receive": {0, send, receive[int], false},
		"an unbuffered receive precedes its send": {0, receive[int], send, false},
		"a buffered receive does not":             {1, receive[int], send, true},
		"receive k precedes send k+C":             {1, receive[int], twice, false},
		"but not send k+C-1":                      {2, receive[int], twice, true},
		"a close precedes a receive":              {0, shut, receive[int], false},
		"a send does not precede len": {1, send, func(c chan int) {
			for Len(reflect.ValueOf(c)) == 0 {
				Pause()
			}
		}, true},
	} {
		_, stats, failures := traces(t, Config{}, func() []func() {
			ch, v := make(chan int, c.capacity), new(Cell[int])
			return []func(){func() { v.Write(); c.before(ch) }, func() { c.after(ch); v.Write() }}
		})
		if races := failures["data race"]; c.races && races != stats.Executions || !c.races && len(failures) > 0 {
			t.Errorf("%s: %v in %d executions", name, failures, stats.Executions)
		}
	}
}

// Otherwise the oracle would also judge the order in which the receiver returns first.
func TestChannelOrdersCalls(t *testing.T) {
	Explore(t.Context(), Config{}, func() []func() {
		c := make(chan int, 1)
		return []func(){func() { Call(0); send(c); Return(0) }, func() { Call(1); receive(c); Return(1) }}
	}, func(x *Execution) bool {
		if ops := x.Ops(nil); ops[0].CallsBefore != 0b01 || ops[1].CallsBefore != 0b11 {
			t.Errorf("%+v", ops)
		}
		return true
	})
}

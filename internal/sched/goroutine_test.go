package sched

import (
	"maps"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
)

func startTimer(d, period time.Duration) *Timer {
	t := &Timer{C: make(chan time.Time, 1)}
	t.Reset(d, period)
	return t
}

func require(ok bool) {
	if !ok {
		panic("assertion")
	}
}

func forever(f func()) {
	Go(func() {
		for {
			f()
		}
	})
}

func TestGoroutines(t *testing.T) {
	type state struct {
		c chan int
		v Cell[int]
		n Uint64
		l ShadowLock
	}
	type part = func(*state)
	serve := func(s *state) { forever(func() { receive(s.c) }) }
	call := func(s *state) { send(s.c) }
	count := func(s *state) { forever(func() { Sleep(time.Millisecond); s.n.Add(1) }) }
	poll := func(s *state) {
		for goal := s.n.Load() + 3; s.n.Load() < goal; {
			Pause()
		}
	}
	timeOut := func(*state) { receive(startTimer(time.Hour, 0).C) }
	watched := func(giveUp func()) part {
		return func(s *state) {
			if chosen, _, _ := Select(sending(s.c, 1), receiving(startTimer(time.Second, 0).C)); chosen == 1 {
				giveUp()
			}
		}
	}
	nothing := func(*state) {}
	for name, c := range map[string]struct {
		setup, thread, end part
		want               string // the failures, or whether the search is complete
	}{
		"server in all phases":  {func(s *state) { serve(s); call(s) }, call, call, "complete"},
		"server of a thread":    {nothing, serve, call, "complete"},
		"no server":             {nothing, call, nothing, "deadlock"},
		"no server in the end":  {nothing, nothing, call, "deadlock"},
		"go follows its caller": {nothing, func(s *state) { s.v.Write(); Go(func() { s.v.Write() }) }, nothing, "complete"},
		"caller goes on":        {nothing, func(s *state) { Go(func() { s.n.Load(); s.v.Write() }); s.v.Write() }, nothing, "data race"},
		"panic":                 {nothing, func(*state) { Go(func() { require(false) }) }, nothing, "panic"},
		"panic in the setup":    {func(*state) { Go(func() { require(false) }); Settle() }, nothing, nothing, "panic"},
		"too many": {func(s *state) {
			for range maxActors {
				serve(s)
			}
		}, call, nothing, "not repeatable"},
		"lock held past the threads": {
			func(s *state) {
				s.l.Do(LockOp{}, false)
				Go(func() { s.l.Do(LockOp{}, false); receive(s.c) })
				Settle()
			}, nothing,
			func(s *state) { s.l.Do(LockOp{Release: true}, false); call(s) }, "complete",
		},

		"clock ascends":             {nothing, func(*state) { t := Now(); require(Now().After(t)); Sleep(time.Hour); require(Now().Sub(t) > time.Hour) }, nothing, "complete"},
		"tick inside a call":        {count, func(s *state) { n := s.n.Load(); require(s.n.Load() == n) }, nothing, "panic"},
		"polling for ticks":         {count, poll, poll, "incomplete"},
		"deadlock beside a ticker":  {count, call, nothing, "deadlock"},
		"timeout beside a ticker":   {count, timeOut, timeOut, "incomplete"},
		"watchdog":                  {serve, watched(func() { require(false) }), nothing, "incomplete"},
		"panic beside a timeout":    {nothing, func(*state) { startTimer(time.Hour, 0) }, func(*state) { require(false) }, "panic"},
		"panic after a short timer": {nothing, func(*state) { (&Timer{F: func() { require(false) }}).Reset(1, 0) }, nothing, "panic"},
		"accident after a timeout":  {serve, watched(func() { Close(reflect.Zero(reflect.TypeFor[chan int]())) }), nothing, "panic"},
		"no value after Stop": {nothing, func(*state) {
			t := startTimer(1, 0)
			require(t.Stop() && !t.Stop())
			chosen, _, _ := Select(receiving(t.C), otherwise)
			require(chosen == 1)
		}, nothing, "incomplete"},
		"function follows its timer": {nothing, func(s *state) { s.v.Write(); (&Timer{F: func() { s.v.Write() }}).Reset(1, 0) }, nothing, "incomplete"},
	} {
		var s *state
		program := func() []func() {
			s = &state{c: make(chan int)}
			c.setup(s)
			return []func(){func() { c.thread(s) }}
		}
		found := map[string]bool{}
		stats := Explore(t.Context(), Config{MaxExecutions: 200}, program, func(x *Execution) bool {
			f := x.Failure()
			if f == nil {
				found["cannot be reordered"] = found["cannot be reordered"] || !x.Reorder(program, nil)
				f = Sequential(func() { c.end(s) })
			}
			if f != nil && !f.GaveUp {
				found[f.Kind.String()] = true
			}
			return true
		})
		maps.DeleteFunc(found, func(_ string, ok bool) bool { return !ok })
		got := strings.Join(slices.Sorted(maps.Keys(found)), ", ")
		if got == "" {
			got = map[bool]string{true: "complete", false: "incomplete"}[stats.Complete]
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestGoroutinesEnd(t *testing.T) {
	started, ended := 0, 0
	traces(t, Config{}, func() []func() {
		Go(func() {
			started++
			defer func() { ended++ }()
			Select()
		})
		return []func(){func() { Choose(3) }}
	})
	if started < 3 || ended != started {
		t.Errorf("%d started, %d ended", started, ended)
	}
}

func TestTimerTraces(t *testing.T) {
	uses := []func(*Timer){
		func(*Timer) { Now() },
		func(t *Timer) { t.Stop() },
		func(t *Timer) { t.Reset(2, 0) },
		func(t *Timer) { receive(t.C) },
		func(t *Timer) { Select(receiving(t.C), otherwise) },
	}
	for i, a := range uses {
		for k, b := range uses {
			for period := range time.Duration(2) {
				if diff := differ(t, func() []func() {
					timer := startTimer(1, period)
					return []func(){func() { a(timer); b(timer) }, func() { b(timer) }}
				}, flaws{}); diff != "" {
					t.Errorf("uses %d and %d, period %d: %s", i, k, period, diff)
				}
			}
		}
	}
}

func TestOnlyUsedVariablesAreRestored(t *testing.T) {
	defer Control()()
	var whole [2]int
	part, unused, mapped := whole[1:], 0, (*[math.MaxInt>>20 | 1<<28]byte)(nil)
	Unscheduled(mapped) // it must not allocate such an array
	for range 2 {
		Global(&whole)
		whole[1], unused = whole[1]+1, unused+1
		Global(&part) // it saves a changed element
		Reset()
	}
	if whole[1] != 0 || unused != 2 || len(globals.restores) != 3 {
		t.Errorf("%v and %d, with %d copies", whole, unused, len(globals.restores))
	}
}

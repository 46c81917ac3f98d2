package endure

import (
	"testing"
	"time"

	"xidlab/core"
	"xidlab/internal/pin"
)

// A pausingClock advances in steps of 50 ms, as the time of a throttled process does.
type pausingClock struct{ *model }

func (c pausingClock) Now() int64 {
	return int64(time.Duration(c.model.Now()).Truncate(50 * time.Millisecond))
}

func TestLimitsAreNotTheManagersFault(t *testing.T) {
	stalls := func() *model { return &model{horizon: func(x core.Xid) core.Xid { return x - x%5000 }} } // for 200 ms
	backlog := func(bytes int64) *model {
		return &model{heap: func(n int64) int64 {
			if n > 2*warmUp {
				return 0
			}
			return bytes * max(n-warmUp, 0)
		}}
	}
	stuck := &model{horizon: func(core.Xid) core.Xid { return 1 }}
	leaks := &model{heap: func(n int64) int64 { return 9000 * n }}
	for name, c := range map[string]struct {
		*model
		percent                         time.Duration // of the wanted CPU time
		lowered, stalls, grows, limited bool
		neverPauses, busy               bool
	}{
		"throttled":              {model: stalls(), percent: 40, limited: true},
		"too little throttled":   {model: stalls(), percent: 70, stalls: true},
		"a contended lock":       {model: stalls(), percent: 40, neverPauses: true, stalls: true},
		"external load":          {model: stalls(), percent: 40, neverPauses: true, busy: true, limited: true},
		"load on other CPUs":     {model: stalls(), percent: 100, neverPauses: true, busy: true, stalls: true},
		"slow calls":             {model: stalls(), percent: 100, stalls: true},
		"unknown CPU time":       {model: stalls(), percent: pin.Unknown, stalls: true},
		"throttled, but healthy": {model: new(model), percent: 6},
		"throttled and behind":   {model: &model{horizon: func(x core.Xid) core.Xid { return x / 100 }}, limited: true},
		"throttled and stuck":    {model: stuck, stalls: true, limited: true},
		"throttled and rising":   {model: backlog(4000), percent: 6, limited: true},
		"throttled to the cap":   {model: backlog(9000), percent: 6, grows: true},
		"lowered cap":            {model: backlog(9000), percent: 100, lowered: true, limited: true},
		"leak to a lowered cap":  {model: leaks, lowered: true, grows: true},
	} {
		cfg := c.config()
		cfg.Length, cfg.StallLimit, cfg.CapLowered = 12_000*step, 100*time.Millisecond, c.lowered
		if !c.neverPauses {
			cfg.Clock = pausingClock{c.model}
		}
		cfg.WatchLoad = func() func() bool { return func() bool { return c.busy } }
		cfg.CPUTime = func() CPUTime {
			now := time.Duration(c.Now())
			if c.percent == pin.Unknown {
				return CPUTime{Wanted: now, Got: pin.Unknown}
			}
			return CPUTime{Wanted: time.Hour + now, Got: time.Hour + now*c.percent/100}
		}
		if e := mustRun(t, cfg); e.Stalls != c.stalls || e.Grows != c.grows || e.Limited != c.limited {
			t.Errorf("%s: stalls %v, grows %v, limited %v", name, e.Stalls, e.Grows, e.Limited)
		}
	}
}

func TestExcusedStallIsNotSteady(t *testing.T) {
	m := &model{horizon: func(x core.Xid) core.Xid { return x - x%40_000 }}
	cfg := m.config()
	cfg.Clock = pausingClock{m}
	cfg.CPUTime = func() CPUTime { return CPUTime{Wanted: time.Duration(m.Now()), Got: time.Duration(m.Now() / 4)} }
	if e := mustRun(t, cfg); e.Stalls || !e.Short {
		t.Errorf("%+v", e)
	}
}

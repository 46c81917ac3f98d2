package explore

import (
	"errors"
	"sync"
	"testing"

	"xidlab/core"
	"xidlab/core/spec"
	"xidlab/internal/sched"
	"xidlab/variants/rwmutex"
)

// hooked calls before at the start of Begin.
type hooked struct {
	core.Manager
	before func()
}

func (m hooked) Begin() core.Xid {
	m.before()
	return m.Manager.Begin()
}

func TestNoVerdict(t *testing.T) {
	var word sched.Uint64
	with := func(before func()) func() core.Manager {
		return func() core.Manager { return hooked{spec.New(), before} }
	}
	calls := 0
	for name, c := range map[string]struct {
		open func() core.Manager
		text string
		want error
	}{
		"no step":          {with(func() {}), "Begin || Begin", ErrInvisible},
		"unrelated step":   {with(func() { word.Load() }), "Begin || Begin", ErrInvisible},
		"invisible reader": {with(func() { word.Add(1) }), "Begin || PeekNext", ErrInvisible},
		"standard lock": {func() core.Manager {
			return struct {
				core.Manager
				shards map[int]*sync.Mutex
			}{Manager: newToy(none)()}
		}, "Begin || Begin", ErrInvisible},
		"unrepeatable panic": {with(func() {
			if calls++; calls == 1 {
				panic("once")
			}
		}), "Begin", ErrNoVerdict},
		"stepless readers": {with(func() {}), "x=Begin; Status(x) || PeekNext", nil},
	} {
		r, err := Run(t.Context(), c.open, Program{Text: c.text}, Config{})
		if !errors.Is(err, c.want) || err == nil && !r.Stats.Complete {
			t.Errorf("%s: got %+v, %v; want the error %v", name, r, err, c.want)
		}
	}
}

// alwaysActive answers Status without a step, wrongly after a Commit.
type alwaysActive struct{ core.Manager }

func (alwaysActive) Status(core.Xid) core.Status { return core.Active }

func TestConfirmedViolations(t *testing.T) {
	var never sched.Bool
	for kind, m := range map[string]func() core.Manager{
		NotLinearizable: func() core.Manager { return alwaysActive{newToy(none)()} },
		"livelock": func() core.Manager {
			setup := true
			return hooked{newToy(none)(), func() {
				for !setup && !never.Load() {
				}
				setup = false
			}}
		},
	} {
		r, err := Search(t.Context(), m, Program{Text: "x=Begin; Status(x) || Commit(x) Begin", Asked: true}, Config{})
		if err != nil || r.Violation == nil || r.Violation.Kind != kind {
			t.Errorf("got %+v, %v; want %s", r, err, kind)
		}
	}
}

func TestOneThreadNeedsNoInstrumentation(t *testing.T) {
	p := Program{Text: "x=Begin; s=Snapshot Commit(x) Includes(s, x) Begin"}
	for _, c := range []struct {
		open  func() core.Manager
		wrong bool
	}{
		{func() core.Manager { return spec.New() }, false},
		{func() core.Manager { return rwmutex.New() }, false},
		{func() core.Manager { return alwaysActive{spec.New()} }, true},
	} {
		if r, err := Run(t.Context(), c.open, p, Config{}); err != nil || (r.Violation != nil) != c.wrong {
			t.Errorf("Run on %T: %+v, %v", c.open(), r, err)
		}
		if r, err := Replay(c.open, p, nil); err != nil || (r.Failure == NotLinearizable) != c.wrong {
			t.Errorf("Replay on %T: %+v, %v", c.open(), r, err)
		}
		if list, err := Progress(t.Context(), c.open, p, ProgressExecutions); err != nil || len(list) != 4 {
			t.Errorf("Progress on %T: %+v, %v", c.open(), list, err)
		}
	}
}

package check

import (
	"context"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"weak"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/calllog"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
)

func TestOnlyTheLatestLogIsKept(t *testing.T) {
	cfg := counted(t, mine(enginetest.Options{}.New))
	cfg.Suite, cfg.steps.scale = nil, scalesTo(scale.Result{})
	cfg.steps.record = func(_ context.Context, cfg stress.Config) (*stress.Report, error) {
		first := weak.Make(cfg.Manager().(core.SessionsOnly).Design.(*calllog.Log))
		cfg.Manager()
		if runtime.GC(); first.Value() != nil {
			t.Error("the log of an earlier recording is still in memory")
		}
		cfg.Manager()
		return recordsOnce(t.Context(), cfg)
	}
	cfg.run(t, exit.OK)
}

func TestDeclaredLagMustCatchUp(t *testing.T) {
	for _, c := range []struct{ leaks, open, stuck bool }{{}, {leaks: true, stuck: true}, {open: true}} {
		m, patience := enginetest.Options{Lags: true}.New().(core.SessionsOnly), time.Hour
		if c.leaks {
			enginetest.EngineOf(m).StartRead()
			patience = time.Millisecond
		}
		d := declared{calllog.New(m, nil), patience, new(atomic.Bool)}
		if c.open {
			_, _ = d.Open(nil).Retain()
		}
		if err := d.Close(); err != nil || d.stuck.Load() != c.stuck {
			t.Errorf("%+v: stuck is %v, %v", c, d.stuck.Load(), err)
		}
	}
}

func TestCoarseClockKeepsTheOrderOfCalls(t *testing.T) {
	tick := int64(100)
	now := withoutTies(func() int64 { return tick })
	got := [4]int64{now(), now(), now()}
	tick = 200
	if got[3] = now(); got != [4]int64{100, 101, 102, 200} {
		t.Errorf("got %v", got)
	}
}

func TestNoSuggestionWithoutRecordings(t *testing.T) {
	var out strings.Builder
	lagging := enginetest.Options{Lags: true}
	cfg := Config{Output: Output{Out: &out}}
	subject := newSubject(cfg.part(0), variants.Variant{Name: "mine", New: func() core.Manager {
		undeclared := struct{ timestamp.Engine }{enginetest.EngineOf(lagging.New())}
		return core.SessionsOnly{Design: timestamp.Adapt(undeclared)}
	}})
	subject.conformance(t.Context())
	if subject.conclude(t.Context()); subject.told == "" || strings.Contains(out.String(), "HorizonLags") {
		t.Errorf("got:\n%s", out.String())
	}
}

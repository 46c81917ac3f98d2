package checkcmd

import (
	"context"
	"io"
	"runtime"
	"sync/atomic"
	"testing"
	"time"
	"weak"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/core"
	"xidlab/harness/stress"
	"xidlab/internal/calllog"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
)

func TestOnlyTheLatestLogIsKept(t *testing.T) {
	inv, open := commandtest.Invocation(io.Discard, io.Discard), enginetest.Options{}.New
	inv.Stress = func(_ context.Context, cfg stress.Config) (*stress.Report, error) {
		first := weak.Make(cfg.Manager().(core.SessionsOnly).Design.(*calllog.Log))
		cfg.Manager()
		if runtime.GC(); first.Value() != nil {
			t.Error("the log of an earlier recording is still in memory")
		}
		cfg.Manager()
		return new(stress.Report), nil
	}
	subject := NewSubject(inv, variants.Variant{Name: "mine", New: open})
	if _, err := subject.Record(t.Context(), stress.Config{Manager: open}); err != nil {
		t.Error(err)
	}
}

func TestDeclaredLagMustCatchUp(t *testing.T) {
	for _, c := range []struct{ leaks, open, stuck bool }{{}, {leaks: true, stuck: true}, {open: true}} {
		m, patience := enginetest.Options{Lags: true}.New().(core.SessionsOnly), time.Hour
		if c.leaks {
			calllog.EngineOf(m).StartRead()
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

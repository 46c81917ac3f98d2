package runcmd

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/harness/measure"
	"xidlab/harness/result"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func TestGrowthAndStallsGiveTheExitCode(t *testing.T) {
	grows, stalls := measured.Endurance{Grows: true, BytesPerTxn: 16}, measured.Endurance{Stalls: true}
	for name, c := range map[string]struct {
		flags          string
		rwmutex, epoch measured.Endurance
		err            error // of the measurement
		code           int
		line           string
	}{
		"steady": {},
		"short":  {epoch: measured.Endurance{Short: true}},
		"busy":   {epoch: measured.Endurance{Short: true, Limited: true}},
		"small":  {epoch: measured.Endurance{Short: true, Limited: true, Capped: true}},
		"growth": {epoch: grows, code: exit.Failed, line: "epoch grows by 16 bytes per transaction"},
		"JSON":   {flags: "-json", epoch: stalls, code: exit.Failed, line: "epoch stalls its horizon"},
		"both": {rwmutex: stalls, epoch: grows, code: exit.Failed,
			line: "rwmutex stalls its horizon; epoch grows by 16 bytes per transaction"},
		"a stall that no limit explains": {flags: "-quick", epoch: measured.Endurance{Stalls: true, Short: true, Limited: true},
			code: exit.Failed, line: "epoch stalls its horizon"},
		"a later error": {epoch: stalls, err: errors.New("disk full"), code: exit.Failed, line: "epoch stalls its horizon; disk full"},
		"interrupted":   {epoch: stalls, err: context.Canceled, code: exit.Interrupted, line: "interrupted: "},
	} {
		t.Run(name, func(t *testing.T) {
			r := scorecardtest.Machine(2)
			c.rwmutex.Variant, c.epoch.Variant = "rwmutex", "epoch"
			r.Endurance = []measured.Endurance{c.rwmutex, c.epoch}
			rec, err := result.Create(t.TempDir(), *r)
			if err != nil {
				t.Fatal(err)
			}
			inv := commandtest.Invocation(io.Discard, io.Discard)
			inv.Measure = func(context.Context, measure.Config) (*measure.Report, error) {
				return &measure.Report{File: rec}, c.err
			}
			f, fs := newRunFlags()
			if err := fs.Parse(strings.Fields("-plots=false " + c.flags)); err != nil {
				t.Fatal(err)
			}
			err = run(t.Context(), inv, f, nil)
			if exit.Code(err) != c.code || err != nil && !strings.HasPrefix(exit.OneLine(err), c.line) {
				t.Errorf("exit code %d and %v, want %d and %q", exit.Code(err), err, c.code, c.line)
			}
		})
	}
}

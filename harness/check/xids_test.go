package check

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/xids"
	example "xidlab/example/mine"
	"xidlab/example/starter"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/variants/rwmutex"
)

var inventedWords = regexp.MustCompile(`Retain|Lookup|guard|mark|panic|running|returned from|never returned|onerow`)

func TestCheckTellsAFailureInTheCallsOfXids(t *testing.T) {
	const aborted = `A snapshot sees xid \d+, which has aborted`
	const inBegin = `Begin\(\) = xid \d+ .*Sees\(txn \d+, xid \d+\) = false  \(!\)`
	for o, want := range map[enginetest.Xids]string{
		{Bug: enginetest.OldestActive}: `Horizon\(\) returned \d+, but an open snapshot does not see xid \d+(?s).*` +
			`the xmin of every.*Snapshot\(\) = s\d .*Sees\(s\d, xid \d+\) = false  \(!\) +xids.go:\d+`,
		{Bug: enginetest.OldestActive, InBegin: true}:         `Horizon\(\) returned (?s).*` + inBegin,
		{Bug: enginetest.IdleMaximum}:                         `Horizon\(\) returned 2\^60 or more, but xid \d has not`,
		{Bug: enginetest.LiveSet}:                             `A snapshot sees xid \d+, whose Commit was not called`,
		{Bug: enginetest.ReusedXid}:                           `Begin\(\) returned xid \d+ twice`,
		{Bug: enginetest.ShowsAborts, KeepsAborts: true}:      aborted,
		{Bug: enginetest.ForgetsInHorizon, KeepsAborts: true}: aborted,
		{Bug: enginetest.ForgetsTooMany, KeepsAborts: true}:   aborted,
		{Bug: enginetest.FewAborts, KeepsAborts: true}:        aborted,
	} {
		t.Run(string(o.Bug), func(t *testing.T) {
			out := counted(t, mine(o.New)).says(t, exit.Failed)
			failure, _, _ := strings.Cut(out, "\nnext ")
			if !regexp.MustCompile("^FAIL: "+want).MatchString(out) || inventedWords.MatchString(failure) {
				t.Errorf("got:\n%s", out)
			}
		})
	}
}

// A hidden design is one with only sessions whose engine the checks cannot see.
func hidden(o enginetest.Xids) func() core.Manager {
	return func() core.Manager {
		return core.SessionsOnly{Design: undeclared{o.New().(core.SessionsOnly).Design, limited{}}}
	}
}

func TestWrongHorizonOfSessionsIsNoPanicOrHang(t *testing.T) {
	cfg := counted(t, mine(hidden(enginetest.Xids{Bug: enginetest.OldestActive})))
	out := cfg.says(t, exit.Failed, "invisible to a live guard", "fails the scale check", " found: Horizon")
	if regexp.MustCompile(`panic|not returned|never returned|onerow|allow a lag`).MatchString(out) {
		t.Errorf("got:\n%s", out)
	}
}

type limitedMine struct {
	*example.Manager
	limited
}

type limitedStarter struct {
	*starter.Engine
	limited
}

func TestNoPassHidesTheVacuum(t *testing.T) {
	const vacuum, aborts = "whether the vacuum keeps the rows of open snapshots (add core.Retainer", "add ForgetAborted"
	for gap, open := range map[string]func() core.Manager{
		vacuum: func() core.Manager { return limitedMine{Manager: example.New()} },
		aborts: func() core.Manager {
			return core.SessionsOnly{Design: xids.Adapt(limitedStarter{Engine: starter.New()})}
		},
		"": enginetest.Xids{InBegin: true, KeepsAborts: true}.New,
	} {
		cfg := counted(t, mine(open))
		cfg.steps.record, cfg.ScaleWorkers = recordsOnce, 0
		out := cfg.says(t, exit.OK, "PASS", gap)
		if strings.Contains(out, vacuum) != (gap == vacuum) || strings.Contains(out, aborts) != (gap == aborts) {
			t.Errorf("want only the gap %q in:\n%s", gap, out)
		}
	}
}

// A noImport manager has guards, but cannot make one of a snapshot.
type noImport struct {
	core.Manager
	core.Retainer
}

func (noImport) RetainSnapshot(core.Snapshot) (core.Guard, error) {
	return core.Guard{}, errors.ErrUnsupported
}

func TestUnsupportedRetainSnapshotGetsOneLine(t *testing.T) {
	v := mine(func() core.Manager { m := rwmutex.New(); return noImport{m, m} })
	const line = `^mine: RetainSnapshot is unsupported, .*xidlab/core/xids.Engine instead\n`
	out := counted(t, v).says(t, exit.Failed)
	if !regexp.MustCompile(line + `FAIL: .*\n$`).MatchString(out) {
		t.Errorf("got:\n%s", out)
	}
}

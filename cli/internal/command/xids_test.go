package command

import (
	"context"
	"errors"
	"regexp"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/core/xids"
	"xidlab/example/mine"
	"xidlab/example/starter"
	"xidlab/harness/stress"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

func ownVariant(open func() core.Manager) variants.Variant {
	return variants.Variant{Name: "mine", Source: "1", New: open}
}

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
			out := counted(t, ownVariant(o.New)).says(t, checkMine, exit.Failed)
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
	inv := counted(t, ownVariant(hidden(enginetest.Xids{Bug: enginetest.OldestActive})))
	out := inv.says(t, checkMine, exit.Failed, "invisible to a live guard", "fails the scale check", " found: Horizon")
	if regexp.MustCompile(`panic|not returned|never returned|onerow|allow a lag`).MatchString(out) {
		t.Errorf("got:\n%s", out)
	}
}

type limitedMine struct {
	*mine.Manager
	limited
}

type limitedStarter struct {
	*starter.Engine
	limited
}

func TestNoPassHidesTheVacuum(t *testing.T) {
	const vacuum, aborts = "whether the vacuum keeps the rows of open snapshots (add core.Retainer", "add ForgetAborted"
	const run = oneSample + "-plots=false -check -workload session-txn -variant mine"
	for gap, open := range map[string]func() core.Manager{
		vacuum: func() core.Manager { return limitedMine{Manager: mine.New()} },
		aborts: func() core.Manager {
			return core.SessionsOnly{Design: xids.Adapt(limitedStarter{Engine: starter.New()})}
		},
		"": enginetest.Xids{InBegin: true, KeepsAborts: true}.New,
	} {
		inv := counted(t, ownVariant(open))
		out := inv.says(t, checkMine+" -workload session-txn", exit.OK, "PASS", gap)
		if strings.Contains(out, vacuum) != (gap == vacuum) || strings.Contains(out, aborts) != (gap == aborts) {
			t.Errorf("want only the gap %q in:\n%s", gap, out)
		}
		inv = counted(t, ownVariant(open))
		inv.Stress = func(context.Context, stress.Config) (*stress.Report, error) { return new(stress.Report), nil }
		_, out, _ = inv.capture(t.Context(), strings.Fields(run)...)
		if strings.Contains(strings.Join(strings.Fields(out), " "), vacuum) != (gap == vacuum) {
			t.Errorf("run, with the gap %q:\n%s", gap, out)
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
	v := ownVariant(func() core.Manager { m := rwmutex.New(); return noImport{m, m} })
	const line = `^mine: RetainSnapshot is unsupported, .*xidlab/core/xids.Engine instead\n`
	out := counted(t, v).says(t, checkMine, exit.Failed)
	if !regexp.MustCompile(line + `.* repeats the check.*\nFAIL: .*\n$`).MatchString(out) {
		t.Errorf("got:\n%s", out)
	}
	_, _, log := counted(t, v).capture(t.Context(),
		strings.Fields(oneSample+"-plots=false -check -workload session-txn -variant mine")...)
	if !regexp.MustCompile("(?m)"+line).MatchString(log) || strings.Contains(log, "two snapshots") {
		t.Errorf("run:\n%s", log)
	}
}

func TestEngineWithXidsIsTheBaseline(t *testing.T) {
	const run = oneSample + "-plots=false -workload session-guarded -variant rwmutex,mine"
	for flags, want := range map[string]string{"": "over mine", " -baseline rwmutex": "over rwmutex"} {
		counted(t, ownVariant(enginetest.Xids{}.New)).says(t, run+flags, exit.OK, want)
	}
	counted(t, ownVariant(enginetest.Options{}.New)).says(t, run, exit.OK, "over rwmutex")
}

func TestReadersNeedRoomForTheirTransactions(t *testing.T) {
	limited := func(n int) variants.Variant { return ownVariant(enginetest.Xids{InBegin: true, Limit: n}.New) }
	counted(t, limited(8)).says(t, checkMine+" -threads 2,4", exit.OK, "PASS") // the default follows the CPUs
	for _, n := range []int{1, 7} {
		code, _, log := counted(t, limited(n)).capture(t.Context(), strings.Fields(checkMine)...)
		if code != exit.Usage || !strings.Contains(log, "a MaxOpen of at least 8") {
			t.Errorf("the limit %d: exit code %d\n%s", n, code, log)
		}
	}
}

package check

import (
	"context"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/linear"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/calllog"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testtext"
	"xidlab/variants"
)

// A faulty engine changes the results of a correct one.
type faulty struct {
	timestamp.Engine
	limited
	bug string
}

// A limited manager lets the suite skip its slowest check, that of 1100 sessions.
type limited struct{}

func (limited) MaxOpen() int { return 100 }

func (e faulty) StartRead() uint64 {
	if e.bug == "ahead" {
		return e.Engine.StartRead() + 1
	}
	return e.Engine.StartRead()
}

func (e faulty) EndRead(ts uint64) {
	switch e.bug {
	case "ahead":
		e.Engine.EndRead(ts - 1)
	case "panics":
		panic("boom")
	default:
		e.Engine.EndRead(ts)
	}
}

func (e faulty) Commit(apply func(ts uint64)) {
	if e.bug != "silent" {
		e.Engine.Commit(apply)
	}
}

func (e faulty) Discardable() uint64 {
	if e.bug == "high" {
		return e.Engine.Discardable() + 1
	}
	return e.Engine.Discardable()
}

func faultyWith(bug string, o enginetest.Options) variants.Variant {
	return variants.Variant{Name: "mine", Source: "1", New: func() core.Manager {
		return core.SessionsOnly{Design: timestamp.Adapt(faulty{enginetest.EngineOf(o.New()), limited{}, bug})}
	}}
}

var adapterWords = regexp.MustCompile(`\d{18}|Horizon|Retain|Snapshot|Lookup|GuardCSNs|mark|safe|panic|running`)

func TestCheckTellsAFailureInTheEnginesCalls(t *testing.T) {
	for bug, want := range map[string]string{
		"high": `^FAIL: Discardable\(\) returned \d, but a reader at timestamp \d is open. .*\n` +
			`  Found in mine by the conformance suite.*\n\ncall +line\n` +
			`(?s).*StartRead\(\) = \d  \(!\) +engine_test.go:\d+\n.*Discardable\(\) = \d  \(!\) `,
		"silent": `^FAIL: the engine's Commit returned before it had called apply(?s).*\nCommit\(\)  \(!\) `,
		"ahead":  `^FAIL: Commit called apply\(1\), but a reader already had timestamp 1`,
		"panics": `^FAIL: EndRead panicked: boom\n  in check.faulty.EndRead \(engine_test.go:\d+\)` +
			`(?s).*\nEndRead\(\d\)  \(!\) `,
	} {
		cfg := counted(t, faultyWith(bug, enginetest.Options{}))
		cfg.KeepSuite = true
		r, out := cfg.run(t, exit.Failed)
		testtext.Contains(t, strings.Join(strings.Fields(out), " "), "saved "+filepath.Join(cfg.Dir, "mine-conformance.txt"),
			".history, .json and .html")
		if !regexp.MustCompile(want).MatchString(out) || bug != "panics" && adapterWords.MatchString(strings.ReplaceAll(out, cfg.Dir, "")) {
			t.Errorf("%s:\n%s", bug, out)
		}
		sentence, _, _ := strings.Cut(strings.TrimPrefix(out, "FAIL: "), "\n")
		if r.Outcomes[0].Violation != sentence || r.Evidence.Subjects[0].Violation != sentence {
			t.Errorf("%s: the outcome is %+v, and the evidence %+v", bug, r.Outcomes[0], r.Evidence.Subjects[0])
		}
	}
}

// An undeclared design hides the method HorizonLags of an engine, and that it is one.
type undeclared struct {
	core.SessionManager
	limited
}

func TestLagIsSuggestedOnlyIfItPasses(t *testing.T) {
	lagging := enginetest.Options{Lags: true}
	design := variants.Variant{Name: "mine", New: func() core.Manager {
		return core.SessionsOnly{Design: undeclared{lagging.New().(core.SessionsOnly).Design, limited{}}}
	}}
	for _, v := range []variants.Variant{faultyWith("", lagging), design} {
		counted(t, v).says(t, exit.Failed, "The same checks pass if they allow a lag", "HorizonLags() bool")

		cfg := counted(t, v) // only the second run meets the worse bug
		cfg.steps.scale = func(_ context.Context, cfg scale.Config) (r scale.Result) {
			if core.HorizonLags(cfg.New()) {
				r.Violation, r.Where, r.Failure = "wrong", "with 4 workers", &calllog.Failure{Got: 2, Other: 1}
			}
			return r
		}
		out := cfg.says(t, exit.Failed)
		if adapterWords.MatchString(strings.ReplaceAll(out, cfg.Dir, "")) && v.Source != "" || regexp.MustCompile("HorizonLags|safe").MatchString(out) {
			t.Errorf("got:\n%s", out)
		}
		if v.Source == "" {
			testtext.Contains(t, out, "mine: The checks also fail if they allow a lag")
		} else {
			testtext.Contains(t, out, "FAIL: Discardable() returned 2, but a reader at timestamp 1 is open",
				"second run", "\nalso ")
		}
	}
}

func TestNoSecondRunAfterAWorseFailure(t *testing.T) {
	cfg, runs := counted(t, faultyWith("high", enginetest.Options{})), 0
	opened := cfg.Variants[0].New
	cfg.Variants[0].New = func() core.Manager { runs++; return opened() }
	before := 0
	cfg.steps.scale = func(context.Context, scale.Config) (none scale.Result) { before = runs; return none }
	if cfg.says(t, exit.Failed); runs != before {
		t.Errorf("%d managers were opened after the last check", runs-before)
	}
}

func TestCheckCountsTheHorizonsOfSessions(t *testing.T) {
	cfg := counted(t, faultyWith("", enginetest.Options{}))
	out := cfg.says(t, exit.OK, "mine: conformance suite: 4 passed", "PASS")
	if !regexp.MustCompile(`\n +mine .* % +\S+ +\d+ +0 +0 +0 +[1-9]\d* `).MatchString(out) {
		t.Errorf("want guards that have outlasted a horizon:\n%s", out)
	}
}

// The second run may miss a race, so its pass proves nothing about a lag that only threads show.
func TestNoSuggestionForALagOfThreads(t *testing.T) {
	cfg := counted(t, faultyWith("", enginetest.Options{}))
	cfg.steps.scale = func(_ context.Context, cfg scale.Config) (r scale.Result) {
		if !core.HorizonLags(cfg.New()) {
			r.Violation, r.Failure = "too low", &calllog.Failure{Promise: calllog.ReachesLatest, Got: 1, Other: 2}
		}
		return r
	}
	out := cfg.says(t, exit.Failed, "Discardable() returned 1, but the Commit at 2", "look for a race")
	if strings.Contains(out, "HorizonLags") {
		t.Errorf("got:\n%s", out)
	}
}

// An idle engine moves Discardable only in a reader's call, which gets a warning.
type idle struct {
	timestamp.Engine
	limited
	low atomic.Uint64
}

func (e *idle) EndRead(ts uint64)   { e.Engine.EndRead(ts); e.low.Store(e.Engine.Discardable()) }
func (e *idle) Discardable() uint64 { return e.low.Load() }
func (*idle) HorizonLags() bool     { return true }

func TestFailureKeepsTheWarningsOfTheSuite(t *testing.T) {
	cfg := counted(t, variants.Variant{Name: "mine", New: func() core.Manager {
		e := enginetest.EngineOf(enginetest.Options{}.New())
		return core.SessionsOnly{Design: timestamp.Adapt(&idle{Engine: e})}
	}})
	cfg.steps.scale = func(context.Context, scale.Config) scale.Result {
		return scale.Result{Violation: "wrong", Failure: &calllog.Failure{Got: 2, Other: 1}}
	}
	synctest.Test(t, func(t *testing.T) { // the suite waits for the horizon
		cfg.says(t, exit.Failed, "FAIL: Discardable() returned 2", "WARNING the horizon stays behind")
	})
}

func TestFailureThatTheCallsDoNotShowKeepsItsText(t *testing.T) {
	for first, v := range map[string]variants.Variant{
		"mine: conformance suite":   faultyWith("", enginetest.Options{Lags: true}),
		"FAIL: Commit called apply": faultyWith("ahead", enginetest.Options{}),
	} {
		cfg := counted(t, v)
		cfg.steps.record = func(context.Context, stress.Config) (*stress.Report, error) {
			proof := &linear.Violation{Text: "a worse bug", Ops: make([]linear.Operation, 1)}
			return &stress.Report{Violation: &stress.Violation{Proof: proof, History: new(history.History)}}, nil
		}
		out := cfg.says(t, exit.Failed, "a worse bug")
		if !strings.HasPrefix(out, first) || strings.Contains(out, "HorizonLags") {
			t.Errorf("want %q first:\n%s", first, out)
		}
	}
}

package check

import (
	"context"
	"regexp"
	"slices"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/core/xids"
	"xidlab/example/starter"
	"xidlab/harness/check/internal/scale"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testtext"
	"xidlab/variants"
)

// A ringStarter takes a transaction for committed once 5000 later ones have begun.
type ringStarter struct{ limitedStarter }

func (e ringStarter) Sees(s starter.Snapshot, xid uint64) bool {
	return e.Engine.Sees(s, xid) || xid+5000 < s[len(s)-1] && s[0] == xid
}

func TestOldWriterIsToldInItsCalls(t *testing.T) {
	cfg := counted(t, mine(func() core.Manager {
		return core.SessionsOnly{Design: xids.Adapt(ringStarter{limitedStarter{Engine: starter.New()}})}
	}))
	cfg.ScaleWorkers, cfg.Counts.Commits, cfg.steps.record = 2, 5100, recordsOnce
	const sentence = `A snapshot sees xid 5, whose Commit was not called before it was taken.`
	r, out := cfg.run(t, exit.Failed)
	want := `^FAIL: ` + sentence + `\n  Found in mine by the scale check after .* 5056 .*\n\ncall +line\n` +
		`Begin\(\) = xid 5 .*engine.go:\d+\n(.*\n)?\(50\d\d later transactions\) *\n(.*\n)?` +
		`Sees\(s1, xid 5\) = true  \(!\) +scale_test.go:\d+\n\nnext +look for a ring`
	if !regexp.MustCompile(want).MatchString(out) {
		t.Errorf("got:\n%s", out)
	}
	testtext.Contains(t, r.Evidence.Subjects[0].Violation, sentence)
}

func TestVerdictHasTheLowestOfEachAge(t *testing.T) {
	cfg := counted(t, variants.All[:3]...)
	ages, n := []evidence.Ages{{Writer: 7, Abort: 20}, {Writer: 5, Pin: 30, Commit: 40}, {Writer: 6, Abort: 21}}, 0
	ages[0].Crowds[2], ages[1].Crowds[2] = evidence.Crowd{Readers: 3, Age: 9}, evidence.Crowd{Readers: 4, Writers: 1, Age: 8}
	cfg.steps = steps{recordsOnce, func(context.Context, scale.Config) scale.Result {
		n++
		return scale.Result{Workers: 2, Readers: 2, Age: 9, Ages: ages[n%3]}
	}}
	r, _ := cfg.run(t, exit.OK)
	testtext.Contains(t, r.Verdict,
		"a reader (9), a writer (5), an abort (20), a pin (30), an unfinished commit (40), 3 readers with 1 writer (8). ")
	if got := r.Evidence.Subjects[0].Ages; got != ages[1] {
		t.Errorf("the evidence has the ages %+v", got)
	}
}

func TestScaleCheckInVerdicts(t *testing.T) {
	cfg, total, found := counted(t, variants.All[:2]...), time.Duration(0), scale.Result{Readers: 7, Warning: "no room"}
	cfg.Budget, cfg.ScaleWorkers = 5*time.Second, 256
	cfg.steps.record = func(ctx context.Context, c stress.Config) (*stress.Report, error) {
		total += c.Budget
		return recordsOnce(ctx, c)
	}
	cfg.steps.scale = func(_ context.Context, c scale.Config) scale.Result {
		total, found.Workers = total+c.Budget, c.Workers
		found.Age++
		return found
	}
	cfg.says(t, exit.OK, "nor with 256 workers and 7 young readers", "a reader (1). WARNING for rwmutex: no room")
	found.Violation = "with some workers: wrong\n  in mine.go"
	without := cfg
	without.ScaleWorkers = 0
	if without.says(t, exit.OK, "Not checked: many workers and an old reader"); total != 4*cfg.Budget {
		t.Errorf("the checks got %v", total)
	}
	for _, found.Blocked = range []bool{false, true} {
		r, text := cfg.run(t, exit.Failed)
		testtext.Contains(t, text, "wrong\n    in mine.go", "FAIL: contract violation by rwmutex, sharded")
		o, e := r.Outcomes[1], r.Evidence.Subjects[1]
		if o.Violation != "with some workers: wrong" || o.Blocked != found.Blocked || len(o.Warnings) != 1 ||
			e.Violation != o.Violation || e.Workers != 256 || e.Readers != 7 || e.ReaderAge != found.Age ||
			!slices.Contains(e.Notes, "sharded: no room") {
			t.Errorf("the outcome is %+v, and the evidence %+v", o, e)
		}
	}
}

func TestLimitedEngineGetsAVerdictOnManyCPUs(t *testing.T) {
	cfg := counted(t, mine(enginetest.Xids{Limit: 8}.New))
	cfg.Workers = []int{16, 64}
	cfg.says(t, exit.OK, "PASS", "mine runs with at most 8 workers, because of its MaxOpen")
}

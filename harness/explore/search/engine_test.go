//go:build sim

package search

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"xidlab/core"
	"xidlab/core/timestamp"
	"xidlab/harness/explore"
	"xidlab/internal/sched"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testtext"
	"xidlab/sim/sync"
	"xidlab/variants"
)

// A queue applies commits concurrently, and publishes them in the order of their timestamps.
type queue struct {
	bug            string
	mu             sync.Mutex
	published      sync.Cond
	drawn, visible uint64
	applied        map[uint64]bool
}

func queueWith(bug string) opener {
	return func() core.Manager {
		q := &queue{bug: bug, applied: map[uint64]bool{}}
		q.published.L = &q.mu
		return core.SessionsOnly{Design: timestamp.Adapt(q)}
	}
}

func (q *queue) Commit(apply func(ts uint64)) {
	q.mu.Lock()
	q.drawn++
	ts := q.drawn
	q.mu.Unlock()
	if q.bug == "silent" {
		return
	}
	if apply(ts); q.bug == "twice" {
		apply(ts)
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	q.applied[ts] = true
	before := q.visible
	for q.applied[q.visible+1] || q.bug == "gap" && q.visible > before && q.applied[q.visible+2] {
		q.visible++
	}
	if q.bug == "signal" && q.visible > before {
		q.published.Signal()
	} else if q.visible > before {
		q.published.Broadcast()
	}
	for q.visible < ts {
		if q.published.Wait(); q.bug == "if" {
			break
		}
	}
}

func (q *queue) StartRead() uint64 {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.visible
}

func (q *queue) EndRead(uint64) {
	if q.bug == "panic" {
		panic("boom")
	}
}

func (q *queue) Discardable() uint64 {
	if q.bug == "high" {
		return 1
	}
	return 0
}

func (*queue) HorizonLags() bool { return true }

// adapterWords must not occur in the failure of an engine.
var adapterWords = regexp.MustCompile(`\d{18}|onerow|session\.go|OldestRequired|Horizon|Retain|Release|Includes|Begin|` +
	`GuardCSNs|mark|xid |rowLatch|left out`)

// printed searches a program, and returns what explore prints, its page and its saved file.
func printed(t *testing.T, open opener, p explore.Program, o outcome) (text, page, file string) {
	t.Helper()
	if o.Violation == nil {
		t.Fatalf("%s finds no violation: %+v", p.Name, o)
	}
	o.Violation.Minimise(t.Context(), open, o.Config)
	t.Chdir(t.TempDir())
	var b strings.Builder
	failures := failures{Dir: "out", Command: "xbench explore"}
	failures.Add(&searchJob{Variant: "mine", Program: p}, &o)
	failures.Print(&b)
	file = filepath.Join("out", "mine-"+p.Name+".json")
	text, page = b.String(), testfile.Read(t, strings.TrimSuffix(file, "json")+"html")
	_, body, _ := strings.Cut(page, "<body>")
	if word := adapterWords.FindString(text + body); word != "" {
		t.Errorf("%q in:\n%s%s", word, text, body)
	}
	return text, page, file
}

func TestFailuresAreToldInTheEnginesCalls(t *testing.T) {
	for bug, want := range map[enginetest.Bug]string{
		enginetest.LateRegistration: `Discardable\(\) returned \d, but a reader then got timestamp \d`,
		enginetest.LostReader:       `Discardable\(\) returned \d, but a reader at timestamp \d is open`,
		enginetest.LostRelease:      `Discardable\(\) returned \d, but the Commit at \d has returned and no reader`,
		enginetest.EarlyPublication: `StartRead\(\) returned (\d) before apply\(\d\) had returned(?s).* apply\(\d\)  \(!\)`,
		enginetest.LateClock:        `Discardable\(\) returned \d, but a reader at timestamp \d is open`,
		enginetest.StaleCache:       `Discardable\(\) returned \d, but the Commit at \d has returned and no reader`,
		enginetest.LateList:         `ListReaders\(\) returned \[\] and from = 1 without the open reader at 0`,
	} {
		t.Run(string(bug), func(t *testing.T) {
			open := enginetest.Options{Bug: bug, Lists: bug == enginetest.LateList}.New
			p, _ := FindProgram("list-scan")
			o := search(t.Context(), open, p, onePreemption)
			for _, family := range []string{"generated-pairs", "generated-rounds"} {
				if o.Violation == nil {
					p.Name = family
					o = searchEach(t.Context(), open, p, onePreemption)
				}
			}
			text, page, _ := printed(t, open, p, o)
			testtext.Matches(t, text, "^FAIL: "+want, `\nswitch +\w pauses in`, `\(!\)`, "found by  "+p.Name+" on mine, depth-first")
			testtext.Matches(t, page, `enginetest.go:\d+`)
			if strings.Contains(text, "does not return") || strings.Contains(text, "panic") || strings.Contains(text, "safe") {
				t.Errorf("it tells of what has not happened:\n%s", text)
			}
		})
	}
}

func TestExamplesOfAQueue(t *testing.T) {
	for _, c := range []struct {
		bug, program string
		want         []string
	}{
		{"if", "only-third", []string{`^FAIL: StartRead\(\) returned 1 after the Commit at 3 had returned`,
			`program   A: Commit\(\) \|\| B: Commit\(\) \|\| C: Commit\(\) StartRead\(\)\n`,
			`Commit at 3 .*\n +apply\(3\) +engine_test.go:\d+\n`, `returns 1  \(!\)`, `Commit at 2 +is still running`}},
		{"gap", "only-gap", []string{`^FAIL: StartRead\(\) returned 3 before apply\(2\) had returned`}},
		{"signal", "only-queued", []string{`^FAIL: deadlock: \w waits for .*\s+.engine_test.go`, `does not return: waits`}},
		{"twice", "only-commit", []string{`^FAIL: the engine called apply a second time.*\n  in search.\(\*queue\).Commit`}},
		{"silent", "only-commit", []string{`^FAIL: the engine's Commit returned`, `Commit is at`, `returns  \(!\)`}},
		{"panic", "only-cached", []string{`^FAIL: panic: boom`, `EndRead\(0\) +does not return  \(!\)`}},
		{"high", "only-guard", []string{`^FAIL: Discardable\(\) returned 1, but a reader`,
			`Discardable is at engine_test.go:\d+. StartRead is at`, `Discardable\(\) +no lock or atomic +engine_test.go`}},
	} {
		t.Run(c.bug, func(t *testing.T) {
			p, _ := FindProgram(c.program)
			if o := search(t.Context(), queueWith(""), p, sched.Config{}); o.ended() || !o.Stats.Complete {
				t.Fatalf("without the bug: %+v", o)
			}
			open := queueWith(c.bug)
			text, _, file := printed(t, open, p, search(t.Context(), open, p, sched.Config{}))
			testtext.Matches(t, text, c.want...)
			stops := c.bug == "signal" || c.bug == "panic"
			if regexp.MustCompile(`does not return|panic[:"]`).MatchString(text) != stops {
				t.Errorf("it must tell of a hang or a panic only if there was one:\n%s", text)
			}

			// The file has the adapter's program, and its replay shows the same.
			if saved, _ := os.ReadFile(file); !regexp.MustCompile(`Retain|Begin`).Match(saved) {
				t.Errorf("saved:\n%s", saved)
			}
			r, err := replayFile(t, file, "xbench explore", []variants.Variant{{Name: "mine", New: open}})
			var replayed strings.Builder
			if err != nil || readable(r).WriteText(&replayed) != nil || !strings.HasPrefix(text, replayed.String()) {
				t.Errorf("%v; the replay:\n%s\nwant:\n%s", err, replayed.String(), text)
			}
		})
	}
}

// The minimiser must not start again after each operation that it has dropped. That takes four times as many executions.
func TestLongProgramIsMinimisedInFewExecutions(t *testing.T) {
	opened := 0
	open := func() core.Manager { opened++; return enginetest.Options{Bug: enginetest.LateRegistration}.New() }
	cfg := sched.Config{Strategy: sched.PCT, Bound: 2, Seed: 1, MaxExecutions: 100}
	text := strings.Repeat("OldestRequired ", 8) + "x=c.Begin; g=d.Retain || c.Commit(x) OldestRequired; Includes(g, x)"
	r, err := explore.Run(t.Context(), open, explore.Program{Text: text}, cfg)
	if err != nil || r.Violation == nil {
		t.Fatal(r, err)
	}
	if got := r.Violation.Program.Text; !strings.HasSuffix(text, got) || !strings.HasPrefix(got, "x=") || opened > 20_000 {
		t.Errorf("%s after %d executions", got, opened)
	}
}

func TestTimeIsKeptForMinimising(t *testing.T) {
	const budget = time.Minute
	jobs := (&plan{Subjects: []searchJob{{Variant: "mine"}}, Programs: explore.Programs[:3]}).Jobs()
	times := newTimetable(workerPool{Processes: 1, Budget: budget}, jobs)
	first := &jobs[times.take(time.Second)]
	times.ended(first, &outcome{Violation: &explore.Violation{Cut: true}})
	second := &jobs[times.take(time.Second)]
	times.ended(second, &outcome{Violation: new(explore.Violation)})
	third := &jobs[times.take(time.Second)]
	if first.Spare < budget/10 || second.Spare < budget/10 || second.Limit > afterFailure || third.Spare > afterFailure {
		t.Errorf("%+v", jobs)
	}
}

func TestThreadDoesNotPauseForItself(t *testing.T) {
	step := func(thread, op, line int) sched.Event {
		return sched.Event{Thread: thread, Op: op, Kind: "write", File: "m.go", Line: line}
	}
	r := explore.Report{Failure: "wrong", Ops: []explore.ReportOp{{Text: "Commit", Called: true, Returned: true}},
		Events: []sched.Event{step(0, 0, 1), step(0, -1, 1), step(0, 0, 2), step(0, -1, 2), step(1, -1, 9), step(0, 0, 3)}}
	var b strings.Builder
	_ = r.WriteText(&b)
	testtext.Matches(t, b.String(), "\n\nswitch    A pauses in Commit between m.go:2 and m.go:3, for B\n$")
}

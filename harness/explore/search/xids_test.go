//go:build sim

package search

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/harness/explore"
	"xidlab/internal/sched"
	"xidlab/internal/test/enginetest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testtext"
	"xidlab/variants"
)

// translations returns the programs that a variant with only sessions gets in addition.
func translations(t *testing.T) (programs []explore.Program) {
	plan := plan{Subjects: []searchJob{{Variant: "mine", SessionsOnly: true}, {Variant: "plain"}}, Programs: Programs()}
	written := len(plan.Jobs())
	plan.Translate = true
	seen, plain := map[string]bool{}, 0
	for _, j := range plan.Jobs() {
		if j.Variant == "plain" {
			plain++
		} else if strings.HasSuffix(j.Program.Name, "-in-sessions") {
			if p, err := FindProgram(j.Program.Name); err != nil || p != j.Program || seen[p.Text] {
				t.Errorf("%s: %v; it is a duplicate: %v", j.Program.Name, err, seen[p.Text])
			}
			programs, seen[j.Program.Text] = append(programs, j.Program), true
		}
	}
	if len(programs) < 200 || 2*plain != written {
		t.Fatalf("%d translations; the other variant has %d jobs instead of %d", len(programs), plain, written/2)
	}
	return programs
}

func TestJobsOfOneVariantDoNotDependOnTheOthers(t *testing.T) {
	programs := func(subjects ...searchJob) (names []string) {
		for _, j := range (&plan{Subjects: subjects, Programs: Programs(), Translate: true}).Jobs() {
			if j.Variant == "mine" {
				names = append(names, j.Program.Name)
			}
		}
		return names
	}
	mine := searchJob{Variant: "mine", SessionsOnly: true}
	alone, last := programs(mine), programs(searchJob{Variant: "plain"}, searchJob{Variant: "other", SessionsOnly: true}, mine)
	if len(alone) == 0 || !slices.Equal(alone, last) {
		t.Errorf("it has %d programs alone, and %d after other variants", len(alone), len(last))
	}
}

func TestTranslationsPassCorrectDesigns(t *testing.T) {
	opens := []opener{enginetest.Xids{InBegin: true, KeepsAborts: true}.New, enginetest.Options{Lists: true}.New}
	for _, v := range variants.SessionsOnly {
		opens = append(opens, v.Small)
	}
	for _, p := range translations(t) {
		for i, open := range opens {
			o := search(t.Context(), open, p, sched.Config{Strategy: sched.Random, MaxExecutions: 5})
			if o.failed() || o.NoVerdict != "" || len(o.Lacks) > 0 && !strings.Contains(p.Text, "CSN") {
				t.Errorf("%s on design %d: %+v\n%s", p.Name, i, o, p.Text)
			}
		}
	}
}

// A reopener gives a session its first snapshot again if no transaction has begun, and registers it after that test.
type reopener struct {
	core.SessionManager
	begun sched.Uint64
}

type reopened struct {
	core.Session
	m    *reopener
	used bool
}

func (m *reopener) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return &reopened{Session: m.SessionManager.Open(writeBack), m: m}
}

func (s *reopened) Begin() (core.Xid, error) { s.m.begun.Add(1); return s.Session.Begin() }

func (s *reopened) Retain() (core.Snapshot, error) {
	cached := s.used && s.m.begun.Load() == 0
	snap, err := s.Session.Retain()
	if s.used = true; cached {
		return core.NewSnapshot(nothing{}, core.None, 1, 1, 0), err
	}
	return snap, err
}

type nothing struct{ core.View }

func TestSessionThatReopensItsSnapshotFails(t *testing.T) {
	open := func() core.Manager {
		return core.SessionsOnly{Design: &reopener{SessionManager: enginetest.Xids{}.New().(core.SessionsOnly).Design}}
	}
	p, _ := FindProgram("session-reopen-in-sessions")
	text, page := shown(t, open, p)
	testtext.Matches(t, text, "invisible to a live guard", `Includes\(g\d, x\d\) shows the failure  \(!\)`)
	if invented := regexp.MustCompile(`does not return|panic|onerow|session\.go`); invented.MatchString(text + page) {
		t.Errorf("got:\n%s", text)
	}
}

// shown searches a program that must fail, and returns what explore prints and the body of its page.
func shown(t *testing.T, open opener, p explore.Program) (text, page string) {
	t.Helper()
	o := search(t.Context(), open, p, sched.Config{})
	if o.Violation == nil {
		t.Fatalf("%s finds no violation: %+v", p.Name, o)
	}
	o.Violation.Minimise(t.Context(), open, o.Config)
	var b strings.Builder
	failures := failures{Dir: t.TempDir(), Command: "xbench explore"}
	job := searchJob{Variant: "mine", Program: p}
	failures.Add(&job, &o)
	failures.Print(&b)
	for _, row := range interleaving(&job, &o, "xbench explore").Rows() {
		page += row.Note + "\n"
	}
	_, body, _ := strings.Cut(testfile.Read(t, failures.Dir+"/mine-"+p.Name+".html"), "<body>")
	return b.String(), page + body
}

func TestFailuresAreToldInTheCallsOfXids(t *testing.T) {
	const passed = `Horizon\(\) returned \d, but an open snapshot does not see xid \d`
	for _, c := range []struct {
		enginetest.Xids
		program, want string
	}{
		{enginetest.Xids{Bug: enginetest.OldestActive}, "only-scan",
			passed + `(?s).*Sees\(s\d, xid 1\).* false  \(!\)`},
		{enginetest.Xids{Bug: enginetest.LateXmin}, "only-guard", passed + `(?s).*pauses in Snapshot\(\)`},
		{enginetest.Xids{Bug: enginetest.LateXmin, InBegin: true}, "only-guard", passed + `(?s).*pauses in Begin\(\)`},
		{enginetest.Xids{Bug: enginetest.LateActive}, "only-begin",
			`Horizon\(\) returned \d, but xid \d has not ended`},
		{enginetest.Xids{Bug: enginetest.IdleZero}, "only-begin", `Horizon\(\) returned 0, but xid \d has committed`},
		{enginetest.Xids{Bug: enginetest.ShowsAborts, KeepsAborts: true}, "two-rollbacks-in-sessions",
			`A snapshot sees xid \d, which has aborted`},
	} {
		t.Run(string(c.Bug), func(t *testing.T) {
			p, _ := FindProgram(c.program)
			text, page := shown(t, c.New, p)
			testtext.Matches(t, text, "^FAIL: "+c.want, `xids\.go:\d+`)
			invented := regexp.MustCompile(`does not return|panic|onerow|session\.go|Retain|Includes|OldestRequired`)
			if word := invented.FindString(text + page); word != "" {
				t.Errorf("%q in:\n%s", word, text)
			}
		})
	}
}

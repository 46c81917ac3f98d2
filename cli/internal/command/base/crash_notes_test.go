package base

import (
	"slices"
	"testing"
	"time"

	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

func TestCrashKeepsWhatWasKnown(t *testing.T) {
	c := &managerCrash{variant: "mine", position: "/m/mine.go:7"}
	c.notes.Failed = map[string]string{"other": "misses a commit", "mine/n=1": "loses a row"}
	for variant, want := range map[string]string{
		"other": "misses a commit", "mine/n=1": "loses a row", "mine/n=2": "crashed at mine.go:7", "epoch": "",
	} {
		if got := c.violation(variant); got != want {
			t.Errorf("%s: got %q, want %q", variant, got, want)
		}
	}
	if c.leaveOutOfRun() {
		t.Error("a command without a run goes on")
	}

	chosen := evidence.DesignFacts{Family: "chosen"}
	rec, err := result.Create(t.TempDir(), measured.Run{Started: time.Unix(1e9, 0), Designs: evidence.Designs{
		{Variant: "epoch", Facts: chosen}, {Variant: "mine"}, {Variant: "mine/n=1", Facts: chosen},
		{Variant: "mine/n=2", Facts: chosen}, {Variant: "mine/n=3", Facts: chosen},
	}})
	if err != nil {
		t.Fatal(err)
	}
	rec.Update(func(st *measured.Stages) {
		st.Checks = []measured.Check{{Variant: "epoch", Operations: 1}, {Variant: "mine/n=3", Violation: "earlier"}}
	})
	if err := rec.Save(); err != nil {
		t.Fatal(err)
	}
	if c.notes.Results = rec.JSONPath(); !c.leaveOutOfRun() || c.leaveOutOfRun() {
		t.Error("the run must go on after the first crash of a variant, and only then")
	}
	r, err := result.Load(rec.JSONPath())
	if err != nil {
		t.Fatal(err)
	}
	if want := []measured.Check{
		{Variant: "epoch", Operations: 1}, {Variant: "mine/n=3", Violation: "earlier", Blocked: true},
		{Variant: "mine/n=1", Violation: "loses a row", Blocked: true},
		{Variant: "mine/n=2", Violation: "crashed at mine.go:7", Blocked: true},
	}; !slices.Equal(r.Checks, want) {
		t.Errorf("got the checks %+v", r.Checks)
	}
}

package main

import (
	"testing"

	ranking "xidlab/harness/verdict"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

// contest returns a made-up result of the step scorecard.
func contest() *measured.Run {
	run := scorecardtest.Run(scorecardtest.Three()...)
	run.Command = append(run.Command, "-variant=all", "-workload=all")
	return run
}

func TestScorecardKeys(t *testing.T) {
	run := contest()
	e := &engine{store: &store{files: []*file{{step: match(run.Command), run: run}}}}
	for key, want := range map[string]string{
		"score store epoch": "1.50", "score store epoch over=sharded": "1.20", "endured tail epoch in=scorecard": "12.0" + nbsp + "µs",
		"swept tpc-b/ops=1 epoch in=scorecard": "1.50", "swept tpc-b/ops=1 epoch threads=3 in=scorecard": "",
		"score speed epoch": "", "score store nobody": "",
	} {
		if v, err := e.eval(key); v.text != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v; want %q", key, v.text, err, want)
		}
	}
}

func TestCurveKeys(t *testing.T) {
	run := contest()
	for work, gain := range map[string]float64{"0": 2.5, "20us": 1.25} {
		for variant, speed := range map[string]float64{"rwmutex": 1, "epoch": gain, "sharded": 1.1} {
			run.Work = append(run.Work, scorecardtest.Row(variant, "ycsb-a", 2, 9, speed, measured.Param{Key: "work", Value: work}))
		}
	}
	e := &engine{store: &store{files: []*file{{step: match(run.Command), run: run}}}}
	for key, want := range map[string]string{
		"work=0 epoch": "2.50", "work=20us epoch": "1.25", "work=20us sharded": "1.10",
		"work=20us epoch interval": "1.25 to 1.25",
		"work=5us epoch":           "", "epoch": "", "work=0 nobody": "",
	} {
		if v, err := e.eval("curve " + key); v.text != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v; want %q", key, v.text, err, want)
		}
	}
	for _, part := range e.store.files[0].card.Values {
		x := part.Line("epoch").Speedup
		x.Lo, x.Median, x.Hi = 1.1, 1.2, 1.4
	}
	for end, want := range map[string]string{"": "1.20", "interval": "1.10 to 1.40"} {
		if v, err := e.eval("curve work=20us epoch " + end); err != nil || v.text != want {
			t.Errorf("%q of a wide interval: %q, %v", end, v.text, err)
		}
	}
	run.Busy = true
	if v, err := e.eval("curve work=0 epoch"); err != nil || v.doubt == "" {
		t.Errorf("the figure of a busy machine is %q, %v", v.text, err)
	}
}

func TestSplitKeys(t *testing.T) {
	run := scorecardtest.Run(scorecardtest.Three()...)
	e := &engine{store: &store{files: []*file{{step: match(run.Command), run: run}}}}
	if v, err := e.eval("split store epoch"); err == nil {
		t.Errorf("a run without the costless manager gives %q", v.text)
	}
	e.store.files[0].card.Line("epoch").Split = &ranking.Split{Store: 400, Manager: 200, Waiting: 100}
	for part, want := range map[string]float64{"store": 400, "manager": 200, "waiting": 100, "headroom": 1.75} {
		if v, err := e.eval("split " + part + " epoch"); err != nil || v.num != want {
			t.Errorf("%s: %v, %v; want %v", part, v.num, err, want)
		}
	}
}

package main

import (
	"testing"

	"xidlab/internal/test/scorecardtest"
)

func TestScorecardKeys(t *testing.T) {
	run := scorecardtest.Run(scorecardtest.Three()...)
	e := &engine{store: &store{files: []*file{{step: match(run.Command), run: run}}}}
	for key, want := range map[string]string{
		"score store epoch": "1.50", "score store epoch rival": "1.20", "endured tail epoch in=scorecard": "12.0" + nbsp + "µs",
		"swept tpc-b/ops=1 epoch rival in=scorecard": "1.20", "swept tpc-b/ops=1 epoch threads=3 in=scorecard": "",
		"score speed epoch": "", "score store nobody": "",
	} {
		if v, err := e.eval(key); v.text != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v; want %q", key, v.text, err, want)
		}
	}
}

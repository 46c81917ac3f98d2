package main

import (
	"slices"
	"strings"
	"testing"

	ranking "xidlab/harness/verdict"
	"xidlab/harness/verdict/scaling"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/stats"
	"xidlab/internal/test/scorecardtest"
)

// TestAnswers changes the stored results behind the README's table. TestTexts checks the table of the unchanged ones.
func TestAnswers(t *testing.T) {
	s, err := openStore("../" + defaultResults)
	if err != nil {
		t.Fatal(err)
	}
	e := &engine{store: s, compared: map[string]bool{}}
	table := func() (value, error) { return e.eval(`table answers "Answers."`) }
	of := func(step string) *file {
		f, err := s.find(step)
		if err != nil {
			t.Fatal(err)
		}
		return f
	}
	v, err := table()
	if err != nil || strings.Contains(v.text, "†") {
		t.Fatalf("%v\n%s", err, v.text)
	}
	for step := range strings.FieldsSeq("scorecard patterns predict badger padding rivals trace endurance thousand") {
		if !slices.Contains(v.from, of(step).path) {
			t.Errorf("the sources %v lack the result of %s", v.from, step)
		}
	}

	// Each swap turns one loss of epoch into something else, and a second call undoes that.
	high, trace := 1.01, of("trace").lines
	card, _, err := e.card("endurance")
	if err != nil {
		t.Fatal(err)
	}
	epoch, lock := card.Line("epoch").Endurance, card.Line("rwmutex").Endurance
	for key, swap := range map[string]func(){
		"EqualCalls": func() {
			i := slices.IndexFunc(trace, func(l benchmarkLine) bool { return l.name == "EqualCalls/epoch/hekaton" })
			trace[i].values["high"], high = high, trace[i].values["high"]
		},
		"endured max":  func() { epoch.Latency, lock.Latency = lock.Latency, epoch.Latency },
		"endured heap": func() { epoch.PeakHeap, lock.PeakHeap = lock.PeakHeap, epoch.PeakHeap },
	} {
		swap()
		if _, err := table(); err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("without the loss in %s: %v", key, err)
		}
		swap()
	}

	// The worst case is quoted only if it is a clear loss of epoch.
	worst := &ranking.Figure{Of: "epoch", Over: "lock", Summary: stats.Summary{Median: 0.5, Lo: 0.4, Hi: 0.6}}
	worst.Cases = []*measured.Row{{Workload: "w", Threads: 2}}
	const loss = "is 0.50× (0.40 to 0.60) the throughput of `lock`, on `w` with 2 threads."
	unclear, other := *worst, *worst
	unclear.Hi, other.Of = 1, "osic"
	for _, outside := range []*ranking.Figure{nil, &unclear, &other, worst} {
		of("scorecard").card.Outside = outside
		v, err := table()
		if quoted := outside == worst; err != nil || strings.Contains(v.text, "worst case") != quoted ||
			strings.Contains(v.text, loss) != quoted {
			t.Errorf("with the worst case %+v: %v\n%s", outside, err, v.text)
		}
	}

	of("scorecard").run.Busy = true
	v, err = table()
	if err != nil || strings.Count(v.text, "×†") != 1 || !strings.Contains(v.text, "\n† Unreliable") {
		t.Errorf("the figures of a busy machine: %v\n%s", err, v.text)
	}
	s.files = slices.DeleteFunc(s.files, func(f *file) bool { return f.step.name == "badger" })
	if _, err := table(); err == nil || !strings.Contains(err.Error(), "no result of badger") {
		t.Errorf("without a result: %v", err)
	}
}

func TestHeadlineIsTheFirstSentence(t *testing.T) {
	run := scorecardtest.Run(scorecardtest.Three()...)
	f := &file{step: match(run.Command), run: run}
	e := &engine{store: &store{files: []*file{f}}}
	shown := func(part string) string {
		v, err := e.eval("output " + part + " in=default")
		if err != nil {
			t.Fatal(err)
		}
		return strings.TrimSuffix(v.text, "```")
	}
	headline := shown("headline")
	if !strings.HasPrefix(shown("summary"), headline) || !strings.Contains(headline, "Choose epoch: it has") ||
		strings.Count(headline, ".\n") != 1 {
		t.Errorf("the headline is\n%s", headline)
	}
	f.card.Gain.Unreliable = true
	if got := shown("headline"); !strings.Contains(got, "unreliable") {
		t.Errorf("the headline of disturbed samples is\n%s", got)
	}
}

func TestReach(t *testing.T) {
	p := &evidence.Prediction{Machine: evidence.Profile{Name: "chip"}}
	for i, rate := range []float64{1, 2, 2, 2, 2} {
		p.Curves = append(p.Curves, evidence.Curve{Variant: []string{"lock", "x", "y", "z", "other"}[i], Workload: "w",
			Work: 20_000, Points: []evidence.Point{{Cores: 1, Rate: 1}, {Cores: 2, Rate: rate}}})
	}
	f := &file{step: &plan[slices.Index(order(), "predict")], evidence: &evidence.File{Prediction: p}}
	e := &engine{store: &store{files: []*file{f}}}
	const want = "Predicted at 20 µs on chip: `lock` stops scaling at 1 core; `x`, `y` and `z` scale to 2 cores."
	if v, err := e.eval("reach w lock,x,y,z"); err != nil || v.text != want {
		t.Errorf("%q, %v", v.text, err)
	}
	own := testing.AllocsPerRun(10, func() { _, _ = e.reach(&call{args: []string{"w", "lock,x,y,z"}}, style{}) })
	if needed := testing.AllocsPerRun(10, func() { scaling.Answer(scaling.Machines(p, "w")[0]) }); own > 1.5*needed {
		t.Errorf("%v allocations, but the sentence alone takes %v", own, needed)
	}
	for _, key := range []string{"reach w", "reach v x", "reach w x,nobody"} {
		if v, err := e.eval(key); err == nil {
			t.Errorf("%s: %q", key, v.text)
		}
	}
}

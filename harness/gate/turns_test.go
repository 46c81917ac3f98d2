package gate

import (
	"fmt"
	"testing"
	"time"
)

// Contention makes the working tree slower only in the blocks whose threads run side by side.
func TestThreadsThatTakeTurns(t *testing.T) {
	for _, c := range []struct {
		busy                string // the blocks repeat this pattern, in which the threads take turns at each x
		contention, general float64
		budget              time.Duration
		want                string
	}{
		{"x", 3, 0, ample, "INCONCLUSIVE after 25: .*contention was not measured"},
		{"x", 3, 0, time.Second, "INCONCLUSIVE after 8: .*contention was not measured"},
		{"xxxxxxx.", 3, 0, ample, "INCONCLUSIVE after 25: .*contention was not measured"},
		{"x", 0, 0.3, ample, "FAIL"},
		{"x...", 3, 0, ample, "FAIL"},
		{"x.", 0, 0, ample, "PASS after 14"},
		{"xxxxxxxxx.......", 0, 0, ample, "PASS after 16"},
		{".", 0, 0, ample, "PASS after 7"},
	} {
		samples := 0
		cfg, s := modelled(1, 0, c.budget, func(side Side, _ float64) Slice {
			turns := c.busy[samples/sliceCount%len(c.busy)] == 'x'
			slowdown := c.general
			if !turns {
				slowdown += c.contention
			}
			samples++
			return Slice{Nanoseconds: 1000 * (1 + float64(side)*slowdown), TookTurns: turns && samples%sliceCount == 2}
		})
		s.Subjects[0].Long = LongSamples{}
		r := finish(t, cfg, s)[0]
		matches(t, fmt.Sprintf("%s: %s after %d: %s", c.busy, r.Verdict, r.First.N, r.Reason), ": "+c.want)
	}
}

func TestWhichSamplesTookTurns(t *testing.T) {
	b := Benchmark{Package: "p", Bench: "BenchmarkX/sub", CPUs: 2}
	idle, busy := load{available: 100, cpus: 2}, load{available: 100, external: 50, cpus: 2}
	starts := map[string]goroutineUse{"BenchmarkX": {starts: true}}
	for name, c := range map[string]struct {
		candidate candidate
		traced    map[string]goroutineUse
		loads     []load
		want      bool
	}{
		"no trace":           {candidate{}, nil, []load{busy}, true},
		"failed trace":       {candidate{untraced: true}, map[string]goroutineUse{}, []load{busy}, true},
		"concurrent":         {candidate{concurrent: true}, map[string]goroutineUse{}, []load{busy}, true},
		"starts goroutines":  {candidate{}, starts, []load{busy}, true},
		"serial":             {candidate{}, map[string]goroutineUse{}, []load{busy}, false},
		"a tick is missing":  {candidate{}, nil, []load{idle, idle, idle, busy}, false},
		"the load has begun": {candidate{}, nil, []load{idle, idle, idle, idle, idle, idle, busy, busy, busy}, true},
		"the load has ended": {candidate{}, nil, []load{busy, busy, busy, idle}, false},
	} {
		e, got := &Experiment{candidates: map[Benchmark]*candidate{b: &c.candidate}}, false
		e.facts("p").goroutines = c.traced
		for _, l := range c.loads {
			got = e.tookTurns(b, l)
		}
		if got != c.want {
			t.Errorf("%s: got %v", name, got)
		}
	}
}

// -disturbed would give a parallel benchmark no verdict either.
func TestAdviceOnLoad(t *testing.T) {
	for cpus, want := range map[int]string{1: "machine, or add -disturbed$", 2: "use a quieter machine$"} {
		b := &Subject{Benchmark: Benchmark{CPUs: cpus}, First: []Block{{Slices: []Slice{{Disturbed: crowded}}}}}
		matches(t, defaultRule(1).Final(b).causes[0], want)
	}
}

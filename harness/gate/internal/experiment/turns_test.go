package experiment

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/testtext"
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
		testtext.Matches(t, fmt.Sprintf("%s: %s after %d: %s", c.busy, r.Verdict, r.First.N, r.Reason), ": "+c.want)
	}
}

func TestLongSamplesThatTakeTurns(t *testing.T) {
	for want, m := range map[string]model{
		"^PASS unchecked .*threads took turns":               unchanged,
		"^FAIL agreed ":                                      slower,
		"^FAIL decided ":                                     periodicWork,
		"^INCONCLUSIVE disputed contention was not measured": lazyTable,
	} {
		cfg, s := modelled(1, 0, ample, func(side Side, n float64) Slice {
			sample := m(side, n)
			sample.TookTurns = n > 30_000
			return sample
		})
		r := finish(t, cfg, s)[0]
		testtext.Matches(t, fmt.Sprint(r.Verdict, " ", r.Long.Status, " ", r.words()), want)
	}
}

func TestWhichSamplesTookTurns(t *testing.T) {
	idle, busy := load{available: 100, cpus: 2}, load{available: 100, external: 40, cpus: 2}
	for name, c := range map[string]struct {
		cpus  int
		loads []load
		want  bool
	}{
		"two threads":        {2, []load{busy}, true},
		"one thread":         {1, []load{{available: 100, external: 100, cpus: 1}}, false},
		"a tick is missing":  {2, []load{idle, idle, idle, busy}, false},
		"the load has begun": {2, []load{idle, idle, idle, idle, idle, idle, busy, busy, busy, busy}, true},
		"the load has ended": {2, []load{busy, busy, busy, idle}, false},
	} {
		b := Benchmark{CPUs: c.cpus}
		e, got := &Experiment{candidates: map[Benchmark]*candidate{b: {}}}, false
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
		b.First = append(b.First, b.First[0], Block{Slices: make([]Slice, sliceCount)})
		for _, block := range b.First {
			for i := range block.Slices {
				block.Slices[i].Nanoseconds, block.Slices[i].Metrics = 1, "1 q"
			}
		}
		b.Units = map[string]Unit{"q": {Better: Lower}}
		testtext.Matches(t, strings.Join(defaultRule(1).final(b, 0).causes, "; "), "^[^;]*"+want) // the metric has the same cause
	}
}

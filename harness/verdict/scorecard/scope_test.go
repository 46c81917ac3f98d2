package scorecard

import (
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

func TestAFigureIsNeverQuotedWithoutSamples(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 epoch=2")
	r.Designs = append(r.Designs, evidence.Design{Variant: "mine", Source: "hash"})
	r.Rows, r.Endurance = rows("short 2 rwmutex=1 epoch=6 mine=2"), []measured.Endurance{{Variant: "mine", Grows: true}}
	says(t, answer(r), "epoch has 3.00× the throughput of mine when measured with sessions.|! 0×")
	r.Rows = rows("short 2 rwmutex=1 epoch=6; a 2 mine=2")
	says(t, answer(r), "!throughput of mine")
}

func TestADesignWithoutTheStoreLeavesTheOthersTheirRanking(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 sharded=3 epoch=2")
	r.Designs = append(r.Designs, evidence.Design{Variant: "mine", Source: "hash"})
	r.Rows = rows("short 2 rwmutex=1 sharded=2 epoch=6 mine=4; a 2 rwmutex=1 sharded=1 epoch=6 mine=6")
	r.Work = storeRows("ycsb-a/work=20us 2 rwmutex=1 sharded=1.2 epoch=1.1")
	says(t, flatText(r), "Choose sharded: it has 3.00×|1.20× (±0%) with 20 µs|There is no speed-up for mine|"+
		"sharded has 0.50× (±0%) the throughput of mine when measured with sessions.")
	r.Facts.Baseline = "mine"
	says(t, flatText(r), "Choose sharded: it has 0.50× (±0%) the throughput of mine when measured with sessions|cover only "+
		"a part")
}

// The interval over the baseline alone would show a lead, but that of a ranking of nine variants does not.
func TestTheHeadlineAgreesWithTheCurve(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 epoch=3")
	r.Work = storeRows("ycsb-a/work=20us 2 rwmutex=1 a=0.5 b=0.5 c=0.5 d=0.5 e=0.5 f=0.5 g=0.5 epoch=1,1.2,1.2,1.2")
	says(t, flatText(r), "but no clear lead (1.20±0%) with 20 µs|At work=20us, choose epoch or rwmutex")
}

func TestOneOutlierMakesNoTie(t *testing.T) {
	nine := func(speeds string) *measured.Run {
		r := namedRun("a 2 rwmutex=0.1 b=0.1 c=0.1 d=0.1 e=0.1 sharded=2 epoch=" + speeds)
		for i := range r.Rows {
			r.Rows[i].Slices = r.Rows[i].Slices[:9]
		}
		return r
	}
	says(t, answer(nine("1,7,7,7,7,7,7,7,7")), "Choose epoch: |!sharded and epoch")
	says(t, answer(nine("1,1,7,7,7,7,7,7,7")), "Choose epoch or sharded: |cannot tell")
	says(t, answer(nine("1,2.4,2.4,2.4,2.4,2.4,2.4,2.4,2.4")), "Choose epoch or sharded: ")

	r := namedRun("a 2 rwmutex=2 epoch=1,7,7,7,7,7")
	for i := range r.Rows {
		r.Rows[i].Slices = r.Rows[i].Slices[:6]
	}
	says(t, answer(r), "Choose epoch: ")
}

func TestASweepNamesItsWorkers(t *testing.T) {
	r := ownMixRun("ycsb-a/flush=0 16 rwmutex=1 epoch=3; ycsb-a/flush=0 256 rwmutex=1 epoch=2; "+
		"ycsb-a/flush=1ms 16 rwmutex=1 epoch=1.04; ycsb-a/flush=1ms 256 rwmutex=1 epoch=2.24", "flush")
	says(t, answer(r), "(measured with 256 workers on 2 CPUs)|!3.00×|"+
		"it has 2.24× (±0%) the throughput of rwmutex, but 1.04× (±0%) with 16 workers.")
}

func TestTheWorstCaseIncludesTheSlowVariants(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 a=1 b=0.1 c=2.9 epoch=3; mix 8 rwmutex=1 a=1 b=6 c=2.9 epoch=3")
	says(t, answer(r), "At worst in the store, epoch has 0.50× (±0%) the throughput of b (mix, 8 workers).")
	for i := range r.Store {
		r.Store[i].Slices = r.Store[i].Slices[:5]
	}
	says(t, answer(r), "epoch leads|!At worst") // the lowest case has no interval
}

func TestLoadMarksOnlyItsSamples(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 epoch=2")
	mark := func(samples int) { // the workers of the store also wait on an idle machine
		for _, row := range r.Store {
			for i := range row.Slices {
				row.Slices[i].Contamination.CoRun, row.Slices[i].Busy = 0.7, i < samples
			}
		}
	}
	r.Busy, r.Facts.MarksLoad = true, true
	mark(11)
	says(t, flatText(r), "Warning: The machine was busy during a part of the run|!unreliable|!?2.00")
	mark(12)
	says(t, flatText(r), "These figures are unreliable, because the machine was busy.|?2.00|!a part of the run")
	mark(0)
	r.Facts.MarksLoad = false // as in 0.7.0
	says(t, flatText(r), "These figures are unreliable, because the machine was busy.|?2.00")
}

// respond gives a row response times at a rate. Its samples have a p50 of 20 µs, and take the p99s in turn.
func respond(row *measured.Row, rate, pooled float64, p99s ...float64) {
	latency := func(p99 float64) measured.Latency {
		return measured.Latency{Quantiles: []measured.Quantile{{Q: 0.5, Nanoseconds: 20e3},
			{Q: 0.99, Nanoseconds: 1e3 * p99}}}
	}
	r := measured.Response{Rate: rate, Requests: 2, Latency: latency(pooled), Slices: row.Slices[:1]}
	for i := range 9 {
		r.Samples = append(r.Samples, latency(p99s[i%len(p99s)]))
	}
	row.Unit, row.Responses = "commit", append(row.Responses, r)
}

func TestResponseTimes(t *testing.T) {
	r := ownMixRun("ycsb-a 2 rwmutex=1 epoch=2", "")
	base, epoch := &r.Rows[0], &r.Rows[1]
	for _, row := range []*measured.Row{base, epoch} {
		respond(row, 0, 7, 7) // the closed loop
	}
	respond(epoch, 5e4, 100, 90, 100, 110)
	respond(base, 5e4, 900, 200) // one stall
	respond(epoch, 6e4, 100, 10, 100, 300)
	respond(base, 6e4, 100, 10, 100, 300)
	respond(epoch, 15e5, 100, 100)
	respond(base, 15e5, 100, 100)
	base.Responses[3].Unserved = 1
	respond(epoch, 9e9, 100, 100)
	respond(base, 9e9, 100, 100)
	says(t, flatText(r), "At 50.0k commits/s, the response time p50 is 20 µs ±0% with epoch and 20 µs ±0% with "+
		"rwmutex; "+
		"p99 is 100 µs ±10% with epoch and too noisy with rwmutex. At 60.0k|with rwmutex; p99 is too noisy. At 1.50M|"+
		"p99 is 100 µs ±0% with epoch and overloaded with rwmutex.|At 9.00G commits/s, rwmutex and epoch cannot keep "+
		"up.|"+
		"p50 p99 check epoch 2.00±0% 2.00M 20 µs ±0% 100 µs ±10% - rwmutex 1.00 1.00M 20 µs ±0% too noisy -|"+
		"p50, p99: ycsb-a at 50.0k commits/s from 2 clients, in requests of 1; unpinned, gc ballast.|!7 µs")
	epoch.Responses[1].Slices = []measured.Slice{{Ops: 1e6, Seconds: 1, Busy: true}}
	says(t, flatText(r), "2.00M too noisy too noisy")
	base.Responses = base.Responses[2:]
	says(t, flatText(r), "rwmutex 1.00 1.00M - - -|At 50.0k commits/s, the response time p50 is too noisy;")

	r = defaultRun("mix 2 rwmutex=1 epoch=2")
	r.Rows, r.Clients = rows("a 2 rwmutex=1 epoch=2"), storeRows("ycsb-a 64 rwmutex=1 epoch=2")
	for i := range 2 {
		respond(&r.Rows[i], 5e4, 7, 7)
		respond(&r.Clients[i], 5e4, 300, 300)
	}
	says(t, answer(r), "p99 is 300 µs ±0% with epoch")
	for i := range 2 {
		r.Rows[i].Responses, r.Clients[i].Responses[0].Samples = nil, nil // without -rate
	}
	says(t, flatText(r), "!p50|300 µs")
}

func TestTextWrapsAtItsWidth(t *testing.T) {
	text := Text(verdict.Decide(defaultRun("mix 2 rwmutex=1 hekaton=2 epoch=2")), false, 60)
	if slices.ContainsFunc(strings.Split(text, "\n"), func(line string) bool { return format.Width(line) > 60 }) {
		t.Error(text)
	}
}

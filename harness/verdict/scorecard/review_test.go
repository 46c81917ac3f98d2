package scorecard

import (
	"math"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/measured"
	"xidlab/internal/test/scorecardtest"
)

func TestDefaultOutput(t *testing.T) {
	const want = `Choose epoch: it has 2.00× the throughput of rwmutex on 2 CPUs when a transaction takes 1 µs, but no
  clear lead (1.05±0%) with 20 µs more work.
Shards give 1.60× over one lock, and epochs 1.25× over shards. A costless manager gives 1.25× over
  epoch.
With 64 goroutines, epoch needs 27 MiB against 3 MiB; its slowest transaction takes 810 ms against
  30 ms.
More cores: xbench predict -variant rwmutex,sharded,epoch -workload session-guarded/work=20us
Further designs were not measured: add -variant all.

variant  speed-up over rwmutex  commits/s
epoch                  2.00±0%      2.00M
sharded                1.60±0%      1.60M
rwmutex                   1.00      1.00M
In-memory ycsb-a, tpc-b; 2 and 256 workers.
All passed checks, which are no proof. More with -details.
`
	const others = 10 // words: the third workload, the expected duration and the paths
	if got := Text(verdict.Decide(scorecardtest.Review(2)), false, 100); got != want || len(strings.Fields(got))+others > 130 {
		t.Errorf("%d words:\n%s", len(strings.Fields(got)), got)
	}
}

func TestTitlesOfTheSlides(t *testing.T) {
	r := scorecardtest.Review(2)
	titles := func() string {
		v := verdict.Decide(r)
		return strings.Join([]string{ChoiceTitle(v), ThreadsTitle(v), SplitTitle(v), PaddingTitle(v), TailTitle(v)}, "\n")
	}
	const want = `Choose epoch: it has 2.00× the throughput of rwmutex, but no clear lead (1.05±0%) with 20 µs more work
On 2 pinned threads, epoch alone has 2.00× the throughput of rwmutex
The manager's share of a commit is 20 % with epoch and 60 % with rwmutex. A costless manager gives 1.25× over epoch
The pool's padding pays: 2.00× the autocommit writes on 2 threads
epoch against rwmutex: p99.9 is 2 ms against 6 ms, the slowest transaction 810 ms against 30 ms, and the heap 27 MiB against 3 MiB`
	if got := titles(); got != want {
		t.Error(got)
	}
	r.Facts.Baseline = "sharded"
	says(t, titles(), "1.25× the throughput of sharded|36 % with sharded|27 MiB against 12 MiB|!rwmutex")
	r.Facts.Baseline = "epoch"
	says(t, titles(), "but no clear difference|epoch against sharded|27 MiB against 12 MiB|!unreliable|!busy")
	r.Busy = true
	eachSample(slices.Concat(r.Rows, r.Store, r.Padding), func(s *measured.Slice) { s.Busy = true })
	if text := titles(); strings.Count(text, "unreliable)") != 4 || !strings.HasSuffix(text, "(the machine was busy)") {
		t.Error(text)
	}
	r = scorecardtest.Review(2)
	for speeds, want := range map[string]string{"1.02": "makes little difference", "2": "costs throughput", "0.5,1,2": "cannot tell"} {
		r.Padding = rows("autocommit 2 epoch=1 epoch/padding=false=" + speeds)
		says(t, titles(), want)
	}
	r = scorecardtest.Review(1)
	says(t, titles(), "One CPU cannot show whether the pool's padding pays: 1.00× the autocommit writes on 1 thread")
}

// Each workload counts once on both sides of the ratio, even if it has fewer cases than another.
func TestHeadroomWithUnequalWorkloads(t *testing.T) {
	r := scorecardtest.Review(2)
	want, last := verdict.Decide(r).Headroom.Median, r.Store[len(r.Store)-1]
	r.Store = slices.DeleteFunc(r.Store, func(row measured.Row) bool { return row.Workload == last.Workload && row.Threads == last.Threads })
	eachSample(slices.DeleteFunc(slices.Clone(r.Store), func(row measured.Row) bool { return row.Workload != last.Workload }),
		func(s *measured.Slice) { s.Seconds *= 10 })
	if got := verdict.Decide(r).Headroom.Median; math.Abs(got/want-1) > 1e-9 {
		t.Errorf("the headroom is %v, want %v", got, want)
	}
}

func TestSplit(t *testing.T) {
	r := scorecardtest.Review(2)
	check := func(about string, want map[string]verdict.Split) {
		t.Helper()
		for variant, want := range want {
			got := verdict.Decide(r).Line(variant).Split
			if math.Abs(got.Store-want.Store)+math.Abs(got.Manager-want.Manager)+math.Abs(got.Waiting-want.Waiting) > 1e-6 {
				t.Errorf("%s: %s has %+v, want %+v", about, variant, got, want)
			}
		}
	}
	edit := func(variant string, change func(*measured.Slice)) {
		eachSample(slices.DeleteFunc(slices.Clone(r.Store), func(row measured.Row) bool { return row.Variant != variant }), change)
	}
	check("as measured", map[string]verdict.Split{
		"rwmutex": {Store: 800, Manager: 700, Waiting: 500}, "sharded": {Store: 800, Manager: 450}, "epoch": {Store: 800, Manager: 200},
	})
	edit(measured.Reference, func(s *measured.Slice) { s.Running = 1.5 })
	edit("sharded", func(s *measured.Slice) { s.Running = 3 }) // the vacuum has found a spare CPU
	check("with an idle floor", map[string]verdict.Split{
		"rwmutex": {Store: 800, Manager: 900, Waiting: 300}, "sharded": {Store: 800, Manager: 450},
	})
	edit("epoch", func(s *measured.Slice) { s.Running = 1 })
	check("with more waiting than the floor saves", map[string]verdict.Split{"epoch": {Store: 800, Waiting: 200}})
	edit("epoch", func(s *measured.Slice) { s.Running = 2 })
	edit(measured.Reference, func(s *measured.Slice) { s.Running, s.Seconds = 2, 2*s.Seconds })
	check("with a slow floor", map[string]verdict.Split{"epoch": {Store: 1000}})
	says(t, answer(r), "A costless manager gives no further gain.")

	if !verdict.Decide(r).KnowsWaiting {
		t.Error("the run has CPU times")
	}
	eachSample(r.Store, func(s *measured.Slice) { s.Running = 0 })
	if check("without CPU times", map[string]verdict.Split{"rwmutex": {Store: 1600, Manager: 400}}); verdict.Decide(r).KnowsWaiting {
		t.Error("the run has no CPU times")
	}
	r.Store = r.Store[:len(r.Store)-1]
	if v := verdict.Decide(r); v.Headroom != nil || v.Leader.Split != nil {
		t.Error("a floor that lacks a case gives a split")
	}
}

func TestThreadsAreThoseOfAGuardedTransaction(t *testing.T) {
	r := scorecardtest.Review(2)
	for _, row := range r.Rows {
		row.Workload = "session-txn"
		r.Rows = slices.Insert(slices.Clone(r.Rows), 0, row)
	}
	if got := verdict.Decide(r).Alone.Cases[0].Workload; got != "session-guarded" {
		t.Error(got)
	}
}

func TestTheFloorIsNeverRanked(t *testing.T) {
	eachVerdict(t, func(t *testing.T, _ *measured.Run, v *verdict.Verdict) {
		says(t, Text(v, true, 100)+Matrices(v.Run), "!"+measured.Reference)
	})
}

func TestStepsMultiplyToTheGain(t *testing.T) {
	seen := 0
	eachVerdict(t, func(t *testing.T, _ *measured.Run, v *verdict.Verdict) {
		if v.Steps == nil {
			return
		}
		seen++
		gain := v.Line("epoch").Rate / v.Line("rwmutex").Rate
		if a, b := v.Steps[0], v.Steps[1]; a.Of+b.Over != "shardedsharded" || math.Abs(a.Median*b.Median/gain-1) > 1e-9 {
			t.Errorf("the steps are %+v and %+v, and the gain is %v", a, b, gain)
		}
	})
	if seen == 0 {
		t.Error("no run has steps")
	}
}

func TestALossIsQuotedBesideTheSteps(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 sharded=2 epoch=3; mix 8 rwmutex=1 sharded=2 epoch=3")
	r.Facts.Brief = true
	says(t, answer(r), "Shards give 2.00× over one lock, and epochs 1.50× over shards.|!At worst|!Further designs")
	r.Rows = rows("short 2 rwmutex=1 sharded=2 epoch=1")
	says(t, answer(r), "elsewhere 0.50× (±0%) that of sharded (short)")
}

func TestEqualBytesAreNotQuoted(t *testing.T) {
	r := namedRun("a 2 rwmutex=1 epoch=2")
	r.Rows[0].BytesPerOp, r.Rows[1].BytesPerOp, r.Rows[0].GCPause = 8, 8, 1e4
	says(t, answer(r), "Go GC pauses take|!allocates")
}

package scorecard

import (
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/measured"
)

// withCPUTime gives the rows 1, 2, 3 µs and so on.
func withCPUTime(r *measured.Run) *measured.Run {
	for _, rows := range [][]measured.Row{r.Rows, r.Store} {
		for i := range rows {
			rows[i].Metrics = []measured.Metric{{Name: "cpu-ns/op", Value: 1000 * float64(i+1)}}
		}
	}
	return r
}

func TestCPUTimeOfACommit(t *testing.T) {
	const opening = "The CPU time of a commit with rwmutex is "
	for text, want := range map[string]string{
		"ycsb-a 2 epoch=2 rwmutex=1":                             opening + "2 µs.",
		"ycsb-a 2 rwmutex=1":                                     opening + "1 µs.",
		"ycsb-a 1 rwmutex=1 epoch=2; ycsb-a 2 rwmutex=1 epoch=2": opening + "3 µs.",
		"ycsb-a 2 rwmutex=1 epoch=2; tpc-b 2 rwmutex=1 epoch=2":  opening + "1 µs on ycsb-a and 3 µs on tpc-b.",
		"ycsb-a/flush=1ms 2 rwmutex=1 epoch=2":                   "!CPU time",
	} {
		says(t, answer(withCPUTime(ownMixRun(text, ""))), want)
	}
	sweep := ownMixRun("ycsb-a/work=0 2 rwmutex=1 epoch=2; ycsb-a/work=9us 2 rwmutex=1 epoch=2", "work")
	says(t, answer(withCPUTime(sweep)), opening+"1 µs. At work=9us|"+opening+"3 µs.|!µs on")
	says(t, answer(ownMixRun("ycsb-a 2 rwmutex=1 epoch=2", "")), "!CPU time")
	says(t, answer(withCPUTime(defaultRun("ycsb-a 2 rwmutex=1 epoch=2"))), "!CPU time")
}

func TestATieOnFewCPUsNamesThePrediction(t *testing.T) {
	const command, none = "More cores: xbench predict -variant rwmutex,epoch -workload session-guarded/work=", "!predict"
	on := func(cpus int, r *measured.Run) string {
		r.Facts.Procs, r.Env.Allowed, r.Env.Online = cpus, "0-63", "0-63"
		return answer(r)
	}
	for text, want := range map[string]string{
		"ycsb-a/work=35us 8 rwmutex=1 epoch=1":           command + "35us",
		"ycsb-a 8 rwmutex=1 epoch=1":                     command + "20us",
		"ycsb-a/work=35us 8 rwmutex=1 epoch=2":           none,
		"ycsb-a/work=35us 8 rwmutex=2 epoch=1":           none,
		"ycsb-a/work=35us 8 rwmutex=1 epoch=2 hekaton=2": none,
		"ycsb-a/flush=1ms 8 rwmutex=1 epoch=1":           none,
		"ycsb-a 8 sharded/shards=4=1 sharded=1":          "-variant sharded/shards=4,sharded -",
		"ycsb-a 8 rwmutex=1 epoch/block=8=1":             "More cores: xbench predict -variant rwmutex,epoch/block=8 -",
		"ycsb-a/reads=100 8 rwmutex=1 epoch=1":           "More cores, if every transaction writes: xbench predict -",
	} {
		says(t, on(8, ownMixRun(text, "")), want)
	}
	says(t, on(2, namedRun("scan 2 rwmutex=1 epoch=1")), "More cores, if every transaction writes: ")
	says(t, on(9, ownMixRun("ycsb-a 9 rwmutex=1 epoch=1", "")), none)
	says(t, on(2, ownMixRun("ycsb-a/work=0 2 rwmutex=1 epoch=2; ycsb-a/work=9us 2 rwmutex=1 epoch=1", "work")),
		command+"9us")
	says(t, on(2, namedRun("mix/work=5us 2 rwmutex=1 epoch=1")), command+"5us|!Longer transactions")
	says(t, on(2, namedRun("mix/work=5us/active=8 2 rwmutex=1 epoch=1; mix/active=99 2 rwmutex=1 epoch=1")),
		command+"5us/active=8")
	for ns, want := range map[float64]string{30_400: "30us", 2e6: "1ms"} {
		r := ownMixRun("ycsb-a/work=17us 2 rwmutex=1 epoch=1", "")
		r.Rows[0].Metrics = []measured.Metric{{Name: "cpu-ns/op", Value: ns}}
		says(t, on(2, r), command+want+"|!active")
	}
	for speed, want := range map[string]string{"1": command + "20us", "2": none} {
		r := defaultRun("ycsb-a 2 rwmutex=1 epoch=2")
		r.Work = storeRows("ycsb-a/work=20us 2 rwmutex=1 epoch=" + speed + "; ycsb-a/work=100us 2 rwmutex=1 epoch=1")
		says(t, on(2, r), want)
	}
	r := ownMixRun("ycsb-a 2 rwmutex=1 mine=1", "")
	r.Command = []string{"xbench", "run", "-with", "./my engine", "-quick"}
	says(t, on(2, r), "predict -with './my engine' -variant rwmutex,mine -")
	says(t, Text(verdict.Decide(r), false, 40),
		"\nMore cores: xbench predict -with './my engine' -variant rwmutex,mine -")
}

func TestOnlyAWholePassReplacesTheColumnOfChecks(t *testing.T) {
	const column, sentence = "commits/s check|!All passed", "!commits/s check|All passed checks, which are no proof."
	for want, edits := range map[string][]func(*measured.Run){
		sentence: {func(*measured.Run) {}},
		column: {
			func(r *measured.Run) { r.Checks = slices.Delete(r.Checks, 0, 1) },
			func(r *measured.Run) { r.Checks[1].Vacuous = true },
			func(r *measured.Run) { r.Checks[1].Violation = "wrong" },
			func(r *measured.Run) { r.Endurance = []measured.Endurance{{Variant: "epoch", Stalls: true}} },
			func(r *measured.Run) { r.Scorecard = false },
		},
	} {
		for _, edit := range edits {
			r := defaultRun("ycsb-a 2 rwmutex=1 epoch=2")
			r.Checks = []measured.Check{{Variant: "rwmutex", Operations: 1}, {Variant: "epoch", Operations: 1}}
			edit(r)
			says(t, strings.Join(strings.Fields(Text(verdict.Decide(r), false, 100)), " "), want)
		}
	}
}

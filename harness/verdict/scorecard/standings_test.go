package scorecard

import (
	"slices"
	"strings"
	"testing"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// defaultRun returns a new run in which the store stage decides.
func defaultRun(store string) *measured.Run {
	r := withClasses(namedRun("txn 2 rwmutex=1"))
	r.Scorecard, r.Facts.Named, r.Facts.Procs, r.Rows, r.Store = true, false, 2, nil, storeRows(store)
	return r
}

// order lists the standings. A star marks those with a colour.
func order(r *measured.Run) string {
	var list []string
	for _, s := range verdict.Decide(r).Standings {
		list = append(list, s.Variant+map[bool]string{true: "*"}[s.Marked])
	}
	return strings.Join(list, " ")
}

func TestFolding(t *testing.T) {
	const unfolded = "epoch* epoch-tsc engine* rwmutex"
	for name, c := range map[string]struct {
		edit func(*measured.Run)
		want string
	}{
		"by default":   {func(*measured.Run) {}, "epoch* engine* rwmutex"},
		"selected":     {func(r *measured.Run) { r.Facts.OwnVariants = true }, unfolded},
		"the baseline": {func(r *measured.Run) { r.Facts.Baseline = "epoch-tsc" }, unfolded},
		"the user's":   {func(r *measured.Run) { r.Designs[0].Source = "hash" }, "epoch* epoch-tsc* engine* rwmutex"},
		"vacuous":      {func(r *measured.Run) { r.Checks = []measured.Check{{Variant: "epoch-tsc"}} }, unfolded},
		"stalls": {func(r *measured.Run) { r.Endurance = []measured.Endurance{{Variant: "epoch-tsc", Stalls: true}} },
			unfolded},
		"wrong": {func(r *measured.Run) { r.Checks = []measured.Check{{Variant: "epoch-tsc", Violation: "wrong"}} },
			"epoch* engine* rwmutex epoch-tsc"},
		"wins": {func(r *measured.Run) { r.Store = storeRows("mix 2 rwmutex=1 epoch=3 epoch-tsc=4") },
			"epoch-tsc* epoch rwmutex"},
		"no other design": {func(r *measured.Run) { r.Store = storeRows("mix 2 epoch=3 epoch-tsc=2") }, "epoch* epoch-tsc"},
		"its default stalls": {func(r *measured.Run) {
			r.Store = storeRows("mix 2 rwmutex=1 epoch=3 epoch-tsc=2 sharded=4")
			r.Endurance = []measured.Endurance{{Variant: "epoch", Stalls: true}}
		}, "sharded* epoch epoch-tsc rwmutex"},
	} {
		r := defaultRun("mix 2 rwmutex=1 engine=2 epoch=3 epoch-tsc=2.9")
		if c.edit(r); order(r) != c.want {
			t.Errorf("%s: %s, want %s", name, order(r), c.want)
		}
	}
}

// The samples of rwmutex have a median of 1M commits/s on 2 workers, and of 4M on 8.
func TestShortTable(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 epoch=2 sharded=0.5 readview=1.5; mix 8 rwmutex=1 epoch=2 sharded=0.5 readview=1.5")
	r.Checks = []measured.Check{{Variant: "epoch", Operations: 9}, {Variant: "sharded", Operations: 9, Vacuous: true},
		{Variant: "readview", Operations: 9}}
	r.Endurance = []measured.Endurance{{Variant: "readview", Grows: true}}
	says(t, flatText(r), "variant speed-up over rwmutex commits/s check epoch 2.00±0% 4.00M pass "+
		"readview 1.50±0% 3.00M grows rwmutex 1.00 2.00M - sharded 0.50±0% 1.00M vacuous In-memory mix; 2 and 8 "+
		"workers.|"+
		"when a transaction takes 500 ns.|The check of sharded was vacuous")
}

func TestTransactionTimeNeedsBusyCPUs(t *testing.T) {
	for rows, want := range map[string]string{
		"mix 2 rwmutex=1 epoch=4":           "takes 500 ns.|Longer transactions",
		"mix 2 rwmutex=4 epoch=1":           "takes 500 ns.", // that of the faster one
		"mix/work=20us 2 rwmutex=1 epoch=4": "takes 500 ns.|!Longer transactions",
		"mix/flush=1ms 2 rwmutex=1 epoch=4": "!takes|!Longer transactions",
		"a 2 rwmutex=1 epoch=4":             "!takes|Longer transactions",
	} {
		says(t, answer(namedRun(rows)), want)
	}
}

func TestNamedBaseline(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1 sharded=2 readview=1.5 epoch=3 engine=1")
	r.Work = storeRows("ycsb-a/work=0 2 rwmutex=1 sharded=2 epoch=4; ycsb-a/work=20us 2 rwmutex=1 sharded=2 epoch=2.4")
	says(t, answer(r), "epoch has 3.00× the throughput of engine. For the gains over your design, give -baseline engine.")
	for baseline, want := range map[string]string{
		"sharded":  "it has 1.50× the throughput of sharded|and 1.20× (±0%) with 20 µs|rwmutex 0.50±0%|!give -baseline",
		"readview": "it has 2.00× the throughput of readview|!more work|Longer transactions",
		"epoch":    "Choose epoch: sharded has 0.67× (±0%) the throughput of epoch|and 0.83× (±0%) with 20 µs",
		"absent":   "over rwmutex|Warning: absent has no figures, so the baseline is rwmutex.",
	} {
		r.Facts.Baseline = baseline
		says(t, flatText(r), want)
	}
	r.Rows, r.Facts.Baseline = rows("a 2 rwmutex=1 epoch=2"), "engine" // which has run only in the store
	says(t, flatText(r), "it has 3.00× the throughput of engine|!Warning: engine")

	r = namedRun("a 2 rwmutex=1 epoch=4; short 2 rwmutex=1 epoch=2 hekaton=8")
	says(t, flatText(r), "Warning: There is no speed-up for hekaton")
	r.Facts.Baseline = "hekaton"
	says(t, flatText(r), "Choose epoch: it has 0.25× (±0%) the throughput of hekaton on short|cover only a part")
}

func TestLongReaderLeadsWithMemory(t *testing.T) {
	held := func(text, swept string) *measured.Run {
		r := ownMixRun(text, swept)
		for i, row := range r.Rows {
			if _, ok := row.Param("hold"); ok {
				mib := float64(len(row.Variant) * len(row.FullName()))
				r.Rows[i].Metrics = []measured.Metric{{Name: verdict.HeapGrowth, Value: mib},
					{Name: oltp.RetainedVersions, Value: 1e3 * mib}}
			}
		}
		return r
	}
	const opening = "Choose epoch: a reader that stays open for 2s grows the heap by 70.0 MiB with epoch and 98.0 MiB with rwmutex."
	r := held("ycsb-a/hold=2s 2 rwmutex=1 epoch=3", "")
	says(t, flatText(r), opening+" Beside it, epoch has 3.00×|variant heap growth old versions speed-up|"+
		"epoch 70.0 MiB 70000 3.00±0%|!changes the throughput")
	r.Rows[0].Slices[0].Capped = true
	says(t, flatText(r), "and ≥98.0 MiB with rwmutex|rwmutex ≥98.0 MiB ≥98000")
	says(t, answer(r.Without([]string{"rwmutex"})), "only epoch was measured, and a reader|70.0 MiB with epoch.")

	r = held("ycsb-a/hold=2s 2 rwmutex=1 epoch=3; ycsb-a/ops=9/hold=2s 2 rwmutex=1 epoch=3; tpc-b/hold=2s 2 rwmutex=1 epoch=3", "")
	says(t, flatText(r), "for 2s beside ycsb-a/ops=9/hold=2s grows the heap by 100 MiB with epoch|Overall, epoch has|"+
		"Memory on ycsb-a/ops=9/hold=2s.")

	r = held("ycsb-a/reads=9 2 rwmutex=9 epoch=9; ycsb-a 2 rwmutex=2 epoch=4; ycsb-a/hold=2s 2 rwmutex=1 epoch=3; "+
		"ycsb-a/hold=500ms 2 rwmutex=9 epoch=1", "hold")
	says(t, flatText(r), opening+" That reader changes the throughput by about -25% with epoch and -50% with rwmutex.|"+
		"epoch 70.0 MiB 70000 3.00±0%")
	for _, row := range r.Rows {
		for i := range row.Slices {
			row.Slices[i].Contamination.CoRun = 0.7
		}
	}
	r.Busy = true
	says(t, flatText(r), "70000 ?3.00±0%|machine was busy")
}

func TestHeadlineClaimsNoMoreThanItsInterval(t *testing.T) {
	for speeds, want := range map[string]string{
		"epoch=2,3,4":           "Choose epoch: it has 3.00× (2.00–4.00) the throughput of rwmutex",
		"epoch=2 hekaton=1.02":  "Choose epoch: it has 2.00× the throughput",
		"hekaton=1.02 slow=0.5": "Choose rwmutex: hekaton only ties, with 1.02× the throughput of rwmutex",
		"engine=0.5":            "Choose rwmutex: engine has 0.50×|!rwmutex has",
	} {
		says(t, answer(namedRun("mix 2 rwmutex=1 "+speeds)), want)
	}
	if got := order(namedRun("mix 2 rwmutex=1 epoch=1.01")); got != "epoch rwmutex" {
		t.Errorf("a tie of all has a colour: %s", got)
	}
}

func TestConflictsAndSharedCPUsAreWarnings(t *testing.T) {
	r := namedRun("mix 2 rwmutex=1 epoch=2; a 8 rwmutex=1 epoch=2")
	r.Facts.Procs, r.Rows[1].Metrics = 2, []measured.Metric{{Name: "write-conflicts-percent", Value: 60}}
	says(t, strings.Join(Warnings(verdict.Decide(r)), " "), "end in a write conflict on mix with 2 threads|shared CPUs")
	if r.Facts.Procs, r.Rows[1].Metrics = 8, nil; slices.ContainsFunc(Warnings(verdict.Decide(r)), func(w string) bool {
		return w != "This run did not check correctness."
	}) {
		t.Error(Warnings(verdict.Decide(r)))
	}
}

func TestInterruptedRunShowsWhatTwoVariantsHave(t *testing.T) {
	r := defaultRun("mix 2 rwmutex=1")
	r.Rows, r.Partial, r.Concluded = rows("a 2 rwmutex=1 epoch=5"), true, false
	says(t, flatText(r), "ops/s check epoch 5.00±0%")
}

func TestNoVerdictWithoutSamples(t *testing.T) {
	r := namedRun("a 2 epoch=1")
	r.Rows, r.Skipped = nil, []evidence.Skip{{Variant: "basic", Workload: "a", Lacks: "core.Retainer"}}
	says(t, answer(r), "No recommendation: nothing was measured.")
	r.Checks = []measured.Check{{Variant: "epoch", Violation: "wrong"}}
	says(t, answer(r), "No recommendation: nothing was measured.|epoch violates")
}

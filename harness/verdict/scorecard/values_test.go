package scorecard

import (
	"slices"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

// withClasses adds the built-in engine with commit timestamps, and two of a user's.
func withClasses(r *measured.Run) *measured.Run {
	r.Designs = slices.Clone(designs)
	for _, name := range []string{"pipeline", "stamps", "other"} {
		r.Designs = append(r.Designs, evidence.Design{Variant: name, SessionsOnly: true, Facts: evidence.DesignFacts{
			Family: name, Lacks: "core.Recoverer", Timestamps: true, Adapted: name != "pipeline"}})
	}
	return r
}

// storeRows is like rows, for workloads with the parameters of the store.
func storeRows(text string) []measured.Row {
	list := rows(text)
	for i := range list {
		list[i].Facts.Kind = measured.KindStore
	}
	return list
}

func ownMixRun(text, swept string) *measured.Run {
	r := withClasses(namedRun("mix 2 epoch=1"))
	r.Rows, r.Facts.Swept = storeRows(text), swept
	return r
}

func TestUsersClassComesFirst(t *testing.T) {
	const opening = " if your rows have commit timestamps and no xids: "
	for speeds, want := range map[string]string{
		"stamps=1 pipeline=2 epoch=3 hekaton=4": "Choose pipeline" + opening + "it has 2.00× the throughput of stamps|" +
			"epoch has 1.50× the throughput of pipeline and more features, but needs xids in the rows.|!choose epoch",
		"stamps=3 pipeline=2 epoch=3": "Choose stamps" + opening + "pipeline has 0.67× (±0%) the throughput of stamps|" +
			"!add pipeline|!more features",
		"stamps=2 pipeline=2 epoch=9":   "Choose stamps or pipeline" + opening + "|stamps and pipeline tie|!No winner",
		"stamps=1 pipeline=2":           "Choose pipeline" + opening + "|!needs xids",
		"stamps=1 pipeline=2 hekaton=3": "hekaton has 1.50× the throughput of pipeline, but needs xids",
		"stamps=1 epoch=3":              "Choose stamps if your rows|(no other such design|add pipeline|epoch has 3.00×",
		"rwmutex=1 pipeline=2 epoch=4":  "Choose epoch: |For rows without xids, choose pipeline.",
		"rwmutex=1 pipeline=4 epoch=2":  "Choose pipeline: it has 4.00×|!xids",
		"rwmutex=1 epoch=2":             "Choose epoch: |!xids",
	} {
		text := answer(ownMixRun("ycsb-a 2 "+speeds, ""))
		if says(t, text, want); !strings.HasPrefix(text, "Choose ") {
			t.Errorf("%s: %s", speeds, text)
		}
	}
	r := ownMixRun("ycsb-a 2 stamps=9 pipeline=2 epoch=3; ycsb-b 2 stamps=9 pipeline=1 epoch=3", "")
	says(t, answer(r), "stamps has 4.50× the throughput of pipeline (ycsb-a, 2 workers).")
	failed := func(variants ...string) string {
		return strings.Join(Recommendation(verdict.Decide(verdict.Excluding(r, variants))), " ")
	}
	r.Checks = []measured.Check{{Variant: "stamps"}, {Variant: "pipeline"}}
	says(t, failed("stamps"), "Choose pipeline if your rows|(no other|!add pipeline|stamps violates the contract")
	says(t, failed("stamps", "pipeline"), "Only epoch is left|epoch needs xids in the rows.|!choose pipeline")
}

func TestEachValueHasAVerdict(t *testing.T) {
	const sweep = "ycsb-a 1 rwmutex=1 sharded=1 epoch=4; ycsb-a/work=5us 1 rwmutex=1 sharded=2 epoch=2; " +
		"ycsb-a/work=20us 1 rwmutex=1 sharded=0.5 epoch=1.04; ycsb-a/work=1ms 1 rwmutex=2 sharded=0.5 epoch=1"
	r := ownMixRun(sweep, "work")
	r.Rows = append(r.Rows, rows("txn 1 rwmutex=1 epoch=1")...)
	says(t, answer(r), "Choose by the value of work (measured with 1 worker on 1 CPU). "+
		"At work=0, choose epoch: it has 4.00× (±0%) the throughput of rwmutex when a transaction takes 500 ns. "+
		"At work=5us, choose sharded or epoch: sharded has 2.00× (±0%) the throughput of rwmutex when|"+
		"At work=20us, choose epoch or rwmutex: epoch has 1.04× (±0%) the throughput of rwmutex when|"+
		"At work=1ms, choose rwmutex: epoch has 0.50× (±0%) the throughput of rwmutex when"+
		"|!mean|!At worst|!xids|!Longer transactions")
	says(t, Matrix(verdict.NewMatrix(r)), "!mean")
	r.Scorecard = true
	if f := verdict.Decide(r).Line("epoch").Columns[verdict.Store]; f != nil || r.StoreRun().Facts.Swept != "" {
		t.Errorf("the column of the store has a mean: %v", f)
	}

	stored := ownMixRun(sweep, "")
	says(t, answer(stored), "Choose epoch: |in the mean of 4 workloads")
	says(t, Matrix(verdict.NewMatrix(stored)), "geometric mean")

	r = ownMixRun("ycsb-a 2 rwmutex=1 epoch=4; tpc-b 2 rwmutex=1 epoch=3; ycsb-a/work=1us 2 rwmutex=1 epoch=2", "work")
	says(t, answer(r), "At ycsb-a, choose epoch: it has 4.00×|At tpc-b, choose epoch: it has 3.00×|At "+
		"ycsb-a/work=1us, ")
	r.Rows = append(r.Rows, storeRows("tpc-b/work=1us 2 rwmutex=1 epoch=8")...)
	says(t, answer(r), "At work=1us, choose epoch: it has 4.00×|!At tpc-b")
	r.Rows = append(r.Rows, storeRows("ycsb-a/work=2us 2 rwmutex=1")...)
	r.Rows[len(r.Rows)-1].Slices = nil
	says(t, answer(r), "At work=1us|!work=2us,")
	r.Partial, r.Concluded = true, false
	says(t, answer(r), "the run is incomplete|!At work")
}

// Whatever rules a variant out of the whole run also rules it out at each value.
func TestValuesRespectObjections(t *testing.T) {
	for about, object := range map[string]func(r *measured.Run, variant string){
		"check":  func(r *measured.Run, v string) { r.Checks = []measured.Check{{Variant: v, Violation: "wrong"}} },
		"growth": func(r *measured.Run, v string) { r.Endurance = []measured.Endurance{{Variant: v, Grows: true}} },
		"stall":  func(r *measured.Run, v string) { r.Endurance = []measured.Endurance{{Variant: v, Stalls: true}} },
		"sample": func(r *measured.Run, v string) { r.Failures = []evidence.Failure{{Variant: v}} },
	} {
		for _, variant := range []string{"epoch", "rwmutex"} {
			r := ownMixRun("ycsb-a 2 rwmutex=1 sharded=2 epoch=4; ycsb-a/ops=9 2 rwmutex=8 sharded=2 epoch=4", "ops")
			object(r, variant)
			t.Run(about, func(t *testing.T) { says(t, answer(r), "At ops=9, choose |!choose "+variant) })
		}
	}
}

func TestValuesStayInTheUsersClass(t *testing.T) {
	r := ownMixRun("ycsb-a/ops=1 2 rwmutex=2 stamps=1 pipeline=3 epoch=9; "+
		"ycsb-a/ops=2 2 rwmutex=2 stamps=6 pipeline=3 epoch=9", "ops")
	says(t, answer(r), "At ops=1, choose pipeline: it has 1.50× (±0%) the throughput of rwmutex|"+
		"; pipeline has 3.00× (±0%) the throughput of stamps;|give -baseline stamps.")
	named := ownMixRun("mix 2 epoch=1", "ops")
	named.Rows, named.Facts.Baseline = r.Rows, "stamps"
	says(t, answer(named), "for rows with commit timestamps and no xids (measured with 2 workers on 2 CPUs). "+
		"At ops=1, choose pipeline: it has 3.00× (±0%) the throughput of stamps|"+
		"; epoch has 3.00× (±0%) the throughput of pipeline. "+
		"At ops=2, choose stamps: pipeline has 0.50× (±0%) the throughput of stamps|"+
		"; epoch has 1.50× (±0%) the throughput of stamps.|"+
		"All variants but stamps and pipeline need xids in the rows.|!-baseline|!add pipeline")
	says(t, answer(r.Without([]string{"pipeline"})), "At ops=1, choose stamps (no other|it has 0.50× (±0%)|"+
		"add pipeline to -variant")
	r.Designs[len(designs)].Facts.Adapted = true
	says(t, answer(r), "Your engine replaces the built-in pipeline|!add pipeline")
}

func TestCurveOverWork(t *testing.T) {
	r := withClasses(namedRun("txn 2 rwmutex=1 epoch=1"))
	r.Scorecard, r.Facts.Named, r.Facts.Procs = true, false, 6
	r.Store = storeRows("ycsb-a 2 rwmutex=1 epoch=3")
	says(t, answer(r), "Longer transactions shrink the difference|!more work")
	r.Work = storeRows("ycsb-a/work=0 2 rwmutex=1 epoch=2; ycsb-a/work=0 256 rwmutex=1 epoch=8; " +
		"ycsb-a/work=20us 2 rwmutex=1 epoch=1,1.2; ycsb-a/work=20us 256 rwmutex=1 epoch=1,1.2")
	says(t, answer(r), "Choose epoch: it has 3.00× the throughput of rwmutex on 2 CPUs when a transaction takes 670 "+
		"ns, "+
		"but no clear lead (1.10±10%) with 20 µs more work.|!Longer transactions")
	says(t, flatText(r), "added to ycsb-a on 2 and 256 workers. At work=0, choose epoch: it has 4.00×|"+
		"At work=20us, no winner, as this run cannot tell which is fastest: epoch has 1.10×|This curve holds for 6 CPUs.")
	if got := outline(sweeps(r), "epoch"); !strings.Contains(got, "ycsb-a/256@0 8.00") {
		t.Errorf("the plot has %s", got)
	}
}

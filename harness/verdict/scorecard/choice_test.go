package scorecard

import (
	"flag"
	"strconv"
	"strings"
	"testing"

	"xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/test/mutationtest"
	"xidlab/internal/test/sample"
	"xidlab/internal/test/scorecardtest"
)

var runMutants = flag.Bool("mutants", false, "run the tests against each mutant of the ranking")

// TestMutants checks that every edit applies. With -mutants, the tests must kill each.
func TestMutants(t *testing.T) {
	for dir, edits := range map[string]string{"..": "verdict.mutants", "../../internal/rank": "rank.mutants"} {
		if p := mutationtest.Mutate(t, dir, edits); len(p.Mutants) == 0 {
			t.Errorf("%s has no mutants", edits)
		} else if *runMutants {
			// This selects neither this test nor the slow TestNoisyContests.
			p.Kill(t, "Test([^MN].*|No[^i].*|Ne.*)", "-test.failfast")
		}
	}
}

var designs = evidence.Designs{
	{Variant: "epoch-tsc", Facts: evidence.DesignFacts{Family: "epoch"}},
	{Variant: "epoch-mine", Facts: evidence.DesignFacts{Family: "epoch-mine"}},
	{Variant: "basic", Facts: evidence.DesignFacts{Family: "basic", Lacks: "core.Pinner,core.Recoverer"}},
	scorecardtest.SessionsOnly("hekaton"),
	{Variant: "engine", SessionsOnly: true, Facts: evidence.DesignFacts{Family: "engine", Lacks: "core.Recoverer",
		Adapted: true}},
}

var kinds = map[string]measured.Kind{
	"mix": measured.KindStore, "log": measured.KindTrace, "short": measured.KindSessions, "idle": measured.KindHorizon,
}

// rows reads lines such as "mix/reads=99 2 rwmutex=1 epoch=2,2.2": a workload, its threads, and the speeds of
// each variant. A variant takes its speeds in turn, in 24 rounds. The kinds do not follow from the released names.
func rows(text string) (list []measured.Row) {
	for line := range strings.SplitSeq(text, ";") {
		fields := strings.Fields(line)
		name := strings.Split(fields[0], "/")
		threads, _ := strconv.Atoi(fields[1])
		for _, entry := range fields[2:] {
			at := strings.LastIndex(entry, "=")
			variant, speeds := entry[:at], entry[at+1:]
			row := scorecardtest.Row(variant, name[0], threads, 24, 1)
			if row.Facts.Kind = kinds[name[0]]; row.Facts.Kind == "" {
				row.Facts.Kind = measured.KindCalls
			}
			for _, p := range name[1:] {
				key, value, _ := strings.Cut(p, "=")
				row.Params = append(row.Params, measured.Param{Key: key, Value: value})
			}
			turn := strings.Split(speeds, ",")
			for i := range row.Slices {
				speed, _ := strconv.ParseFloat(turn[i%len(turn)], 64)
				row.Slices[i].Seconds /= speed
			}
			list = append(list, row)
		}
	}
	return list
}

// namedRun returns a new run of the workloads that a user has named.
func namedRun(text string) *measured.Run {
	r := sample.Run()
	r.Rows, r.Designs = rows(text), designs
	r.Stages = measured.Stages{Concluded: true, Facts: measured.RunFacts{Named: true}}
	return r
}

func answer(r *measured.Run) string { return strings.Join(Recommendation(verdict.Decide(r)), " ") }

// says checks the parts of a text that are separated by "|". A part that starts with "!" must be absent.
func says(t *testing.T, text, parts string) {
	t.Helper()
	for part := range strings.SplitSeq(parts, "|") {
		if want, absent := strings.CutPrefix(part, "!"); strings.Contains(text, want) == absent {
			t.Errorf("want %q in\n%s", part, text)
		}
	}
}

func TestWorstCasesOfPatterns(t *testing.T) {
	r := namedRun("a 1 rwmutex=1 sharded=2 epoch=0.1; a 2 rwmutex=1 sharded=2 epoch=0.4; " +
		"b 1 rwmutex=1 sharded=0.8 epoch=9; b 2 rwmutex=1 sharded=2 epoch=90")
	says(t, answer(r), "At worst in the ranking|!less than half")
	for i := range r.Rows {
		r.Rows[i].Facts.Pattern = true
	}
	says(t, answer(r), "At worst, epoch has 0.10× (±0%) the throughput of rwmutex (a, 1 thread). It has less than half in 2 of 4 cases.|"+
		"At worst, sharded has 0.80× (±0%) the throughput of rwmutex (b, 1 thread).|!in 0 of|!in the ranking")
}

// Each clause holds in the store and in a microbenchmark, with and without a scorecard.
func TestClauses(t *testing.T) {
	for clause, c := range map[string]struct{ speeds, want string }{
		"a clear lead wins": {"epoch=2 hekaton=2.12",
			"Choose hekaton: it has 2.12× the throughput of rwmutex|!tie"},
		"a lead of 4 % is a tie": {"epoch=2 sharded=2.08",
			"Choose sharded or epoch: sharded has 2.08×|epoch and sharded tie."},
		"the whole interval must lead": {"epoch=2 hekaton=2.06,2.12,2.22",
			"Choose epoch: it has 2.00×|epoch and hekaton tie. hekaton lacks"},
		"all may tie": {"epoch=1.01", "No winner: epoch has 1.01×|rwmutex and epoch tie."},
		"features need a close speed": {"epoch=2 hekaton=2,2.24,2.24",
			"Choose hekaton or epoch|If you need one of these, choose epoch."},
		"a wide interval is imprecise": {"epoch=2 sharded=2,2,2.4", "cannot tell"},
		"a narrow interval is precise": {"epoch=2 sharded=2,2,2.28", "!cannot tell|epoch and sharded tie."},
		"a family's default stands for it": {"epoch=2 epoch-tsc=2.08",
			"Choose epoch: it has 2.00× the throughput of rwmutex|!tie"},
		"a faster relative wins": {"epoch=2 epoch-tsc=2.2",
			"Choose epoch-tsc: |2.20× the throughput of rwmutex"},
		"a distant default displaces none": {"epoch=2 epoch-tsc=2,2.24,2.24", "Choose epoch-tsc or epoch"},
		"a name makes no family": {"epoch=2 epoch-mine=2.08",
			"Choose epoch-mine or epoch: epoch-mine has 2.08×"},
		"the baseline may win": {"sharded=0.5 epoch=0.8", "Choose rwmutex: epoch has 0.80× (±0%) the throughput of rwmutex"},
		"features come from the facts": {"basic=2 hekaton=3",
			"basic cannot do pins or recovery.|If you need one of these, choose rwmutex."},
		"a winner's missing features": {"basic=3 epoch=2",
			"Choose basic: |If you need one of these, choose epoch."},
		"a full choice needs no other": {"epoch=3 hekaton=2",
			"hekaton lacks recovery, serializable transactions and 5 more features.|!If you need"},
		"an engine may have any feature": {"epoch=2 engine=2",
			"Choose epoch or engine|engine ran only through sessions|!cannot do|!more features"},
		"an engine is sent to no other": {"epoch=2 engine=3 hekaton=2",
			"Choose engine: |!If you need|!engine cannot"},
		"an engine alone is no lack": {"epoch=2 engine=3", "Choose engine: |!If you need"},
		"many candidates need more support": {"a=1 b=1 c=1 d=1 e=1 f=1 epoch=2 sharded=2,2.2,2.2,2.2",
			"Choose sharded or epoch"},
		"few candidates need less": {"epoch=2 sharded=2,2.2,2.2,2.2", "Choose sharded: "},
	} {
		t.Run(clause, func(t *testing.T) {
			for _, workload := range []string{"mix", "short"} {
				r := namedRun(workload + " 2 rwmutex=1 " + c.speeds)
				for _, r.Scorecard = range []bool{false, true} {
					says(t, answer(r), c.want)
				}
			}
		})
	}
}

func TestTheUsersWorkloadsDecide(t *testing.T) {
	for name, c := range map[string]struct{ rows, want string }{
		"the highest thread count": {"a 1 rwmutex=9 epoch=1; a 2 rwmutex=1 epoch=2",
			"Choose epoch: it has 2.00× the throughput of rwmutex on a at 2 threads on 2 CPUs.|!At worst in|!leaves out|" +
				"At worst outside the ranking, epoch has 0.11× (±0%) the throughput of rwmutex (a, 1 thread)."},
		"each number of workers": {"mix/workers=8 8 rwmutex=1 epoch=1; mix/reads=9 2 rwmutex=1 epoch=4",
			"2.00× the throughput of rwmutex on mix/workers=8 and mix/reads=9 at 8 and 2 threads|" +
				"At worst in the ranking, epoch has 1.00× the throughput of rwmutex (mix/workers=8, 8 workers)."},
		"equal weights": {"a 2 rwmutex=1 epoch=4; b 2 rwmutex=1 epoch=4; log 2 rwmutex=8 epoch=1",
			"Choose epoch: it has 1.26× the throughput of rwmutex in the mean of 3 workloads at 2 threads on 2 CPUs.|" +
				"At worst in the ranking, epoch has 0.12× (±0%) the throughput of rwmutex (log, 2 threads)."},
		"a family counts once": {"a/n=1 2 rwmutex=1 epoch=2; a/n=2 2 rwmutex=1 epoch=2; b 2 rwmutex=3 epoch=1",
			"Choose rwmutex"},
		"the store comes first": {"a 2 rwmutex=9 epoch=1; mix 2 rwmutex=1 epoch=2 hekaton=3",
			"Choose hekaton|The ranking leaves out a."},
		"a variant does not remove one": {"a 2 rwmutex=1 epoch=4; short 2 rwmutex=1 epoch=1 hekaton=9",
			"Choose epoch|2.00× the throughput of rwmutex|!leaves out"},
		"unless only one is left": {"a 2 rwmutex=1; short 2 rwmutex=1 hekaton=9",
			"Choose hekaton|The ranking leaves out a."},
		"a case that one skips":  {"a 2 rwmutex=1 epoch=2; b 2 rwmutex=9", "Choose epoch|The ranking leaves out b."},
		"a tie of some":          {"a 2 rwmutex=1 epoch=1; short 2 rwmutex=1 epoch=1 hekaton=9", "Choose rwmutex or epoch"},
		"unequal work, if named": {"idle 2 rwmutex=1 hekaton=2", "Choose hekaton"},
	} {
		t.Run(name, func(t *testing.T) { says(t, answer(namedRun(c.rows)), c.want) })
	}
}

func TestTheUsersMixReplacesTheStoreStage(t *testing.T) {
	r := namedRun("mix/reads=99 2 rwmutex=1 epoch=2 sharded=3")
	r.Scorecard, r.Store = true, rows("mix 2 rwmutex=1 epoch=5 sharded=1")
	says(t, flatText(r), "Choose sharded|store: mix/reads=99; 2 workers|leaves out the store's default workloads|!5.00")
}

func TestTheWorstCaseCoversTheTable(t *testing.T) {
	for trace, want := range map[string]string{
		"1": "At worst in the store, epoch has 0.98× (±0%) the throughput of sharded (mix, 256 workers); " +
			"elsewhere 0.50× (±0%) that of sharded (log).",
		"0.5": "(mix, 256 workers); elsewhere 0.25× (±0%) that of sharded (log).",
		"2":   "0.98× (±0%) the throughput of sharded (mix, 256 workers).|!elsewhere",
	} {
		r := namedRun("log 2 rwmutex=1 sharded=2 epoch=" + trace)
		r.Scorecard, r.Facts.Named = true, false
		r.Store = rows("mix 2 rwmutex=1 sharded=1 epoch=4; mix 256 rwmutex=1 sharded=2 epoch=1.96")
		says(t, answer(r), want)
	}
}

// The medians over the baseline are 4 and 2, but the median of the ratios between the two variants is 1.
func TestRatiosFollowTheTable(t *testing.T) {
	const speeds = " 2 rwmutex=1 epoch=2,4,8 sharded=2,4,1"
	for _, text := range []string{"a" + speeds, "mix" + speeds, "a" + speeds + "; log" + speeds} {
		r := namedRun(text)
		for _, r.Scorecard = range []bool{false, true} {
			says(t, answer(r), "Choose epoch or sharded: epoch has 4.00×|!2.00×")
			if !strings.Contains(text, ";") { // one case has no worst one
				says(t, answer(r), "!1.00×")
			}
		}
	}
	// A ratio in a sentence is that of the paired samples.
	says(t, answer(namedRun("a"+speeds+"; log"+speeds)), "epoch has 1.00× (1.00–8.00) the throughput of sharded (a, 2 threads)")
	r := namedRun("a 2 rwmutex=1") // the column of the store stage follows the ratios between the variants
	r.Scorecard, r.Store = true, rows("mix"+speeds)
	says(t, flatText(r), "epoch 4.00(|sharded 4.00(|!2.00±")
	// The table puts epoch ahead, although hekaton is faster in most rounds.
	says(t, answer(namedRun("short 2 rwmutex=0.5 hekaton=2,3,9 epoch=1,4,7")), "Choose epoch: it has 8.00×")
	says(t, answer(namedRun("short 2 rwmutex=0.5 hekaton=1,4,7 epoch=2,3,9")), "Choose hekaton or epoch")
}

func TestTooFewSamplesRankNothing(t *testing.T) {
	for rounds, want := range map[int]string{5: "epoch leads|needs 6 samples, not 5|!-quick", 6: "Choose epoch"} {
		r := namedRun("a 2 rwmutex=1 epoch=2")
		for i := range r.Rows {
			r.Rows[i].Slices = r.Rows[i].Slices[:rounds]
		}
		says(t, answer(r), want)
	}
}

func TestATraceCountsInItsReducedForm(t *testing.T) {
	r := namedRun("log 2 rwmutex=1 epoch=9; small 2 rwmutex=1 epoch=2")
	for i := range r.Rows[2:] {
		r.Rows[2+i].Facts = measured.RowFacts{Kind: measured.KindTrace, Reduces: "log"}
	}
	says(t, answer(r), "2.00× the throughput of rwmutex on small at 2 threads|!leaves out")
}

func TestAVariantWithoutFiguresIsNoCandidate(t *testing.T) {
	r := namedRun("a 2 rwmutex=1 epoch=2")
	r.Scorecard, r.Facts.Named, r.Checks = true, false, []measured.Check{{Variant: "hekaton"}}
	says(t, answer(r), "Choose epoch")
}

func TestEveryVariantHasALineWithoutACheck(t *testing.T) {
	r := namedRun("a 2 rwmutex=1 epoch=2")
	r.Scorecard, r.Store = true, rows("mix 2 rwmutex=1 epoch=2 hekaton=4")
	r.Skipped = []evidence.Skip{{Variant: "basic", Workload: "a", Lacks: "core.Retainer"}}
	says(t, flatText(r), "Choose hekaton|basic lacks Retainer")
	r.Rows = nil
	says(t, flatText(r), "speed-up over rwmutex| 4.00±0%")
}

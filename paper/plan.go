package main

import (
	"maps"
	"slices"
	"strings"
	"time"

	"xidlab/internal/format"
)

// A step is a command whose result the paper needs. What a file holds is told by
// the command that it says it was made with, whatever the lengths of that.
type step struct {
	name    string
	about   string
	sim     bool     // in the build whose scheduler is ours
	args    []string // of xbench
	input   string   // the step whose result file follows args, or ""
	long    bool     // only if it is asked for
	mayMiss bool     // exit code 1 is a result: a missed target
	mutexes bool     // it needs the copies in mutexFolder
	goTest  bool     // args are those of the go command, and run a benchmark; see benchmark.go
	example bool     // its file is named after the step, so that a report does not take it for the newest of its kind
	usual   time.Duration
}

const lengthLoads = "ycsb-a/ops=1,ycsb-a/ops=4,ycsb-a/ops=16,ycsb-a/ops=64,ycsb-b/ops=1,ycsb-b/ops=4,ycsb-b/ops=16,ycsb-b/ops=64"

// predictedLoads are in one prediction, because a report shows only the newest.
const predictedLoads = "txn-snapshot/active=0,session-guarded,session-guarded/work=20us"

const partVariants = "epoch,epoch/padding=false,epoch/block=1,epoch/block=8,epoch/block=512," +
	"sharded,sharded/shards=1,sharded/shards=16,sharded/shards=64"

// plan lists them in the order in which -measure takes them.
var plan = []step{
	{name: "default", usual: time.Minute, example: true, about: "the README's first command", args: []string{"run"}},
	{name: "main", usual: 4 * time.Minute, about: "every variant and workload, pinned, Go GC on, with internal counters",
		args: []string{"run", "-variant=all", "-workload=all", "-explain", "-pinned=true", "-gc=ballast", "-slices=40", "-duration=4m", "-endure=0", "-store=false"}},
	{name: "scorecard", usual: 4 * time.Minute, about: "the whole contest, with every stage",
		args: []string{"run", "-variant=all", "-workload=all"}},
	{name: "patterns", usual: 4 * time.Minute, about: "the usage patterns of every operation",
		args: []string{"run", "-variant=rwmutex,sharded,epoch", "-workload=patterns", "-duration=4m"}},
	{name: "locks", usual: 4 * time.Minute, mutexes: true,
		about: "the store on the designs with a reader-writer lock, " +
			"and on copies with a plain mutex that exist during go run ./paper -measure",
		args: append([]string{"run", "-workload=txn", "-store", "-gc=ballast", "-threads=2", "-slices=31", "-duration=1m"},
			mutexFlags()...)},
	{name: "hints", usual: 2 * time.Minute, about: "the store with and without CSN hints",
		args: []string{"run", "-workload=ycsb-a/hints=true,false,ycsb-b/hints=true,false,tpc-b/hints=true,false",
			"-variant=rwmutex,commitcache,epoch,osic", "-threads=2,256", "-gc=ballast", "-slices=25", "-duration=2m"}},
	{name: "reader", usual: 4 * time.Minute, about: "the store beside a reader that stays open",
		args: []string{"run", "-workload=ycsb-a/hold=3s", "-variant=rwmutex,commitcache,epoch,osic,hekaton",
			"-threads=2", "-slices=15"}},
	{name: "length", usual: 4 * time.Minute, about: "the store with short and long transactions",
		args: []string{"run", "-variant=all", "-workload=" + lengthLoads, "-threads=2", "-gc=ballast", "-slices=25", "-duration=4m"}},
	{name: "durable", usual: 3 * time.Minute, about: "the store with a wait for the log before each commit",
		args: []string{"run", "-workload=ycsb-a/skew=0.5,ycsb-a/skew=0.5/flush=100us,ycsb-a/skew=0.5/flush=1ms",
			"-variant=rwmutex,epoch,hekaton", "-threads=16,256", "-gc=ballast", "-slices=31", "-duration=3m"}},
	{name: "parts", usual: 4 * time.Minute, about: "what padding, blocks and shards each contribute",
		args: []string{"run", "-variant=" + partVariants, "-workload=autocommit,txn,txn-snapshot/active=16", "-store",
			"-threads=2", "-pinned=true", "-gc=ballast", "-slices=41", "-duration=2m"}},
	{name: "shards", usual: 150 * time.Second, about: "the manual's example for the number of shards",
		args: []string{"run", "-variant=rwmutex,sharded/shards=1,2,16,64", "-workload=ycsb-a,ycsb-b", "-threads=2,64",
			"-gc=ballast", "-duration=2m"}},
	{name: "padding", usual: 20 * time.Second, about: "the manual's example for the padding",
		args: []string{"run", "-variant=epoch,epoch/padding=false", "-workload=autocommit", "-duration=15s"}},
	{name: "reads", usual: 40 * time.Second, about: "the manual's example for the share of reads",
		args: []string{"run", "-variant=rwmutex,sharded,epoch",
			"-workload=ycsb-a/reads=50,ycsb-a/reads=80,ycsb-a/reads=95",
			"-threads=2", "-duration=35s"}},
	{name: "endurance", usual: 5 * time.Minute, about: "long runs on one manager",
		args: []string{"run", "-variant=all", "-workload=txn", "-goroutines=64", "-endure=30s", "-duration=5s"}},
	{name: "thousand", usual: 3 * time.Minute, about: "long runs with a thousand goroutines",
		args: []string{"run", "-workload=session-txn", "-variant=rwmutex,epoch,hekaton", "-goroutines=1000", "-endure=1m", "-duration=5s"}},
	{name: "costs", usual: 150 * time.Second, about: "cost per operation against its performance target",
		args: []string{"run", "-costs"}},
	{name: "gc", usual: time.Minute, about: "transactions with snapshots, Go GC off and on",
		args: []string{"run", "-workload=txn-snapshot", "-variant=rwmutex,sharded,epoch", "-pinned=true", "-gc=off,ballast", "-slices=15", "-duration=1m"}},
	{name: "rate", usual: 40 * time.Second, about: "response times at fixed request rates",
		args: []string{"run", "-variant=all", "-workload=txn", "-pinned=true", "-gc=ballast", "-rate=200k,2M", "-duration=40s"}},
	{name: "ssi", usual: time.Minute, about: "the MVCC store at each isolation level, and SSI tracking alone",
		args: []string{"run", "-variant=all", "-workload=ssi,serializable", "-pinned=true", "-gc=ballast", "-slices=15", "-duration=1m"}},
	{name: "rivals", usual: 5 * time.Minute, goTest: true, about: "epoch against the fastest designs and an unsafe manager",
		args: []string{"test", "./harness/internal/oltp", "-run=-", "-bench=Rivals", "-benchtime=61x", "-timeout=30m",
			"-rivals=epoch,hekaton,osic,pipeline,floor"}},
	{name: "trace", usual: time.Minute, goTest: true, about: "epoch against the fastest designs on the reduced trace",
		args: []string{"test", "./harness/internal/oltp", "-run=-", "-bench=Trace|Calls", "-benchtime=61x",
			"-rivals=epoch,hekaton,osic"}},
	{name: "forced", usual: 30 * time.Second, goTest: true, about: "the costs that the contract adds to the models",
		args: []string{"test", "./variants", "-run=-", "-bench=ForcedCosts|WriteBack", "-benchtime=200x"}},
	{name: "badger", usual: 15 * time.Minute, goTest: true, about: "what a real Badger gains, and what xbench predicts",
		args: []string{"test", "-C=example/badger", "-run=-", "-bench=Transfer", "-benchtime=15x", "-timeout=30m"}},
	{name: "explore", usual: 3 * time.Minute, sim: true, about: "model checking of small programs on every variant",
		args: []string{"explore"}},
	{name: "mistakes", usual: 10 * time.Second, sim: true, about: "minimal counterexamples for five bugs of a published design",
		args: []string{"explore", "-mistakes"}},
	{name: "mutants", usual: 6 * time.Minute, sim: true, about: "the mutant kill matrix",
		args: []string{"mutants"}},
	{name: "check", usual: 30 * time.Second, about: "linearizability of recorded histories",
		args: []string{"check"}},
	{name: "isolation", usual: 30 * time.Second, about: "anomalies at each isolation level",
		args: []string{"check", "-isolation"}},
	{name: "predicted-example", usual: 10 * time.Second, example: true, about: "the manual's first example of a prediction",
		args: []string{"predict", "-quick", "-machine", "graviton2", "-variant", "rwmutex,epoch",
			"-workload", "txn-snapshot/active=0", "-cores", "1,8,64"}},
	{name: "predicted-shards", usual: time.Minute, example: true, about: "the manual's prediction for the number of shards",
		args: []string{"predict", "-machine=graviton2", "-variant=sharded/shards=1,4,16,64",
			"-workload=session-guarded/work=5us"}},
	{name: "predict", usual: 2 * time.Minute, about: "predicted throughput on a simulated machine",
		args: []string{"predict", "-machine=graviton2", "-workload=" + predictedLoads}},
	{name: "validation", usual: time.Minute, input: "scorecard", mayMiss: true, about: "errors of the simulated machine",
		args: []string{"predict", "-validate"}},
	{name: "selftest", usual: 10 * time.Minute, long: true, about: "error rates of the regression gate",
		args: []string{"gate", "-self-test", "-quick", "-runs=8", "-slowed=8", "-cost-runs=2", "-seed=1"}},
}

// evidence reports whether the result of s is what -save writes, not a run.
func (s *step) evidence() bool { return s.args[0] != "run" }

// command is how s is carried out, from the root of the repository, with its result
// in the folder.
func (s *step) command(folder string) []string {
	if s.goTest {
		return append([]string{"go"}, s.args...)
	}
	line := []string{"go", "run"}
	if s.sim {
		line = append(line, "-tags", "sim")
	}
	line = append(append(line, "./cmd/xbench"), s.args...)
	if s.input != "" {
		line = append(line, strings.ToUpper(s.input)+".json")
	}
	if s.evidence() {
		return append(line, "-save", folder)
	}
	return append(line, "-o", folder)
}

// lengths are the flags that change how much is measured, or where it is written,
// not what.
var lengths = []string{"o", "save", "duration", "quick", "slices", "budget", "seed", "processes", "resume", "runs", "slowed", "cost-runs", "dir", "endure", "store", "rivals"}

// booleans are the flags of xbench that take no value of their own.
var booleans = []string{"explain", "costs", "quick", "isolation", "full", "json", "list", "self-test", "progress", "mistakes", "validate", "store", "check"}

// match returns the step that a command is one of, nil if there is none.
func match(command []string) *step {
	if len(command) == 0 {
		return nil
	}
	got := flagsOf(command[1:])
	for i := range plan {
		if maps.Equal(got, flagsOf(plan[i].args)) {
			return &plan[i]
		}
	}
	return nil
}

// flagsOf returns the flags of a command line that say what it does; the command
// itself is the one without a name.
func flagsOf(args []string) map[string]string {
	flags := map[string]string{}
	for len(args) > 0 {
		arg := args[0]
		args = args[1:]
		name, isFlag := strings.CutPrefix(arg, "-")
		if !isFlag {
			if baseOf(arg) == arg && !strings.HasPrefix(arg, "./") { // an input, but no package, which may move
				flags[""] += arg + " "
			}
			continue
		}
		name, value, has := strings.Cut(strings.TrimPrefix(name, "-"), "=")
		switch {
		case has:
		case slices.Contains(booleans, name):
			value = "true"
		case len(args) > 0:
			value, args = args[0], args[1:]
		}
		if !slices.Contains(lengths, name) {
			flags[name] = value
		}
	}
	return flags
}

// shown is a recorded command as a reader would type it: built from this tree, and
// without the folder, which is ours.
func shown(command []string) string {
	build := "go run ./cmd/xbench "
	if s := match(command); s != nil && s.goTest {
		build = "go "
	} else if s != nil && s.sim {
		build = "go run -tags sim ./cmd/xbench "
	}
	return build + format.Command(command[min(1, len(command)):])
}

package repo

import (
	"go/build"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// layers is the architecture: a package on the left may import, from this
// module, only packages on the right. The first line that matches a package is
// its rule. It is a statement of policy; change it in a commit of its own, with
// the reason.
//
// harness/explore, cli: they choose how package sched searches; cli also runs the
// kit, on mutants.
//
// harness/mvcc: its latches are those that the explorer schedules, and it has
// invariants of its own: it is what is tested there, as variants are.
//
// harness/check/internal/record: its stamps need the same fences as the hardware clock.
//
// internal: a package with one user lies below that user, and test helpers lie in internal/test.
//
// internal/follow: the suite and the model checker share it. The history checker must not, so that each tests the other.
//
// internal/calllog: every check tells the failure of an engine behind an adapter in that engine's calls.
//
// harness/measure/oltp/cpuwork: the simulator's build charges the time to a simulated core.
//
// harness/verdict/scaling: the terminal, the plot and the report give the same answer for a prediction.
//
// internal/revision: xbench and the benchmarks of the paper record the same name for a commit.
//
// internal/catalog: the starvation check and the stall check call the same operations.
//
// harness/measure/workloads: every command takes its workloads from this catalogue, and render lists it.
//
// cli/internal/predict: only the command uses it, so no prediction reaches compare or the gate.
//
// variants/epoch/internal: each mechanism imports only those listed above it, and none
// imports the protocol in variants/epoch.
//
// harness/gate/internal: checkout and build know nothing of samples or verdicts.
//
// internal/ledger: variants may not import each other, and what managers with
// locks write down under them is the same; it stays free of locks itself.
const layers = `
.                          :
core                       :
core/spec                  : core
core/ssi                   : core internal/sync internal/sync/atomic internal/invariants
core/internal/optional     : core
core/timestamp             : core core/internal/optional internal/sync/atomic
core/xids                  : core core/internal/optional internal/sync internal/sync/atomic
internal/horizon           : core
internal/lag               : core
internal/lifecycle         : core
internal/stack             : internal/format
internal/calllog           : core core/timestamp internal/format internal/horizon internal/stack
internal/onerow            : core internal/horizon internal/sched
internal/follow            : core core/spec internal/horizon
core/coretest              : core harness/check/internal/linear harness/check/internal/history internal/follow harness/check/internal/recorder internal/horizon internal/lifecycle internal/onerow internal/sched internal/stack
core/coretest/starvation   : core internal/catalog internal/sched
internal/catalog           : core
internal/sched             : internal/stack
internal/invariants        :
internal/mutation/fault    :
internal/mutation          :
internal/sync              : internal/sched
internal/sync/atomic       : internal/sched
internal/tsc               : internal/sched
internal/machine           :
internal/machine/*         : internal/machine internal/machine/job
harness/measure/oltp              : core harness/internal/levels harness/mvcc harness/workload internal/format harness/measure/oltp/cpuwork internal/parameter
harness/measure/oltp/cpuwork      : internal/machine/live
harness/measure/oltp/internal/*   : core
internal/tabulate          : internal/evidence internal/format
harness/verdict/scaling           : internal/evidence internal/format internal/parameter
harness/verdict/rank              : internal/pin harness/result internal/stats internal/format
harness/verdict           : harness/result internal/stats internal/format harness/measure/oltp harness/measure/oltp/cpuwork harness/verdict/rank internal/parameter
harness/verdict/scorecard         : harness/result harness/verdict/summary internal/format harness/measure/oltp internal/parameter harness/verdict/rank harness/verdict
sim/simulator              : internal/lifecycle internal/machine/* variants harness/workload harness/trace harness/trace/replay
sim/*                      : internal/sched internal/machine/live sim/*
internal/format            :
internal/limit      :
internal/parameter         : internal/format
internal/gotool            :
internal/revision          :
internal/cgroup            :
internal/textfile          : internal/limit
internal/spill             :
internal/ledger            : core internal/sync/atomic internal/invariants
internal/ledger/contract   : core core/ssi internal/ledger internal/sync internal/sync/atomic
variants/epoch/internal/sizes      :
variants/epoch/internal/counter    : internal/sync/atomic
variants/epoch/internal/placement  : internal/sync
variants/epoch/internal/clock      : internal/sync/atomic internal/invariants internal/tsc variants/epoch/internal/sizes
variants/epoch/internal/status     : core internal/sync internal/sync/atomic internal/invariants variants/epoch/internal/clock variants/epoch/internal/counter
variants/epoch/internal/allocator  : core internal/sync internal/sync/atomic variants/epoch/internal/counter variants/epoch/internal/placement
variants/epoch/internal/guards     : core internal/sync/atomic variants/epoch/internal/clock variants/epoch/internal/counter variants/epoch/internal/placement variants/epoch/internal/sizes
variants/epoch/internal/prunes     : core variants/epoch/internal/clock variants/epoch/internal/guards variants/epoch/internal/status
variants/epoch/internal/commitlog  : core internal/sync internal/sync/atomic internal/invariants variants/epoch/internal/*
variants/epoch                     : core core/ssi internal/sync internal/sync/atomic internal/invariants internal/tsc variants/internal/backoff variants/epoch/internal/*
variants/internal/backoff  : internal/sync internal/sync/atomic
variants/internal/slots    : core internal/sync internal/sync/atomic
variants/internal/*        : core core/timestamp internal/sync internal/sync/atomic internal/ledger internal/ledger/contract internal/invariants internal/tsc internal/mutation/fault internal/mutation variants/internal/*
variants/*                 : core core/ssi internal/sync internal/sync/atomic internal/ledger internal/ledger/contract internal/invariants internal/tsc variants/internal/backoff variants/internal/slots
variants                   : core core/ssi core/timestamp variants/* internal/parameter
harness/explore            : core internal/follow internal/calllog internal/sched internal/format internal/horizon internal/lifecycle internal/onerow internal/stack
harness/check/internal/linear              : core harness/* internal/format internal/horizon
harness/check/internal/stress             : core harness/* internal/calllog internal/format internal/lifecycle internal/onerow internal/sched internal/stack
harness/check/survey             : core harness/* internal/format internal/lifecycle internal/stack
harness/mvcc               : core internal/sync internal/sync/atomic internal/invariants
internal/evidence           : core harness/* internal/format internal/machine internal/textfile
harness/check/internal/recorder          : core harness/check/internal/history
harness/check/internal/record             : core harness/* harness/check/internal/recorder internal/tsc
harness/gate/internal/checkout : harness/gate/internal/host internal/gotool
harness/gate/internal/build    : harness/gate/internal/benchsource harness/gate/internal/checkout harness/gate/internal/host harness/gate/internal/reach internal/gotool
harness/gate/internal/benchout : internal/format
harness/gate/internal/profdiff : harness/gate/internal/benchsource
harness/gate/internal/repotest : harness/gate/internal/host internal/test/testfile
harness/gate/internal/*        :
harness/gate/workloads     : core harness/* harness/measure/oltp
harness/gate               : harness/* internal/format
harness/trace/pglog/internal/logwrap : internal/spill
harness/trace/pglog        : harness/trace internal/format harness/trace/pglog/internal/logwrap internal/spill internal/textfile
harness/result             : core harness/* internal/cgroup internal/format internal/textfile internal/limit
harness/verdict/summary            : harness/* internal/format harness/verdict/rank
harness/report/plot               : harness/* internal/format harness/measure/oltp harness/verdict/scorecard harness/verdict internal/parameter harness/verdict/scaling
harness/report             : harness/* internal/format harness/measure/oltp harness/verdict/scorecard harness/verdict internal/tabulate harness/verdict/scaling
harness/workload           : internal/horizon core harness/* internal/format internal/lag harness/measure/oltp/cpuwork internal/parameter
harness/*                  : core core/spec harness harness/* internal/format internal/gotool internal/lag internal/textfile internal/limit
harness                    : core core/spec harness/* internal/format internal/lifecycle
example/badger/internal/managed : variants/pipeline
example/store              : core variants/epoch
example/*                  : core
docs/figures               :
paper                      : variants harness harness/* internal/format internal/parameter internal/revision harness/verdict/scaling harness/verdict/scorecard harness/verdict internal/tabulate
harness/explore/internal/progen        :
harness/explore/internal/stall         : core internal/catalog internal/sched
cli/internal/predict       : internal/textfile internal/machine internal/machine/job internal/format internal/parameter internal/evidence harness/result internal/stats internal/limit
cli/internal/limits        : internal/cgroup
cli/internal/cpuload       : cli/internal/limits internal/pin
cli/internal/endure        : core internal/pin harness/result internal/horizon internal/lag internal/lifecycle
harness/check/internal/scale         : core internal/calllog internal/horizon internal/lifecycle internal/stack
harness/report/sheet         : harness/result internal/stats internal/format harness/measure/oltp internal/parameter harness/verdict/rank harness/verdict/scorecard harness/verdict
harness/measure/workloads     : harness/* internal/format harness/measure/oltp internal/parameter
cli/internal/render        : harness/measure/workloads core/coretest internal/calllog harness harness/* internal/format harness/measure/oltp internal/parameter harness/verdict/scaling
harness/explore/search        : core core/coretest core/coretest/starvation internal/format internal/horizon harness/explore/internal/progen internal/sched internal/stack harness/explore/internal/stall variants harness/* internal/parameter internal/textfile internal/limit
internal/instrument    : sim/*
internal/build         : internal/instrument internal/gotool internal/parameter internal/revision harness/gate/workloads sim/*
internal/exit    : harness
cli/internal/command/flagset : harness/workload internal/exit
cli/internal/command/commandtest : variants harness harness/* cli/internal/* internal/machine internal/machine/job internal/test/*
cli/internal/command/*     : core core/coretest internal/calllog internal/sched variants harness harness/* cli/internal/* internal/format internal/gotool internal/horizon internal/machine/job internal/spill internal/textfile internal/lifecycle harness/measure/oltp harness/verdict/rank harness/check/internal/recorder harness/verdict/scaling harness/verdict/scorecard harness/verdict internal/stack internal/parameter internal/limit
cli/internal/command       : variants harness/workload cli/internal/command/*
cli/xidtest                : core core/timestamp core/xids variants harness/check/internal/stress internal/build harness/check/internal/scale cli/internal/command/* internal/format internal/lifecycle internal/sched internal/stack
cli                        : variants cli/internal/command
cmd/*                      : variants cli
internal/test/testfile     :
internal/test/idletest     : core
internal/test/spectest     : core core/spec
internal/test/enginetest   : core core/timestamp core/xids internal/sync internal/sync/atomic
internal/test/testsize     :
internal/test/varianttest  : core variants
internal/test/integration/* :
internal/test/mutationtest : internal/mutation internal/mutation/fault
internal/test/scorecardtest : internal/test/sample harness/result
`

// TestLayers reads the sources itself, whatever their build tags. (A test that
// ran go list would see one set of tags, and go test would cache its verdict.)
// Tests may import what they like. As for the go command, what is in testdata or
// below a name that begins with a dot is no package of ours.
func TestLayers(t *testing.T) {
	atRoot(t)
	files := 0
	err := fs.WalkDir(os.DirFS("."), ".", func(name string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if base := d.Name(); d.IsDir() && name != "." && (base == "testdata" || strings.HasPrefix(base, ".") || strings.HasPrefix(base, "_")) {
			return fs.SkipDir
		}
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		files++
		src, err := os.ReadFile(name)
		if err != nil {
			return err
		}
		for _, complaint := range checkFile(name, src) {
			t.Error(complaint)
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if files < 10 {
		t.Errorf("read only %d source files; the walk is broken", files)
	}
}

// TestLayersComplain shows that the rules can fail.
func TestLayersComplain(t *testing.T) {
	for _, c := range []struct{ name, source, want string }{
		{"core/x.go", `package core; import "xidlab/harness"`, "core may not import harness"},
		{"variants/epoch/x.go", `package epoch; import "xidlab/variants/rwmutex"`, "variants/epoch may not import variants/rwmutex"},
		{"variants/epoch/internal/guards/x.go", `package guards; import "xidlab/variants/epoch/internal/commitlog"`, "guards may not import"},
		{"variants/epoch/x.go", `package epoch; import "sync/atomic"`, "import xidlab/internal/sync/atomic"},
		{"harness/report/plot/x.go", `package plot; import "xidlab/variants"`, "harness/report/plot may not import variants"},
		{"stray/x.go", `package stray`, "stray is in no layer"},
		{"cli/internal/command/plotcmd/x.go", `package plotcmd; import "xidlab/harness/report/plot"`, ""},
	} {
		got := strings.Join(checkFile(c.name, []byte(c.source)), "\n")
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s: %q: got %q, want %q", c.name, c.source, got, c.want)
		}
	}
}

func checkFile(name string, src []byte) (complaints []string) {
	const module = "xidlab/"
	f, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ImportsOnly)
	if err != nil {
		return []string{err.Error()}
	}
	pkg := path.Dir(name)
	allowed, ok := allowedImports(pkg)
	if !ok {
		return []string{name + ": package " + pkg + " is in no layer"}
	}
	for _, spec := range f.Imports {
		imp, err := strconv.Unquote(spec.Path.Value)
		if err != nil {
			return []string{err.Error()}
		}
		local, isLocal := strings.CutPrefix(imp, module)
		if isLocal && !slices.ContainsFunc(allowed, func(p string) bool { return match(p, local) }) {
			complaints = append(complaints, name+": "+pkg+" may not import "+local)
		}
		if strings.HasPrefix(pkg, "variants/") && (imp == "sync" || imp == "sync/atomic") {
			complaints = append(complaints, name+": the explorer cannot see into "+imp+"; import "+module+"internal/"+imp)
		}
	}
	return complaints
}

func allowedImports(pkg string) ([]string, bool) {
	for line := range strings.Lines(layers) {
		who, what, ok := strings.Cut(line, ":")
		if ok && match(strings.TrimSpace(who), pkg) {
			return strings.Fields(what), true
		}
	}
	return nil, false
}

// match reports whether pkg is pattern, or, for a pattern dir/*, below dir.
func match(pattern, pkg string) bool {
	dir, ok := strings.CutSuffix(pattern, "*")
	return pattern == pkg || ok && strings.HasPrefix(pkg, dir)
}

// TestLibrariesNeedNoOtherModule keeps a user's go.sum valid: a test that runs the suite needs only xidlab.
func TestLibrariesNeedNoOtherModule(t *testing.T) {
	atRoot(t)
	reached := []string{"core/coretest", "core/timestamp", "core/xids"}
	for i := 0; i < len(reached); i++ {
		pkg, err := build.ImportDir(reached[i], 0)
		if err != nil {
			t.Fatal(err)
		}
		for _, imp := range pkg.Imports {
			host, _, _ := strings.Cut(imp, "/")
			if local, ok := strings.CutPrefix(imp, "xidlab/"); ok && !slices.Contains(reached, local) {
				reached = append(reached, local)
			} else if strings.Contains(host, ".") {
				t.Errorf("%s imports %s", reached[i], imp)
			}
		}
	}
	if !slices.Contains(reached, "harness/check/internal/recorder") {
		t.Errorf("the imports reach only %v", reached)
	}
}

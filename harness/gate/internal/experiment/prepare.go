package experiment

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xidlab/harness/gate/internal/build"
	"xidlab/harness/gate/internal/checkout"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
)

// A Target selects benchmarks.
type Target struct {
	Packages []string // package patterns, as for the go command
	Bench    string   // a pattern, as for go test -bench
	CPUs     int      // GOMAXPROCS
}

// Options specify which builds and benchmarks to compare, and how.
type Options struct {
	Dir     string // the root of the module under test, or a folder in it
	Base    string // the commit to compare with; if empty, the working tree is compared with itself
	Targets []Target
	// Same lists repository folders that are copied from the working tree to the base, so that both
	// sides use the same benchmark harness.
	Same []string
	// Tests maps the absolute folder of a package to a source file that replaces its test
	// files on both sides. Nothing is written to the folder.
	Tests map[string][]byte
	// AllowNew permits benchmarks that only the working tree has, or that it repairs.
	AllowNew bool
	// Optional, if set, selects benchmarks that get the time which the others leave, unless they look worse. If that
	// is too little, they are listed in [Result.Unmeasured]. The base may lack or skip them.
	Optional func(Benchmark) bool
	// AllowRemoved permits benchmarks that only the base has.
	AllowRemoved bool
	// Skip leaves benchmarks out, as go test -skip does.
	Skip string
	// Remedy, if set, is the advice for a benchmark that fails to run. It replaces the advice to skip it.
	Remedy string
	// AllocTolerance is the fraction by which B/op and allocs/op may grow.
	AllocTolerance float64
	// ContentionCPUs is the number of CPUs for an additional measurement of the benchmarks that run
	// goroutines in parallel, beyond what Targets asks for. If it is 1, such benchmarks are detected
	// but not measured again. If it is 0, they are not detected either.
	ContentionCPUs int
	// LacksCPU says that the machine has one CPU, which the user has not chosen. A concurrent benchmark then cannot
	// pass. If ContentionCPUs is 0, that holds for all benchmarks.
	LacksCPU bool

	Budget  time.Duration     // time limit from the call of Open, see [Experiment.Left]; 0: no limit
	Timeout time.Duration     // a benchmark that runs this long counts as hung; 0: two minutes
	Now     func() time.Time  // clock for Budget, Timeout and samples, safe for concurrent use; nil: time.Now
	OnNote  func(text string) // if set, is called with each note as soon as the note is added
	Log     *foreign.Log      // receives what a benchmark, the go command or git has printed, unless an error has it

	Tags  string // build tags of both sides, as for go test -tags
	Setup string // a shell command that runs in Dir on each side before it is built
	// AfterSetup, if set, is called once Setup has completed the working tree. It may change the entries of Tests, and
	// the Targets except for their Packages.
	AfterSetup func(*Options) error

	// Disturbed keeps the blocks that were affected by external load, instead of dropping them. See [Slice.TookTurns].
	Disturbed bool

	CPUs    []int // CPUs to pin to, best first; empty: unpinned
	Slice   time.Duration
	Layouts int // number of link orders (random code layouts) in each phase; see [Config]
	Seed    uint64
	Rule    Rule // the rule for verdicts; its Benchmarks field is ignored

	// Long is the duration of the samples that check each verdict, see [LongSamples]; 0: none.
	Long time.Duration
	// Identity passes a package whose binaries are equal after a brief look. It has no effect without
	// Base, with Setup, or on a benchmark that may open a file which differs.
	Identity bool
	// Reach extends Identity to each benchmark whose compiled code is equal, with all that it, TestMain and the
	// initializers can reach. The other benchmarks are measured first.
	Reach bool
	// Uncalled, if set, tells Reach of packages that a benchmark links but never calls. Each import path includes
	// the packages below it.
	Uncalled func(Benchmark) []string
	// ReadsNoFiles declares that no changed file outside testdata can be a benchmark's data.
	ReadsNoFiles bool
	// Harness declares that of one package and its imports. It is an import path, or "".
	Harness string
	// Better gives custom metrics a direction, by unit. It overrides the benchmarks' Unit lines.
	Better map[string]Direction
	// Accept names benchmarks whose regression is intended, and gaps. A name covers its sub-benchmarks.
	Accept []string
	// TestArgs are further arguments of the test binaries, such as -test.short.
	TestArgs []string
}

// An Experiment holds the builds of both sides and the benchmarks that both have.
type Experiment struct {
	Options
	Work       string // the folder that holds the state file
	Commit     string // the base commit
	Dirty      int    // number of uncommitted files in the working tree
	Unchanged  bool   // the working tree equals the base
	Benchmarks []Benchmark
	New        []Benchmark // benchmarks that only the working tree has
	Skipped    []Skipped   // benchmarks that call b.Skip on both sides
	Removed    []Benchmark // benchmarks that only the base has
	Notes      []string    // limitations of the comparison, to be shown in the reports
	First      []uint64    // seeds of the link orders, for the first phase and for the confirmation phase
	Confirm    []uint64

	base   *checkout.Base // nil without Options.Base
	sides  *build.Sides
	unlock func()

	groups     []*group
	candidates map[Benchmark]*candidate
	unjudged   []Report // outcomes that need no blocks
	newNanos   map[string]float64
	untracked  string // describes the files outside git that the benchmarks could read; see [Experiment.Key]
	budget     *budget
	advised    time.Duration // the budget that a note has named

	packageFacts map[string]*packageFacts
	injection    injection
}

// Open checks out the base, builds both sides for the first phase of measurement, and lists the
// benchmarks. An error is caused by the options or the sources, unless it is an
// [host.Error]. The caller must close the experiment.
func Open(ctx context.Context, o Options) (e *Experiment, err error) {
	if o.Now == nil {
		o.Now = time.Now
	}
	e = &Experiment{Options: o, budget: &budget{total: o.Budget, began: o.Now(), now: o.Now}}
	defer func() {
		if err != nil {
			// What an interrupted run has left is as good as it was.
			e.Close(e.unlock != nil && host.Exists(e.StatePath()))
			e = nil
		}
	}()
	began := time.Now() // Options.Now does not date files
	e.layouts()
	if err := e.prepareSides(ctx); err != nil {
		return e, err
	}
	if err := e.dropUnselected(); err != nil {
		return e, err
	}
	if err := e.sides.Build(ctx, e.First[:1], true, everyPackage); err != nil {
		return e, err
	}
	if err := e.markIdentical(ctx); err != nil {
		return e, err
	}
	e.budget.building.Store(int64(e.budget.spent()))
	if err := e.list(ctx); err != nil {
		return e, err
	}
	if slices.ContainsFunc(e.Benchmarks, func(b Benchmark) bool { return e.candidate(b).opensFiles }) {
		if e.untracked, err = e.base.Untracked(ctx, began); err != nil {
			return e, &host.Error{Err: err}
		}
	}
	e.Rule.Benchmarks = max(len(e.Benchmarks), 1)
	if err := e.Rule.Check(); err != nil {
		return e, err
	}
	listed := e.budget.spent()
	err = e.sides.Build(ctx, e.First[1:], false, func(pkg string) bool {
		return slices.ContainsFunc(e.Benchmarks, func(b Benchmark) bool {
			c := e.candidate(b)
			return b.Package == pkg && c.exposure != unaffected && e.affordable(e.blockCost(c))
		})
	})
	e.budget.building.Add(int64(e.budget.spent() - listed))
	return e, err
}

// note records a limit of the comparison, once.
func (e *Experiment) note(text string) {
	if !slices.Contains(e.Notes, text) {
		e.Notes = append(e.Notes, text)
		if e.OnNote != nil {
			e.OnNote(text)
		}
	}
}

// log passes on what a benchmark has printed.
func (e *Experiment) log(who string, printed foreign.Text) { e.Log.Print(who+" printed", printed) }

// Close releases the experiment's resources. If keep is true, it keeps the state file, from which a
// later run resumes.
func (e *Experiment) Close(keep bool) (err error) {
	if e.sides != nil {
		e.sides.Close()
	}
	if e.Base == "" {
		return os.RemoveAll(e.Work)
	}
	if e.unlock == nil {
		return nil
	}
	defer e.unlock()
	if e.base != nil {
		err = e.base.Remove()
	}
	if keep {
		return err
	}
	return errors.Join(err, remove(e.StatePath()))
}

func remove(file string) error {
	if err := os.Remove(file); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// FindState returns the path of the state file for the working tree that contains the folder. The file
// need not exist.
func FindState(ctx context.Context, dir string) (string, error) {
	r, err := checkout.Find(ctx, dir)
	if err != nil {
		return "", err
	}
	return filepath.Join(r.GitDir, workFolder, stateFile), nil
}

const workFolder, stateFile = "xbench-gate", "state.json"

// StatePath returns the path of the run's state file.
func (e *Experiment) StatePath() string { return filepath.Join(e.Work, stateFile) }

// layouts draws link orders.
func (e *Experiment) layouts() {
	rng := rand.New(rand.NewPCG(e.Seed, 0x6c61796f7574)) // "layout"
	for range e.Layouts {
		e.First = append(e.First, 1+rng.Uint64N(1<<31))
	}
	for range e.Layouts {
		e.Confirm = append(e.Confirm, 1+rng.Uint64N(1<<31))
	}
}

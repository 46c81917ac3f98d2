package gate

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
)

// A Target is some benchmarks.
type Target struct {
	Packages []string // patterns of the go tool
	Bench    string   // as of go test -bench
	CPUs     int      // GOMAXPROCS
}

// Options say what is compared, and how.
type Options struct {
	Dir     string // of the module that is judged, or a folder in it
	Base    string // a commit; empty: the working tree is compared with itself
	Targets []Target
	// Same are folders of the repository that the base gets from the working tree:
	// what measures, as opposed to what is measured.
	Same []string
	// AllowNew: a benchmark that only the working tree has is no error.
	AllowNew bool
	// AllowRemoved permits benchmarks that only the base has.
	AllowRemoved bool

	Tags  string // build tags of both sides, as for go test -tags
	Setup string // a shell command that runs in Dir on each side before it is built

	// Disturbed: what other work disturbed counts too.
	Disturbed bool

	CPUs    []int // to pin to, best first; none: unpinned
	Slice   time.Duration
	Layouts int // link orders of each phase
	Seed    uint64
	Rule    Rule // but for Benchmarks
}

// An Experiment is two sides, built, and the benchmarks that both have.
type Experiment struct {
	Options
	Work       string // the folder with binaries, the base, and the state
	Commit     string // of the base
	Dirty      int    // files of the working tree that are in no commit
	Unchanged  bool   // the working tree is the base
	Benchmarks []Benchmark
	New        []Benchmark // only the working tree has these
	Skipped    []Skipped   // these skip themselves, on both sides
	Removed    []Benchmark // only the base has these
	Notes      []string    // limits of the comparison, for the reports
	First      []uint64    // link orders
	Confirm    []uint64

	// Slow, of a benchmark, is how many iterations B does more than it says: an
	// injected slowdown. Counts of allocations are left out there.
	Slow map[string]int

	repo     *repo
	trees    [2]*tree
	packages []pair
	unlock   func()
}

// Open finds out what is compared, builds it as the first phase needs it, and
// lists the benchmarks. Its errors are of the command line or of the sources,
// unless they are an [EnvironmentError]. Close it.
func Open(ctx context.Context, o Options) (e *Experiment, err error) {
	e = &Experiment{Options: o}
	defer func() {
		if err != nil {
			// What an interrupted run has left is as good as it was.
			e.Close(e.unlock != nil && exists(e.StatePath()))
			e = nil
		}
	}()
	if o.Base == "" {
		if e.Work, err = os.MkdirTemp("", "xbench-gate-*"); err != nil {
			return e, &EnvironmentError{err}
		}
		if e.trees[B], _, err = workingTree(ctx, o.Dir); err != nil {
			return e, err
		}
		e.trees[A] = e.trees[B]
	} else if err := e.openBase(ctx); err != nil {
		return e, err
	}
	e.layouts()
	if err := os.MkdirAll(e.bin(), 0o777); err != nil {
		return e, &EnvironmentError{err}
	}
	if err := e.findPackages(ctx); err != nil {
		return e, err
	}
	if err := e.build(ctx, e.First[:1]); err != nil {
		return e, err
	}
	if err := e.list(ctx); err != nil {
		return e, err
	}
	e.Rule.Benchmarks = len(e.Benchmarks)
	if err := e.Rule.Check(); err != nil {
		return e, err
	}
	return e, e.build(ctx, e.First[1:])
}

// note records a limit of the comparison, once.
func (e *Experiment) note(text string) {
	if !slices.Contains(e.Notes, text) {
		e.Notes = append(e.Notes, text)
	}
}

// Close gives back what the experiment holds. What a later run could resume is
// kept if keep is true.
func (e *Experiment) Close(keep bool) error {
	defer func() {
		if e.unlock != nil {
			e.unlock()
		}
	}()
	if e.Base == "" {
		if e.Work == "" {
			return nil
		}
		return os.RemoveAll(e.Work)
	}
	if keep || e.Work == "" || e.unlock == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute) // after an interruption too
	defer cancel()
	return errors.Join(e.repo.remove(ctx, filepath.Join(e.Work, "base")), os.RemoveAll(e.bin()), remove(e.StatePath()))
}

func remove(file string) error {
	if err := os.Remove(file); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// FindState returns where the state of a run of the working tree that has the
// folder is kept, whether there is one or not.
func FindState(ctx context.Context, dir string) (string, error) {
	r, err := findRepo(ctx, dir)
	if err != nil {
		return "", err
	}
	return filepath.Join(r.dir, workFolder, stateFile), nil
}

const workFolder, stateFile = "xbench-gate", "state.json"

// StatePath is where the state of a run is kept.
func (e *Experiment) StatePath() string { return filepath.Join(e.Work, stateFile) }

func (e *Experiment) bin() string { return filepath.Join(e.Work, "bin") }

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

// binary is the file of a side. All names are equally long.
func (e *Experiment) binary(side Side, pkg string, layout uint64) Binary {
	i := slices.IndexFunc(e.packages, func(p pair) bool { return p.path == pkg })
	return Binary{
		Path: filepath.Join(e.bin(), fmt.Sprintf("%c%04d-%010d", "ab"[side], i, layout)),
		Dir:  e.packages[i].sides[side].dir,
	}
}

// build builds every package in these link orders.
func (e *Experiment) build(ctx context.Context, layouts []uint64) error {
	type job struct {
		side   Side
		pkg    testPackage
		layout uint64
	}
	var jobs []job
	for _, layout := range layouts {
		for _, p := range e.packages {
			for side, pkg := range p.sides {
				if pkg.path != "" && !(side == int(B) && e.Base == "") {
					jobs = append(jobs, job{Side(side), pkg, layout})
				}
			}
		}
	}
	builds, ctx := errgroup.WithContext(ctx)
	builds.SetLimit(runtime.NumCPU())
	for _, j := range jobs {
		builds.Go(func() error {
			return e.trees[j.side].build(ctx, j.pkg, j.layout, e.binary(j.side, j.pkg.path, j.layout).Path)
		})
	}
	if err := builds.Wait(); err != nil || e.Base != "" {
		return err
	}
	for _, j := range jobs { // the same bytes, in a file of their own
		data, err := os.ReadFile(e.binary(A, j.pkg.path, j.layout).Path)
		if err == nil {
			err = os.WriteFile(e.binary(B, j.pkg.path, j.layout).Path, data, 0o777)
		}
		if err != nil {
			return &EnvironmentError{err}
		}
	}
	return nil
}

package gate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"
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

// A pair is a package on both sides.
type pair struct {
	path  string
	sides [2]testPackage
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

func (e *Experiment) openBase(ctx context.Context) (err error) {
	if e.repo, err = findRepo(ctx, e.Dir); err != nil {
		return err
	}
	if e.Commit, err = e.repo.base(ctx, e.Base); err != nil {
		return err
	}
	if e.Dirty, err = e.repo.dirty(ctx); err != nil {
		return err
	}
	head, err := git(ctx, e.repo.top, "rev-parse", "HEAD")
	if err != nil {
		return err
	}
	e.Unchanged = e.Dirty == 0 && head == e.Commit
	e.Work = filepath.Join(e.repo.dir, workFolder)
	if err := os.MkdirAll(e.Work, 0o777); err != nil {
		return &EnvironmentError{err}
	}
	if e.unlock, err = lock(filepath.Join(e.Work, "lock")); err != nil {
		return err
	}
	top := filepath.Join(e.Work, "base")
	if err := e.repo.checkOut(ctx, top, e.Commit, e.Same); err != nil {
		return err
	}
	name := "the base " + e.Commit[:12]
	if len(e.Same) > 0 {
		if err := backport(top); err != nil {
			return &EnvironmentError{err}
		}
		name += fmt.Sprintf(" (with %s of the working tree)", strings.Join(e.Same, ", "))
	}
	e.trees[A], e.trees[B], err = newTrees(ctx, e.repo.top, e.Dir, name, top, filepath.Join(top, e.repo.at))
	switch {
	case err != nil:
	case len(e.Same) > 0:
		e.trees[A].hint = "; -pkg PATTERN -bench REGEXP compares benchmarks that both sides have themselves"
	case exists(filepath.Join(top, ".gitmodules")):
		e.trees[A].hint = "; submodules are not checked out there"
	}
	return err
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

func (e *Experiment) findPackages(ctx context.Context) error {
	var patterns []string
	for _, t := range e.Targets {
		patterns = append(patterns, t.Packages...)
	}
	slices.Sort(patterns)
	patterns = slices.Compact(patterns)
	var found [2][]testPackage
	for _, side := range []Side{B, A} { // what is wrong with both is said of the working tree
		if side == A && e.trees[A] == e.trees[B] {
			found[A] = found[B]
			break
		}
		var err error
		if found[side], err = e.trees[side].packages(ctx, patterns); err != nil {
			return err
		}
	}
	for _, b := range found[B] {
		p := pair{path: b.path, sides: [2]testPackage{{}, b}}
		if i := slices.IndexFunc(found[A], func(a testPackage) bool { return a.path == b.path }); i >= 0 {
			p.sides[A] = found[A][i]
		}
		e.packages = append(e.packages, p)
	}
	for _, a := range found[A] {
		if !slices.ContainsFunc(found[B], func(b testPackage) bool { return a.path == b.path }) {
			e.packages = append(e.packages, pair{path: a.path, sides: [2]testPackage{a, {}}})
		}
	}
	if len(e.packages) == 0 {
		return fmt.Errorf("no package of %s has tests, and so benchmarks", strings.Join(patterns, " "))
	}
	return nil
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

// list finds the benchmarks of both sides, and keeps the packages that have some.
func (e *Experiment) list(ctx context.Context) error {
	var found [2][]Benchmark
	var skipped [2][]Skipped
	for side := range found {
		if side == int(B) && e.Base == "" {
			found[B], skipped[B] = found[A], skipped[A]
			break
		}
		for _, t := range e.Targets {
			for _, p := range e.packages {
				if p.sides[side].path == "" {
					continue
				}
				list, skips, err := e.binary(Side(side), p.path, e.First[0]).List(ctx, p.path, t.Bench, t.CPUs)
				if err != nil {
					return fmt.Errorf("%s: %s: %w", e.trees[side].name, p.path, err)
				}
				for _, b := range list {
					if !slices.Contains(found[side], b) {
						found[side] = append(found[side], b)
					}
				}
				for _, s := range skips {
					if !hasSkipped(skipped[side], s.Benchmark) {
						skipped[side] = append(skipped[side], s)
					}
				}
			}
		}
	}
	var gone []Benchmark
	e.Benchmarks, e.New, gone = match(found[A], found[B])
	for _, s := range skipped[B] {
		if hasSkipped(skipped[A], s.Benchmark) {
			e.Skipped = append(e.Skipped, s)
		}
	}
	for _, b := range gone {
		if hasSkipped(skipped[B], b) {
			return fmt.Errorf("%v skips itself in the working tree, but not in %s: -bench with a pattern that leaves it out compares the others", b, e.trees[A].name)
		}
	}
	hint := "if it was renamed, -bench with a pattern that leaves it out compares the others"
	if len(gone) > 0 {
		return fmt.Errorf("%s in %s, but not in the working tree: %s", are(gone), e.trees[A].name, hint)
	}
	if len(e.New) > 0 && !e.AllowNew {
		return fmt.Errorf("%s in the working tree, but not in %s: %s; if it is new, -allow-new does", are(e.New), e.trees[A].name, hint)
	}
	if len(e.Benchmarks) == 0 {
		var patterns []string
		for _, t := range e.Targets {
			patterns = append(patterns, t.Bench)
		}
		text := "no benchmark of both sides matches " + strings.Join(slices.Compact(patterns), " or ")
		if n := len(e.Skipped); n > 0 {
			text += fmt.Sprintf(", but for %d that skip themselves, as %v does", n, e.Skipped[0].Benchmark)
		}
		return errors.New(text)
	}
	used := map[string]bool{}
	for _, b := range e.Benchmarks {
		used[b.Package] = true
	}
	for i, p := range e.packages {
		if !used[p.path] {
			e.packages[i].sides = [2]testPackage{} // keeps its number
		}
	}
	return nil
}

func hasSkipped(list []Skipped, b Benchmark) bool {
	return slices.ContainsFunc(list, func(s Skipped) bool { return s.Benchmark == b })
}

// match returns what both have, in the order of b, and what only one has.
func match(a, b []Benchmark) (both, onlyB, onlyA []Benchmark) {
	for _, x := range b {
		if slices.Contains(a, x) {
			both = append(both, x)
		} else {
			onlyB = append(onlyB, x)
		}
	}
	for _, x := range a {
		if !slices.Contains(b, x) {
			onlyA = append(onlyA, x)
		}
	}
	return both, onlyB, onlyA
}

// are begins a sentence about some benchmarks.
func are(list []Benchmark) string {
	switch n := len(list); n {
	case 1:
		return list[0].String() + " is"
	case 2:
		return fmt.Sprintf("%v and %v are", list[0], list[1])
	default:
		return fmt.Sprintf("%v and %d others are", list[0], n-1)
	}
}

// cpus are those that a benchmark is pinned to: the last ones. On the first of a
// machine are most interrupts; and where others are siblings of a core, the last
// ones are of different cores still.
func (e *Experiment) cpus(b Benchmark) []int {
	return e.CPUs[max(len(e.CPUs)-b.CPUs, 0):]
}

// Start returns a state with no blocks: every benchmark with as many iterations as
// take one slice on the base. One that prints no time there has no verdict but
// Inconclusive, and does not keep the others from theirs.
func (e *Experiment) Start(ctx context.Context) (*State, error) {
	s := &State{Schema: StateSchema, Seed: e.Seed}
	if err := e.warmUp(ctx); err != nil {
		return nil, err
	}
	for _, b := range e.Benchmarks {
		base := e.binary(A, b.Package, e.First[0])
		n, usual, err := base.Calibrate(ctx, b, e.cpus(b), e.Slice)
		if without := new(noTimeError); errors.As(err, &without) {
			s.Subjects = append(s.Subjects, &Subject{Benchmark: b, Untimed: noTime})
			continue
		}
		if err != nil {
			return nil, err
		}
		s.Subjects = append(s.Subjects, &Subject{Benchmark: b, Iterations: n, Usual: usual})
	}
	return s, nil
}

// warmUp starts every binary of the first phase once, so that none pays for a cold
// file in its first block.
func (e *Experiment) warmUp(ctx context.Context) error {
	for _, layout := range e.First {
		for _, p := range e.packages {
			for side, pkg := range p.sides {
				if pkg.path == "" {
					continue
				}
				if _, _, err := e.binary(Side(side), p.path, layout).run(ctx, nil, 1, "^$", "1x", patience); err != nil {
					return fmt.Errorf("%s: %s: %w", e.trees[side].name, p.path, err)
				}
			}
		}
	}
	return nil
}

// measure does a slice; it is a [Config.Slice].
func (e *Experiment) measure(ctx context.Context, b *Subject, side Side, layout uint64) (Slice, error) {
	n, more := b.Iterations, e.Slow[b.ID()]
	if side == B {
		n += more
	}
	s, err := e.binary(side, b.Package, layout).Slice(ctx, b.Benchmark, e.cpus(b.Benchmark), n, b.Usual, e.Slice)
	if err != nil {
		return s, fmt.Errorf("%s: %w", e.trees[side].name, err)
	}
	s.Nanoseconds *= float64(n) / float64(b.Iterations)
	if e.Disturbed {
		s.Disturbed = ""
	}
	if more > 0 {
		s.Allocs, s.Bytes = Unknown, Unknown
	}
	return s, nil
}

// Config is how the experiment is run, but for its budget, saving and progress.
func (e *Experiment) Config() *Config {
	return &Config{
		Rule: e.Rule, Seed: e.Seed, Layouts: e.First, Confirm: e.Confirm,
		Slice: e.measure, Prepare: func(ctx context.Context) error { return e.build(ctx, e.Confirm) },
		Now: time.Now,
	}
}

// Key tells experiments apart: what is measured, to the last byte, test data
// included, and how.
func (e *Experiment) Key() (string, error) {
	h := xxhash.New()
	fmt.Fprintln(h, e.Rule, e.Slice, e.Disturbed, e.CPUs, e.First, e.Confirm, e.Benchmarks, e.Commit)
	for _, s := range slices.Sorted(slices.Values(environment())) {
		if strings.HasPrefix(s, "GO") { // GOGC, GODEBUG, ...
			fmt.Fprintln(h, s)
		}
	}
	for _, p := range e.packages {
		for side, pkg := range p.sides {
			if pkg.path == "" {
				continue
			}
			f, err := os.Open(e.binary(Side(side), p.path, e.First[0]).Path)
			if err == nil {
				_, err = io.Copy(h, f)
				err = cmp.Or(err, f.Close())
			}
			if err == nil {
				err = hashFolder(h, filepath.Join(pkg.dir, "testdata"))
			}
			if err != nil {
				return "", &EnvironmentError{err}
			}
		}
	}
	return strconv.FormatUint(h.Sum64(), 16), nil
}

// hashFolder adds the files below the folder, if it is there.
func hashFolder(h io.Writer, dir string) error {
	return filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if path == dir && errors.Is(err, fs.ErrNotExist) {
			return fs.SkipAll
		}
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		at, _ := filepath.Rel(dir, path) // it is below
		fmt.Fprintln(h, at)
		_, err = io.Copy(h, f)
		return err
	})
}

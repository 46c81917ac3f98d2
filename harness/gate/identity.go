package gate

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"xidlab/internal/fileuse"
)

func (e *Experiment) copies() fileuse.Trees {
	return fileuse.Trees{A: e.trees[A].checkout.top, B: resolved(e.repo.top)}
}

// watchFiles lets the listing record the files that benchmarks open, until stop is called.
func (e *Experiment) watchFiles() (stop func()) {
	if e.Base != "" && (e.Identity || e.AllowNew) {
		e.watcher, e.watchError = e.copies().Watch(resolved(e.trees[B].goEnv.GOMODCACHE))
	}
	return func() {
		if e.watcher != nil {
			e.watcher.Close()
			e.watcher = nil
		}
	}
}

// watched records what a package's benchmarks open during run.
func (e *Experiment) watched(pkg string, run func()) {
	f := e.facts(pkg)
	if e.watcher == nil {
		f.unwatched = true
		run()
		return
	}
	opened, complete := e.watcher.During(run)
	f.opened, f.unwatched = append(f.opened, opened...), f.unwatched || !complete
}

// markEqualBinaries is the first half of the test for identity; checkData is the second.
func (e *Experiment) markEqualBinaries(ctx context.Context) error {
	if !e.Identity || e.Base == "" {
		return nil
	}
	for _, p := range e.packages {
		f := e.facts(p.path)
		if f.sources[A] != f.sources[B] || slices.ContainsFunc(p.sides[:], func(pkg testPackage) bool { return pkg.path == "" || pkg.broken != nil }) {
			continue
		}
		var files [2]string
		for side, pkg := range p.sides {
			files[side] = e.binary(Side(side), p.path, e.First[0]).Path
			if pkg.needsPaths { // they differ between the sides, so compare builds without them
				pkg.needsPaths, files[side] = false, filepath.Join(e.bin(), fmt.Sprint("trimmed", side))
				if err := e.trees[side].build(ctx, pkg, e.First[0], files[side]); err != nil {
					return err
				}
			}
		}
		f.identical = fileuse.SameContent(files[A], files[B])
	}
	return nil
}

// checkData withdraws the identity of a package unless its testdata folder, and the files that it
// has opened so far, are equal on both sides.
func (e *Experiment) checkData(p pair) {
	f := e.facts(p.path)
	if !f.identical {
		return
	}
	dir := e.inRepository(B, p.sides[B].dir)
	differs := e.copies().Differs(f.opened)
	if differs == "" {
		differs = e.copies().DiffersBelow(filepath.Join(dir, "testdata"))
	}
	switch {
	case e.watchError != nil:
		e.note("equal binaries are measured in full, because their data may differ: " + e.watchError.Error())
	case f.unwatched:
		e.note(p.path + " has equal binaries, but is measured in full: it opens too many files to compare")
	case differs != "":
		e.note(p.path + " has equal binaries, but is measured in full: the sides differ in " + differs)
	case dir == e.inRepository(A, p.sides[A].dir):
		return
	}
	f.identical = false
}

// identityFactor is how much slower the working tree's only sample may be. Beyond that the sides
// may differ in an input that the gate cannot see, so the benchmark is measured in full.
const identityFactor = 1.5

// timeIdentical samples both sides of each benchmark that passes by identity. If other benchmarks
// need the budget, it uses a tenth of it. The rest keep the single iteration of the listing.
func (e *Experiment) timeIdentical(ctx context.Context, s *State) error {
	reserve := e.Left() / 2
	if slices.ContainsFunc(s.Subjects, func(b *Subject) bool { return !e.facts(b.Package).identical }) {
		reserve = e.Left() / 10 * 9
	}
	for _, b := range s.Subjects {
		if !e.facts(b.Package).identical {
			b.Identical = nil // of an interrupted run
			continue
		}
		if b.Identical != nil || !b.Uncalibrated {
			continue
		}
		samples, err := e.timeOnce(e.sampler(ctx, b, A, reserve), e.sampler(ctx, b, B, reserve))
		_, failed := errors.AsType[*failedError](err)
		switch listed := e.candidate(b.Benchmark).sides; {
		case err == errTimeUp || err == errNoTime:
			b.Identical = &[2]Slice{listed[A].sample, listed[B].sample}
		case failed: // calibration reports it
		case err != nil:
			return err
		case samples[B].Nanoseconds <= identityFactor*samples[A].Nanoseconds:
			b.Identical = &samples
		}
	}
	return nil
}

// timeOnce tries a second time if the samples are far apart. If time ends then, the first pair stands.
func (e *Experiment) timeOnce(run ...sampler) (samples [2]Slice, err error) {
	n, err := ramp(run[B], e.Slice, mostIterations)
	if err != nil {
		return samples, err
	}
	for try := range 2 {
		first := samples
		for side := range samples {
			s, err := run[side](n)
			if try > 0 && (err == errTimeUp || err == errNoTime) {
				return first, nil
			}
			if err != nil {
				return samples, err
			}
			samples[side] = s.Slice
		}
		if samples[B].Nanoseconds <= identityFactor*samples[A].Nanoseconds {
			break
		}
	}
	return samples, nil
}

func (r Rule) identical(b *Subject) Report {
	base, work := b.Identical[A], b.Identical[B]
	samples := [2][]Slice{{base}, {work}}
	out := Report{
		Benchmark: b.Benchmark, Verdict: Pass, Identical: true, First: r.Tally(nil),
		Nanos: [2]float64{base.Nanoseconds, work.Nanoseconds}, Metrics: medians(samples),
	}
	for _, c := range counts {
		if e, known := c.compare(samples, 0); known && !e.alwaysZero() {
			out.Exact = append(out.Exact, Exact{Unit: e.Unit, A: e.A, B: e.B, Exact: e.A == e.B})
		}
	}
	return out
}

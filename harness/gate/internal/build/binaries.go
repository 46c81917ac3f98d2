package build

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
	"golang.org/x/sync/errgroup"

	"xidlab/harness/gate/internal/host"
)

var majorVersion = regexp.MustCompile(`/v([2-9]|[1-9]\d+)$`)

// Binary returns the test binary of one side of a pair, in a link order. It has the name that go test
// gives it, because programs look for ".test" in os.Args[0].
func (s *Sides) Binary(side int, pair string, layout uint64) string {
	i := s.index(pair)
	name := path.Base(majorVersion.ReplaceAllString(s.Pairs[i].Sides[side].Path, "")) + ".test"
	return filepath.Join(s.Scratch, sideNames[side], fmt.Sprintf("%04d-%010d", i, layout), name)
}

// Build builds the missing binaries of the wanted pairs, in these link orders. With keepGoing, a
// package that does not compile is marked as broken, and is no error.
func (s *Sides) Build(ctx context.Context, layouts []uint64, keepGoing bool, wanted func(pair string) bool) error {
	type job struct {
		side   int
		pair   *Pair
		layout uint64
	}
	file := func(j job, side int) string { return s.Binary(side, j.pair.Path, j.layout) }
	var jobs []job
	for _, layout := range layouts {
		for i, p := range s.Pairs {
			for side, pkg := range p.Sides {
				j := job{side, &s.Pairs[i], layout}
				if pkg.builds() && wanted(p.Path) && !s.built[file(j, side)] {
					jobs = append(jobs, j)
				}
			}
		}
	}
	errs := make([]error, len(jobs))
	var builds errgroup.Group
	builds.SetLimit(min(runtime.NumCPU(), runtime.GOMAXPROCS(0))) // the latter follows a CPU quota
	for i, j := range jobs {
		builds.Go(func() error {
			seed := j.layout
			if j.side == Base && s.Checkout == nil { // a change moves functions, so the sides of a self-test differ too
				seed += 1 << 32
			}
			errs[i] = s.Trees[j.side].build(ctx, j.pair.Sides[j.side], seed, file(j, j.side))
			return ctx.Err()
		})
	}
	if err := builds.Wait(); err != nil {
		return err
	}
	for i, j := range jobs {
		_, refused := errors.AsType[*host.Error](errs[i])
		if errs[i] != nil && (refused || !keepGoing) {
			return errs[i]
		}
		j.pair.Sides[j.side].Broken = errs[i]
		s.built[file(j, j.side)] = true
	}
	return nil
}

// build builds the test binary of the package. It leaves out debugging data and, unless the package
// needs them, source paths. Equal sources then give equal binaries.
func (t *Tree) build(ctx context.Context, pkg Package, layout uint64, to string) error {
	args := []string{"test", "-c", "-vet=off", "-buildvcs=false", "-o", to}
	if !pkg.needsPaths {
		args = append(args, "-trimpath")
	}
	link := "-s -w"
	if !t.fixedLayout {
		link += " -randlayout=" + strconv.FormatUint(layout, 10)
	}
	if t.aligned && !strings.Contains(t.flags.String(), "-funcalign") {
		link += " " + alignFunctions
	}
	args = append(args, "-ldflags="+link)
	// Only the last -ldflags whose pattern matches applies, so each one carries ours.
	for _, value := range t.flags.Values("ldflags") {
		args = append(args, "-ldflags="+value+" "+link)
	}
	_, err := t.goTool(ctx, append(args, pkg.Path)...)
	return err
}

// Equal reports whether both sides of a pair have the same folder, test binary and testdata. Build
// must have built the pair in that link order. What cannot be read counts as different.
func (s *Sides) Equal(ctx context.Context, p Pair, layout uint64) (bool, error) {
	a, b := p.Sides[Base], p.Sides[Work]
	if !a.builds() || !b.builds() || p.sources[Base] != p.sources[Work] || s.Trees[Base].InRepository(a.Dir) != s.Trees[Work].InRepository(b.Dir) {
		return false, nil
	}
	var sums [2]uint64
	for side, pkg := range p.Sides {
		file := s.Binary(side, p.Path, layout)
		if pkg.needsPaths { // they differ between the sides, so compare builds without them
			pkg.needsPaths, file = false, filepath.Join(s.Trees[side].scratch, "trimmed")
			if err := s.Trees[side].build(ctx, pkg, layout, file); err != nil {
				return false, err
			}
		}
		h := xxhash.New()
		if hashInputs(h, file, pkg) != nil {
			return false, nil
		}
		sums[side] = h.Sum64()
	}
	s.Pair(p.Path).equal = sums[Base] == sums[Work]
	return sums[Base] == sums[Work], nil
}

// Hash writes the binaries of a link order, the testdata folders, the changed files and the installed tools to h.
func (s *Sides) Hash(h io.Writer, layout uint64) error {
	for _, p := range s.Pairs {
		for side, pkg := range p.Sides {
			if !pkg.builds() {
				continue
			}
			if err := hashInputs(h, s.Binary(side, p.Path, layout), pkg); err != nil {
				return err
			}
		}
	}
	if c := s.Checkout; c != nil {
		for _, file := range c.Changed {
			fmt.Fprintln(h, file, hashChanged(h, filepath.Join(c.Work, file)) == nil) // it may be gone
		}
	}
	return errors.Join(host.HashFolder(h, s.Trees[Base].goBin()), host.HashFolder(h, s.Trees[Work].goBin()))
}

// hashChanged writes a file, a submodule or a link to h. It does not enter the folder of a link, which may be of any size.
func hashChanged(h io.Writer, file string) error {
	if info, err := os.Lstat(file); err == nil && info.IsDir() {
		return host.HashFolder(h, file)
	}
	target, _ := os.Readlink(file) // any other file has no target
	fmt.Fprintln(h, target)
	return host.HashFile(h, file)
}

func hashInputs(h io.Writer, binary string, pkg Package) error {
	return errors.Join(host.HashFile(h, binary), host.HashFolder(h, host.Resolved(filepath.Join(pkg.Dir, "testdata"))))
}

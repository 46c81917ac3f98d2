package build

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"

	"xidlab/harness/gate/internal/host"
	"xidlab/harness/gate/internal/reach"
	"xidlab/internal/foreign"
)

// Changes compares the compiled symbols of some pairs. The result lacks each pair in which the symbols might not show
// the whole change, and a note gives the reason.
func (s *Sides) Changes(ctx context.Context, pairs []string) (map[string]*reach.Change, error) {
	const unknown = "benchmarks are measured whether or not they reach the change, because "
	affected := map[string][2][]string{}
	for _, pair := range pairs {
		if packages, err := s.affected(s.Pair(pair)); err != nil {
			s.Note(unknown + err.Error())
		} else {
			affected[pair] = packages
		}
	}
	changes := map[string]*reach.Change{}
	// With the flags of their binaries, the other packages are in the build cache.
	for _, needsPaths := range []bool{false, true} {
		batch := maps.Clone(affected)
		maps.DeleteFunc(batch, func(pair string, _ [2][]string) bool {
			return s.Pair(pair).Sides[Work].needsPaths != needsPaths
		})
		if len(batch) == 0 {
			continue
		}
		var listings [2]map[string]reach.Listing
		errs := make(chan error)
		for side, t := range s.Trees {
			go func() {
				var err error
				listings[side], err = t.listings(ctx, batch, side, needsPaths)
				errs <- err
			}()
		}
		if err := cmp.Or(<-errs, <-errs); ctx.Err() != nil {
			return nil, ctx.Err()
		} else if err != nil {
			s.noteFailure(fmt.Errorf(unknown+"the compiler's listing was not understood: %w", err))
			continue
		}
		for pair := range batch {
			if s.Pair(pair).equal {
				listings[Base][pair] = listings[Work][pair]
			}
			changes[pair] = reach.Compare(pair, [2]reach.Listing{listings[Base][pair], listings[Work][pair]})
			changes[pair].ReadsNoFiles = s.harnessOf(s.Trees[Work], pair)
			for _, pkg := range s.Trees[Work].linkedInto(pair) {
				changes[pair].AllMethods = changes[pair].AllMethods || pkg.facts.listsTypes
			}
		}
	}
	return changes, nil
}

// listings compiles one side's affected packages again, and returns the listing of each pair.
func (t *Tree) listings(ctx context.Context, affected map[string][2][]string, side int, needsPaths bool) (
	map[string]reach.Listing, error) {
	var flags []string
	if !slices.ContainsFunc(slices.Collect(maps.Values(affected)), func(p [2][]string) bool { return len(p[side]) > 0 }) {
		return map[string]reach.Listing{}, nil
	}
	const list = "=-S -dwarf=false"
	for pair, packages := range affected {
		flags = append(flags, "-gcflags="+pair+list) // external tests inherit them, even if the package has no file
		for _, path := range packages[side] {
			flags = append(flags, "-gcflags="+plain(path)+list)
			if len(t.listed[path].SFiles) > 0 {
				flags = append(flags, "-asmflags="+plain(path)+"=-S")
			}
		}
	}
	if !needsPaths {
		flags = append(flags, "-trimpath")
	}
	slices.Sort(flags)
	verb := []string{"test", "-c", "-o", os.DevNull, "-vet=off", "-ldflags=-s -w"}
	if t.listCompiles { // this saves linking, and takes several packages even in Go 1.20
		verb = []string{"list", "-export", "-test"}
	}
	cmd := t.goCommand(ctx, slices.Concat(verb, strings.Fields("-buildvcs=false -v=false -x=false"),
		slices.Compact(flags), slices.Sorted(maps.Keys(affected)))...)
	group, err := host.NewGroup(cmd)
	if err != nil {
		return nil, err
	}
	defer group.Release()
	log, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, err
	}
	all, err := reach.Parse(log)
	_, _ = io.Copy(io.Discard, log) // lets the command end after an error
	if err := cmp.Or(err, cmd.Wait()); err != nil {
		return nil, err
	}
	for heading := range all {
		if t.folders[strings.Trim(plain(heading), "[]")] == "" {
			return nil, &foreign.Error{Err: errors.New("it has an unknown package, which the log names"),
				Heading: "the compiler listed", Printed: foreign.New(heading)}
		}
	}
	listings := map[string]reach.Listing{}
	for pair, packages := range affected {
		listings[pair] = reach.Listing{}
		for _, path := range packages[side] {
			if listings[pair][path] = all[path]; all[path] == nil {
				return nil, fmt.Errorf("it lacks %s", path)
			}
			if name := plain(path); name != path && len(t.listed[path].SFiles) > 0 {
				// The heading of the assembler's output lacks the test. Newer versions of Go put it in brackets.
				if all["["+name+"]"] != nil {
					name = "[" + name + "]"
				}
				listings[pair][path] = slices.Concat(all[path], all[name])
			}
		}
	}
	return listings, nil
}

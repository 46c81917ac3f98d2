package main

import (
	"bytes"
	"cmp"
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xidlab/internal/atomicfile"
	"xidlab/internal/revision"
)

// measurements carries out the steps of the plan whose results are missing; anew,
// also the others. A result is measured beside the folder, and moved there when it
// is complete, in the place of the older one. So nothing is lost by an interruption,
// and a run that was interrupted goes on the next time.
func measurements(ctx context.Context, j *job, anew, long bool, only []string, stdout, stderr io.Writer) error {
	for _, name := range only {
		if !slices.Contains(order(), name) {
			return &coded{exitUsage, unknown("result named", name, order())}
		}
	}
	dir := j.folder()
	staging := dir + ".new"
	tools, err := os.MkdirTemp("", revision.BuildFolder)
	if err != nil {
		return err
	}
	defer os.RemoveAll(tools)
	for i := range plan {
		s := &plan[i]
		if len(only) > 0 && !slices.Contains(only, s.name) || s.long && !long && !slices.Contains(only, s.name) {
			continue
		}
		there, err := fileOf(dir, s)
		if err != nil {
			return &coded{exitUsage, err}
		}
		if there != nil && !there.Partial && !anew {
			fmt.Fprintf(stdout, "%-10s exists: %s\n", s.name, filepath.Base(there.path))
			continue
		}
		if s.goTest {
			fmt.Fprintf(stdout, "%-10s %s; about %s\n", s.name, s.about, took(s.usual))
			if err := s.runBenchmark(ctx, j.root, dir, there, stderr); err != nil {
				return err
			}
			continue
		}
		xbench, err := build(ctx, j.root, tools, s.sim, stderr)
		if err != nil {
			return err
		}
		args, err := s.lineInto(j.root, staging)
		if err != nil {
			return err
		}
		if s.input != "" {
			input, err := inputOf(j.root, dir, s.input)
			if err != nil {
				return &coded{exitUsage, err}
			}
			args = append(args, input)
		}
		if s.mutexes {
			copies := filepath.Join(j.root, filepath.FromSlash(mutexFolder))
			defer os.RemoveAll(copies)
			if err := writeMutexCopies(os.DirFS(j.root), copies); err != nil {
				return err
			}
		}
		fmt.Fprintf(stdout, "%-10s %s; about %s\n           xbench %s\n", s.name, s.about, took(s.usual), strings.Join(args, " "))
		begun := time.Now()
		if err := carryOut(ctx, j.root, xbench, args, s.mayMiss, stderr); err != nil {
			return err
		}
		done, err := fileOf(staging, s)
		switch {
		case err != nil:
			return err
		case done == nil || done.Partial:
			return &coded{exitEnvironment, fmt.Errorf("xbench %s left no complete result in %s", strings.Join(args, " "), staging)}
		}
		if err := install(done, there, dir); err != nil {
			return err
		}
		fmt.Fprintf(stdout, "           %s\n", took(time.Since(begun)))
	}
	return removeEmpty(staging)
}

// folder is that of the results.
func (j *job) folder() string {
	if filepath.IsAbs(j.results) {
		return filepath.Clean(j.results)
	}
	return filepath.Join(j.root, filepath.FromSlash(j.results))
}

// fileOf returns the result of a step in a folder, nil if there is none.
func fileOf(dir string, s *step) (*file, error) {
	all, err := openFolder(&store{dir: filepath.ToSlash(dir), loose: true})
	if err != nil {
		return nil, err
	}
	for _, f := range all.files {
		if f.step == s {
			return f, nil
		}
	}
	return nil, nil
}

// inputOf returns the path, from the root, of the result of a step in a folder.
func inputOf(root, dir, name string) (string, error) {
	all, err := openFolder(&store{dir: filepath.ToSlash(dir), loose: true})
	if err != nil {
		return "", err
	}
	f, err := all.find(name)
	if err != nil {
		return "", err
	}
	rel, err := filepath.Rel(root, f.path)
	return filepath.ToSlash(rel), err
}

// lineInto is the command line of a step with its result in the folder: it goes on
// with a run that lies there; what else lies there of it is taken away.
func (s *step) lineInto(root, staging string) ([]string, error) {
	old, err := fileOf(staging, s)
	if err != nil {
		return nil, err
	}
	if old != nil && old.run != nil && old.Partial {
		return []string{"run", "-resume", old.path}, nil
	}
	if old != nil {
		if err := removeFiles(filesOf(old.path)); err != nil {
			return nil, err
		}
	}
	into := "-o"
	if s.evidence() {
		into = "-save"
	}
	// The line is a part of the result: where the tree lies is nobody's business.
	if rel, err := filepath.Rel(root, staging); err == nil {
		staging = filepath.ToSlash(rel)
	}
	return append(slices.Clone(s.args), into, staging), nil
}

// filesOf are the files of a result: a run has two.
func filesOf(path string) []string {
	return []string{path, baseOf(path) + ".bench"}
}

// build makes xbench, once for either build.
func build(ctx context.Context, root, tools string, sim bool, stderr io.Writer) (string, error) {
	name, args := "xbench", []string{"build", "-buildvcs=false"} // Go would count new results as a modification
	if sim {
		name, args = "xbench-sim", append(args, "-tags", "sim")
	}
	at := filepath.Join(tools, name)
	if _, err := os.Stat(at); err == nil {
		return at, nil
	}
	cmd := exec.CommandContext(ctx, "go", append(args, "-o", at, "./cmd/xbench")...)
	cmd.Dir, cmd.Stderr = root, stderr
	if err := cmd.Run(); err != nil {
		return "", &coded{exitEnvironment, fmt.Errorf("build xbench: %w", err)}
	}
	return at, nil
}

// carryOut runs xbench. An interruption is passed on, so that it keeps what it has.
func carryOut(ctx context.Context, root, xbench string, args []string, mayMiss bool, stderr io.Writer) error {
	cmd := exec.CommandContext(ctx, xbench, args...)
	cmd.Dir, cmd.Stderr = root, stderr
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = time.Minute
	err := cmd.Run()
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil && !(mayMiss && cmd.ProcessState.ExitCode() == 1):
		return &coded{exitEnvironment, fmt.Errorf("xbench %s: %w", strings.Join(args, " "), err)}
	}
	return nil
}

// install stores a result in the folder, and removes the older one and all that was written beside it.
func install(done, old *file, dir string) error {
	machine := filepath.Join(dir, filepath.Base(filepath.Dir(done.path)))
	if err := os.MkdirAll(machine, 0o777); err != nil {
		return err
	}
	stored := filepath.Join(machine, filepath.Base(done.path)+".gz")
	if done.step.example {
		stored = filepath.Join(machine, done.step.name+".json.gz")
	}
	if err := pack(done.path, stored); err != nil {
		return err
	}
	plots, err := filepath.Glob(baseOf(done.path) + "*.*") // xbench run draws
	if err != nil {
		return err
	}
	obsolete := append(filesOf(done.path), slices.DeleteFunc(plots, func(p string) bool { return !isPicture(p) })...)
	if old != nil && filepath.FromSlash(old.path) != stored {
		obsolete = append(obsolete, filesOf(old.path)...)
	}
	return removeFiles(obsolete)
}

func removeFiles(paths []string) error {
	for _, p := range paths {
		if err := os.Remove(p); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return nil
}

// pack writes a JSON file without its indentation, and compressed with gzip.
func pack(from, to string) error {
	raw, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	var compact, packed bytes.Buffer
	if err := json.Compact(&compact, raw); err != nil {
		return err
	}
	w := gzip.NewWriter(&packed)
	_, err = w.Write(append(compact.Bytes(), '\n'))
	if err := cmp.Or(err, w.Close()); err != nil {
		return err
	}
	return atomicfile.Write(to, packed.Bytes())
}

// removeEmpty takes the folder away, as far as nothing is left in it.
func removeEmpty(dir string) error {
	machines, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	for _, m := range machines {
		_ = os.Remove(filepath.Join(dir, m.Name())) // fails if something is in it, which stays
	}
	_ = os.Remove(dir)
	return nil
}

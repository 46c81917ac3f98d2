package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/harness/result"
	ranking "xidlab/harness/verdict"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/outfile"
)

// A store is the results that the texts speak of: runs of one machine, and evidence, which
// may be of another one.
type store struct {
	dir   string // such as results/paper
	loose bool   // it is being made: pictures may lie there, and runs of the machine before
	files []*file
}

// A file is one result: a run, evidence, or the output of a Go benchmark.
type file struct {
	result.Origin
	path     string // with the folder, by slashes
	step     *step
	run      *measured.Run
	evidence *evidence.File
	lines    []benchmarkLine
	card     *ranking.Verdict // of run, once it was needed
}

// openStore reads every file of the folder, and refuses what has no business there.
// A folder that does not exist is an empty store.
func openStore(dir string) (*store, error) { return openFolder(&store{dir: dir}) }

func openFolder(s *store) (*store, error) {
	dir := s.dir
	machines, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err != nil {
		return nil, fmt.Errorf("results: %w", err)
	}
	for _, m := range machines {
		if !m.IsDir() {
			return nil, fmt.Errorf("results: %s is not a machine's folder: remove it", path.Join(dir, m.Name()))
		}
		entries, err := os.ReadDir(filepath.Join(dir, m.Name()))
		if err != nil {
			return nil, fmt.Errorf("results: %w", err)
		}
		for _, e := range entries {
			if err := s.add(m.Name(), e.Name()); err != nil {
				return nil, err
			}
		}
	}
	slices.SortFunc(s.files, func(a, b *file) int { return slices.Index(order(), a.step.name) - slices.Index(order(), b.step.name) })
	for i := 1; i < len(s.files); i++ {
		if a, b := s.files[i-1], s.files[i]; a.step == b.step {
			return nil, fmt.Errorf("results: %s and %s are both results of %s: remove the older one", a.path, b.path, a.step.name)
		}
		a, b := s.files[0], s.files[i] // runs come before evidence
		if x, y := a.Env.Fingerprint(), b.Env.Fingerprint(); x != y && b.evidence == nil && !s.loose {
			return nil, fmt.Errorf("results: %s and %s were measured on two machines, %s and %s: the documents describe only one", a.path, b.path, x, y)
		}
	}
	return s, nil
}

func order() (names []string) {
	for _, s := range plan {
		names = append(names, s.name)
	}
	return names
}

// add reads a file of a machine's folder.
func (s *store) add(machine, name string) error {
	at := path.Join(s.dir, machine, name)
	open := openResult
	switch {
	case strings.HasSuffix(name, benchmarkSuffix):
		open = openBenchmark
	case path.Ext(name) == ".bench": // beside a run, and made from it
		if _, err := os.Stat(result.Locate(at)); errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("results: %s has no run beside it: remove it", at)
		}
		return nil
	case s.loose && isPicture(name):
		return nil
	case path.Ext(strings.TrimSuffix(name, ".gz")) != ".json":
		return fmt.Errorf("results: %s is not an xbench result: remove it", at)
	}
	f, err := open(at)
	if err != nil {
		return err
	}
	if got := f.Env.Fingerprint(); got != machine {
		return fmt.Errorf("results: %s is from the machine %s, so it is in the wrong folder", at, got)
	}
	if f.step = match(f.Command); f.step == nil {
		return fmt.Errorf("results: %s was made by %q, which is not one of the paper's commands: see go run ./paper -list", at, strings.Join(f.Command, " "))
	}
	s.files = append(s.files, f)
	return nil
}

func openResult(at string) (*file, error) {
	run, found, err := result.Open(at)
	if err != nil {
		return nil, err
	}
	return &file{Origin: result.OriginOf(run, found), path: at, run: run, evidence: found}, nil
}

// baseOf returns the path of a JSON file without its extensions.
func baseOf(file string) string { return strings.TrimSuffix(strings.TrimSuffix(file, ".gz"), ".json") }

func isPicture(file string) bool {
	return slices.Contains([]string{".svg", ".png", ".pdf", ".html"}, path.Ext(file))
}

// writeBench writes every run into dir in the Go benchmark format, and names the files on stdout.
func (s *store) writeBench(dir string, stdout io.Writer) error {
	if err := os.MkdirAll(dir, 0o777); err != nil {
		return err
	}
	for _, f := range s.files {
		if f.run == nil {
			continue
		}
		var text bytes.Buffer
		if err := result.WriteBench(&text, f.run); err != nil {
			return err
		}
		to := filepath.Join(dir, path.Base(baseOf(f.path))+".bench")
		if err := outfile.Bench.Write(to, text.Bytes()); err != nil {
			return err
		}
		fmt.Fprintln(stdout, to)
	}
	return nil
}

// find returns the file of a step. The error says how to make one.
func (s *store) find(name string) (*file, error) {
	if !slices.Contains(order(), name) {
		return nil, unknown("result named", name, order())
	}
	for _, f := range s.files {
		if f.step.name == name {
			if f.Partial {
				return nil, fmt.Errorf("%s is partial: finish it with go run ./paper -measure", f.path)
			}
			return f, nil
		}
	}
	return nil, fmt.Errorf("%s has no result of %s: make it with go run ./paper -measure", s.dir, name)
}

func (s *store) runOf(name string) (*file, error) {
	f, err := s.find(name)
	if err == nil && f.run == nil {
		err = fmt.Errorf("%s is not a benchmark run", name)
	}
	return f, err
}

func (s *store) evidenceOf(kind string) (*file, error) {
	f, err := s.find(kind)
	if err == nil && f.evidence == nil {
		err = fmt.Errorf("%s is a benchmark run", kind)
	}
	return f, err
}

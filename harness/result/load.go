package result

import (
	"bytes"
	"cmp"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"xidlab/internal/limit"
	"xidlab/internal/textfile"
)

// Load reads a run that this package wrote. path may name the run's .json file, which may be
// compressed, or its .bench file. An error says whether the file is missing, is damaged, was not
// written by xbench, or has another schema version.
func Load(path string) (*Run, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, fmt.Errorf("read results: %s is a folder: name a result file in it", path)
	}
	named := path
	path = Locate(path)
	raw, err := ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) && isBench(named) {
		return nil, fmt.Errorf("%w; %s is read from the %s file beside it", err, named, jsonExt)
	}
	if err != nil {
		return nil, err
	}
	return Decode(path, raw)
}

// ReadFile returns the text of a result file, which may be compressed with gzip, bzip2, zstd or xz.
func ReadFile(path string) ([]byte, error) {
	text, err := textfile.ReadFile(path, limit.Bytes)
	count := func(s string) int64 { return int64(bytes.Count(text, []byte(s))) }
	err = cmp.Or(err, limit.Objects.Check(count("{")+count("null")), limit.Values.Check(count(",")))
	switch _, unread := errors.AsType[*fs.PathError](err); {
	case unread:
		return nil, fmt.Errorf("read results: %w", err)
	case errors.Is(err, limit.ErrExceeded):
		return nil, fmt.Errorf("read results: %s: %w", path, err)
	case err != nil:
		return nil, Damaged(path, err)
	}
	return text, nil
}

func isBench(path string) bool { return textfile.Ext(path) == benchExt }

// Locate returns the path of the JSON file of a result. Given NAME, NAME.bench or NAME.json, it
// returns NAME.json, or a compressed copy of that file if only the copy exists. Extensions may be in
// upper case. If there is no such file, it returns the named file, provided that it exists.
func Locate(path string) string {
	exists := func(file string) bool {
		_, err := os.Stat(file)
		return !errors.Is(err, fs.ErrNotExist)
	}
	if textfile.TrimExtension(path) != path && !isBench(path) || textfile.Ext(path) == jsonExt && exists(path) {
		return path
	}
	base := trimExt(textfile.TrimExtension(path))
	for _, packed := range slices.Concat([]string{""}, textfile.Extensions) {
		for _, ext := range []string{jsonExt + packed, strings.ToUpper(jsonExt) + packed, strings.ToUpper(jsonExt + packed), jsonExt + strings.ToUpper(packed)} {
			if exists(base + ext) {
				return base + ext
			}
		}
	}
	if textfile.Ext(path) == jsonExt || !isBench(path) && exists(path) {
		return path
	}
	return base + jsonExt
}

// Decode parses a run from the content of a JSON file. It uses path only in error messages.
func Decode(path string, raw []byte) (*Run, error) {
	var file struct {
		Run
		Kind string `json:"kind"`
	}
	invalid := json.Unmarshal(raw, &file, textfile.JSON)
	h := Header{Schema: file.Schema, Kind: file.Kind}
	if invalid != nil || h.Schema == 0 { // the header tells a foreign file from a damaged one
		var err error
		if h, err = ReadHeader(path, raw); err != nil {
			return nil, err
		}
	}
	switch {
	case h.Kind != "":
		return nil, fmt.Errorf("read results: %s has the kind %q and is not a benchmark run: xbench report reads it", path, h.Kind)
	case h.Schema != Schema:
		return nil, WrongSchema(path, h.Schema, Schema)
	case invalid != nil:
		return nil, Damaged(path, invalid)
	}
	run := &file.Run
	if err := run.check(); err != nil {
		return nil, Damaged(path, err)
	}
	run.migrate()
	return run, nil
}

// check refuses what would make the statistics meaningless.
func (r *Run) check() error { return cmp.Or(checkRows(r.Rows), r.Stages.check()) }

func checkRows(rows []Row) error {
	seen := map[string]bool{}
	for i := range rows {
		row := &rows[i]
		if err := row.check(); err != nil {
			return fmt.Errorf("row %d: %w", i, err)
		}
		name := row.Name()
		if seen[name] {
			return fmt.Errorf("row %d repeats %s", i, name)
		}
		seen[name] = true
	}
	return nil
}

func (r *Row) check() error {
	names := []string{r.Workload, r.Variant, r.GC, r.Unit}
	for _, p := range r.Params {
		names = append(names, p.Key, p.Value)
	}
	for _, c := range r.Counters {
		names = append(names, c.Name, c.Meaning)
	}
	for _, name := range names {
		if strings.ContainsFunc(name, unicode.IsControl) { // it would end up on a terminal
			return fmt.Errorf("the name %.200q has control characters", name)
		}
	}
	if camel(r.Workload) == "" || r.Variant == "" || r.Threads < 1 {
		return fmt.Errorf("a row needs a workload, a variant and a number of threads; it has %q, %q and %d", r.Workload, r.Variant, r.Threads)
	}
	for i, s := range r.Slices {
		if err := s.check(r.Threads); err != nil {
			return fmt.Errorf("sample %d %w", i, err)
		}
	}
	for _, response := range r.Responses {
		for i, s := range response.Slices {
			if err := s.check(r.Threads); err != nil {
				return fmt.Errorf("sample %d of the response times %w", i, err)
			}
		}
	}
	switch {
	case r.Sampled != nil:
		if err := r.Sampled.check(r.Threads); err != nil {
			return fmt.Errorf("the latency sample %w", err)
		}
	case len(r.Latencies) > 0:
		return errors.New("there are latencies, but their sample is missing")
	}
	return nil
}

func (s Slice) check(threads int) error {
	if s.Ops < 1 || !(s.Seconds > 0) || math.IsInf(s.Seconds, 0) || len(s.WorkerOps) != threads {
		return fmt.Errorf("has %d ops of %d workers in %v s", s.Ops, len(s.WorkerOps), s.Seconds)
	}
	return nil
}

// Newest returns the path of the newest run in any machine's folder under dir.
func Newest(dir string) (string, error) {
	machines, _ := os.ReadDir(dir) // what cannot be read has no results
	var newest Stored
	for _, m := range machines {
		files, _ := List(filepath.Join(dir, m.Name()))
		for _, f := range files {
			if f.Kind == "" && (newest.Path == "" || f.Compare(newest.Name) > 0) {
				newest = f
			}
		}
	}
	if newest.Path == "" {
		return "", fmt.Errorf("no result files in %s: create some with xbench run", dir)
	}
	return newest.Path, nil
}

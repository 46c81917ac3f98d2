package result

import (
	"bytes"
	"cmp"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/internal/limit"
	"xidlab/internal/measured"
	"xidlab/internal/textfile"
)

// Load reads a run that this package wrote. path may name the run's .json file, which may be
// compressed, or its .bench file. An error says whether the file is missing, is damaged, was not
// written by xbench, or has another schema version.
func Load(path string) (*measured.Run, error) {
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
		return nil, damaged(path, err)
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
func Decode(path string, raw []byte) (*measured.Run, error) {
	var file struct {
		measured.Run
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
	case h.Schema != measured.Schema:
		return nil, wrongSchema(path, h.Schema, measured.Schema)
	case invalid != nil:
		return nil, damaged(path, invalid)
	}
	run := &file.Run
	if err := run.Validate(); err != nil {
		return nil, damaged(path, err)
	}
	migrate(run)
	return run, nil
}

// Newest returns the path of the newest run in any machine's folder under dir.
func Newest(dir string) (string, error) {
	machines, _ := os.ReadDir(dir) // what cannot be read has no results
	var newest Stored
	for _, m := range machines {
		files, _ := List(filepath.Join(dir, m.Name()))
		for _, f := range files {
			if f.Kind == "" && (newest.Path == "" || f.compare(newest.Name) > 0) {
				newest = f
			}
		}
	}
	if newest.Path == "" {
		return "", fmt.Errorf("no result files in %s: create some with xbench run", dir)
	}
	return newest.Path, nil
}

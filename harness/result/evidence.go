package result

import (
	jsonv1 "encoding/json"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"xidlab/internal/atomicfile"
	"xidlab/internal/evidence"
	"xidlab/internal/measured"
	"xidlab/internal/textfile"
)

// LoadEvidence reads an [evidence.File]. The error says in one line whether the file is missing, is damaged, was not
// written by xbench, holds a benchmark run, or has another schema.
func LoadEvidence(path string) (*evidence.File, error) {
	run, f, err := Open(path)
	if err == nil && run != nil {
		return nil, fmt.Errorf("read results: %s is a benchmark run, not a file written by -save", path)
	}
	return f, err
}

// Open reads a benchmark run or an [evidence.File]. For a run, path may name its .json or its .bench file. A
// JSON file may be compressed.
func Open(path string) (*measured.Run, *evidence.File, error) {
	file := path
	if _, err := os.Stat(path); err != nil || textfile.Ext(path) == ".bench" {
		file = Locate(path)
	}
	if info, err := os.Stat(file); err != nil || info.IsDir() {
		run, err := Load(path) // it says what is missing
		return run, nil, err
	}
	raw, err := ReadFile(file)
	if err != nil {
		return nil, nil, err
	}
	return decodeAny(file, raw)
}

// An Origin says how, when and where a benchmark run or an [evidence.File] was made. The fields are those of
// [evidence.File].
type Origin struct {
	Xbench            string
	Command           []string
	Started, Finished time.Time
	Partial           bool
	Env               evidence.Env
}

// OriginOf returns the origin of the run or file that [Open] returned.
func OriginOf(run *measured.Run, f *evidence.File) Origin {
	if run != nil {
		return Origin{run.Xbench, run.Command, run.Started, run.Finished, run.Partial, run.Env}
	}
	return Origin{f.Xbench, f.Command, f.Started, f.Finished, f.Partial, f.Env}
}

func decodeAny(path string, raw []byte) (*measured.Run, *evidence.File, error) {
	h, err := ReadHeader(path, raw)
	switch {
	case err != nil:
		return nil, nil, err
	case h.Kind == "":
		run, err := Decode(path, raw)
		return run, nil, err
	case !slices.Contains(evidence.Kinds, h.Kind):
		return nil, nil, fmt.Errorf("read results: %s has the kind %q, which this xbench does not know: use the xbench that wrote it", path, h.Kind)
	case h.Schema != evidence.Schema:
		return nil, nil, wrongSchema(path, h.Schema, evidence.Schema)
	}
	f := new(evidence.File)
	if err := json.Unmarshal(raw, f, textfile.JSON); err != nil {
		return nil, nil, damaged(path, err)
	}
	if err := f.Validate(); err != nil {
		return nil, nil, damaged(path, err)
	}
	migrateEvidence(f)
	return nil, f, nil
}

// Prepare creates the machine's folder under dir and verifies that it is writable, so that a command
// can fail before it does its work.
func Prepare(dir string, env evidence.Env) error {
	folder, err := folder(dir, env)
	if err != nil {
		return saveError(err)
	}
	f, err := os.CreateTemp(folder, ".try.*")
	if err == nil {
		err = errors.Join(f.Close(), os.Remove(f.Name()))
	}
	if err != nil {
		return saveError(err)
	}
	return nil
}

// SaveEvidence writes f into the machine's folder under dir and returns its path. It sets Schema and replaces
// control characters with spaces. It never overwrites a file, even if two commands start in the same
// second. It returns an error if [LoadEvidence] would reject f.
func SaveEvidence(f *evidence.File, dir string) (path string, err error) {
	f.Schema = evidence.Schema
	f.Tidy()
	if err := f.Validate(); err != nil {
		return "", fmt.Errorf("save %s: %w", f.Kind, err)
	}
	raw, err := jsonv1.MarshalIndent(f, "", " ")
	if err != nil {
		return "", fmt.Errorf("save %s: %w", f.Kind, err)
	}
	folder, err := folder(dir, f.Env)
	if err != nil {
		return "", saveError(err)
	}
	for name := NameOf(f.Started, f.Kind); ; name.n++ {
		path = filepath.Join(folder, name.String()+".json")
		claim, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o666)
		if errors.Is(err, fs.ErrExist) {
			continue
		}
		if err == nil {
			if err = errors.Join(claim.Close(), atomicfile.Write(path, append(raw, '\n'))); err != nil {
				os.Remove(path) // an empty one would pass for a damaged one
			}
		}
		if err != nil {
			return "", saveError(err)
		}
		return path, nil
	}
}

func saveError(err error) error {
	return fmt.Errorf("results folder: %w; choose another one with -save", err)
}

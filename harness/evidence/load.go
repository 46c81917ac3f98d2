package evidence

import (
	"encoding/json/v2"
	"errors"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode"

	"xidlab/harness/result"
	"xidlab/internal/textfile"
)

// Load reads a [File]. The error says in one line whether the file is missing, is damaged, was not
// written by xbench, holds a benchmark run, or has another schema.
func Load(path string) (*File, error) {
	run, f, err := Open(path)
	if err == nil && run != nil {
		return nil, fmt.Errorf("read results: %s is a benchmark run, not a file written by -save", path)
	}
	return f, err
}

// Open reads a benchmark run or a [File]. For a run, path may name its .json or its .bench file. A
// JSON file may be compressed.
func Open(path string) (*result.Run, *File, error) {
	file := path
	if _, err := os.Stat(path); err != nil || textfile.Ext(path) == ".bench" {
		file = result.Locate(path)
	}
	if info, err := os.Stat(file); err != nil || info.IsDir() {
		run, err := result.Load(path) // it says what is missing
		return run, nil, err
	}
	raw, err := result.ReadFile(file)
	if err != nil {
		return nil, nil, err
	}
	return decode(file, raw)
}

// An Origin says how, when and where a benchmark run or a [File] was made. The fields are those of
// [File].
type Origin struct {
	Xbench            string
	Command           []string
	Started, Finished time.Time
	Partial           bool
	Env               result.Env
}

// OriginOf returns the origin of the run or file that [Open] returned.
func OriginOf(run *result.Run, f *File) Origin {
	if run != nil {
		return Origin{run.Xbench, run.Command, run.Started, run.Finished, run.Partial, run.Env}
	}
	return Origin{f.Xbench, f.Command, f.Started, f.Finished, f.Partial, f.Env}
}

func decode(path string, raw []byte) (*result.Run, *File, error) {
	h, err := result.ReadHeader(path, raw)
	switch {
	case err != nil:
		return nil, nil, err
	case h.Kind == "":
		run, err := result.Decode(path, raw)
		return run, nil, err
	case !slices.Contains(Kinds, h.Kind):
		return nil, nil, fmt.Errorf("read results: %s has the kind %q, which this xbench does not know: use the xbench that wrote it", path, h.Kind)
	case h.Schema != Schema:
		return nil, nil, result.WrongSchema(path, h.Schema, Schema)
	}
	f := new(File)
	if err := json.Unmarshal(raw, f, textfile.JSON); err != nil {
		return nil, nil, result.Damaged(path, err)
	}
	if err := f.check(); err != nil {
		return nil, nil, result.Damaged(path, err)
	}
	return nil, f, nil
}

// check refuses what a report would have to stumble over.
func (f *File) check() error {
	if !slices.Contains(Kinds, f.Kind) {
		return fmt.Errorf("unknown kind %q", f.Kind)
	}
	body := f.body()
	if body == nil || f.bodies() != 1 {
		return fmt.Errorf("a file of kind %s must contain the result of that kind and no other", f.Kind)
	}
	if text, bad := control(reflect.ValueOf(f).Elem()); bad { // it would end up on a terminal
		return fmt.Errorf("the text %.200q has control characters", text)
	}
	if f.Started.IsZero() {
		return errors.New("it has no start time")
	}
	return body.check()
}

// control returns a text of v that has control characters, if there is one.
func control(v reflect.Value) (text string, bad bool) {
	if v.Kind() == reflect.String {
		return v.String(), strings.ContainsFunc(v.String(), unicode.IsControl)
	}
	for _, part := range parts(v) {
		if text, bad := control(part); bad {
			return text, true
		}
	}
	return "", false
}

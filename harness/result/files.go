package result

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"time"

	"xidlab/internal/evidence"
	"xidlab/internal/textfile"
)

// folder creates a machine's folder under dir, named by its fingerprint, and returns its path.
func folder(dir string, env evidence.Env) (string, error) {
	folder := filepath.Join(dir, env.Fingerprint())
	return folder, os.MkdirAll(folder, 0o777)
}

// A Name is the parsed name of a result file.
type Name struct {
	Started string // such as "20260102T030405Z"
	Kind    string // the kind of result; "" for a benchmark run
	n       int    // distinguishes files started in the same second; counts from 1
}

// NameOf returns the name for a result with the given start time and kind. It is the first of its second.
func NameOf(started time.Time, kind string) Name {
	return Name{started.UTC().Format("20060102T150405Z"), kind, 1}
}

var fileName = regexp.MustCompile(`^(\d{8}T\d{6}Z)(?:-([a-z]+))?(?:-(\d{1,9}))?\.(?i:json)$`)

// ParseName parses the name of a JSON result file. It returns false for any other name.
func ParseName(file string) (n Name, ok bool) {
	m := fileName.FindStringSubmatch(file)
	if m == nil {
		return n, false
	}
	n = Name{m[1], m[2], 1}
	if m[3] != "" {
		n.n, _ = strconv.Atoi(m[3])
	}
	return n, true
}

// String returns the name without an extension.
func (n Name) String() string {
	s := n.Started
	if n.Kind != "" {
		s += "-" + n.Kind
	}
	if n.n > 1 {
		s += "-" + strconv.Itoa(n.n)
	}
	return s
}

// compare orders names by start time.
func (n Name) compare(m Name) int {
	return cmp.Or(cmp.Compare(n.Started, m.Started), cmp.Compare(n.n, m.n), cmp.Compare(n.Kind, m.Kind))
}

// A Stored is a JSON result file on disk, which may be compressed.
type Stored struct {
	Name
	Path string
}

// List returns the JSON files of results in a folder, oldest first. It omits a compressed file if
// the uncompressed file is present too.
func List(folder string) ([]Stored, error) {
	entries, err := os.ReadDir(folder) // by name, so NAME.json precedes NAME.json.gz
	var files []Stored
	for _, e := range entries {
		if n, ok := ParseName(textfile.TrimExtension(e.Name())); ok && !e.IsDir() {
			files = append(files, Stored{n, filepath.Join(folder, e.Name())})
		}
	}
	slices.SortStableFunc(files, func(a, b Stored) int { return a.compare(b.Name) })
	return slices.CompactFunc(files, func(a, b Stored) bool { return a.Name == b.Name }), err
}

// A Header holds the fields that are common to all result files.
type Header struct {
	Schema int    `json:"schema"`
	Kind   string `json:"kind"` // the kind of result; "" for a benchmark run
}

// ReadHeader returns the header of a file's content. The error says whether the file is damaged or was
// not written by xbench.
func ReadHeader(path string, raw []byte) (h Header, err error) {
	err = json.Unmarshal(raw, &h)
	foreign := new(json.UnmarshalTypeError)
	switch {
	case err != nil && !errors.As(err, &foreign):
		return h, damaged(path, err)
	case err != nil || h.Schema == 0:
		return h, fmt.Errorf("read results: %s has no schema version: it is not a result of xbench", path)
	}
	return h, nil
}

// wrongSchema returns the error for a file with an unsupported schema version.
func wrongSchema(path string, has, want int) error {
	return fmt.Errorf("read results: %s has schema %d, this xbench reads schema %d: use the xbench that wrote it, or measure again", path, has, want)
}

// damaged returns the error for a corrupt result file.
func damaged(path string, err error) error {
	at := ""
	if syntax := new(json.SyntaxError); errors.As(err, &syntax) {
		at = fmt.Sprintf(" at byte %d", syntax.Offset)
	}
	return fmt.Errorf("read results: %s is damaged%s: %w: restore it from a copy, or measure again", path, at, err)
}

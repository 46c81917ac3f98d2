// Package profile reads the descriptions of simulated machines, and has the built-in ones.
package profile

import (
	"bytes"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"unicode"

	"xidlab/internal/evidence"
	"xidlab/internal/limit"
	"xidlab/internal/textfile"
)

//go:embed *.json
var profiles embed.FS

// Default is the machine that the project measures on, extended to more cores.
const Default = "lab"

// Names returns the names of the built-in profiles.
func Names() (names []string) {
	entries, _ := profiles.ReadDir(".") // embedded
	for _, e := range entries {
		names = append(names, strings.TrimSuffix(e.Name(), ".json"))
	}
	return names
}

// Load returns the built-in profile of that name, or else reads the file.
func Load(name string) (evidence.Profile, error) {
	data, err := profiles.ReadFile(name + ".json")
	own := err != nil
	if own {
		data, err = textfile.ReadFile(name, limit.SmallBytes)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return evidence.Profile{}, fmt.Errorf("there is no machine or file %q: choose from %s, or name a profile", name, strings.Join(Names(), ", "))
	}
	var p evidence.Profile
	if err == nil {
		p, err = decodeProfile(data)
	}
	if err != nil {
		return p, fmt.Errorf("%q is not a machine profile: %w; xbench predict -validate RESULT -fit FILE writes one", name, err)
	}
	if own { // it may be an edited copy
		p.Basis = fmt.Sprintf("Read from the file %q, which says: %s", filepath.Base(name), p.Basis)
	}
	return p, nil
}

func decodeProfile(data []byte) (p evidence.Profile, err error) {
	d := json.NewDecoder(bytes.NewReader(data))
	d.DisallowUnknownFields()
	switch err := d.Decode(&p); {
	case err == io.EOF:
		return p, errors.New("it is empty")
	case err != nil:
		return p, err
	}
	if _, err := d.Token(); err != io.EOF {
		return p, errors.New("unexpected text follows the profile")
	}
	if strings.ContainsFunc(p.Name+p.Basis, unicode.IsControl) {
		return p, errors.New(`its "name" or "basis" has control characters`)
	}
	return p, p.Check()
}

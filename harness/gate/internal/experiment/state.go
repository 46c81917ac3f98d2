package experiment

import (
	"encoding/json"
	"errors"
	"os"

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/atomicfile"
)

// Save writes the state atomically: after an error the file is unchanged.
func (s *State) Save(file string) error {
	data, err := json.Marshal(s)
	if err == nil {
		err = atomicfile.Write(file, data)
	}
	if err != nil {
		return &host.Error{Err: err}
	}
	return nil
}

// LoadState reads the state of an interrupted run. It returns nil if there is no state file, or if
// this version of the package cannot read the file.
func LoadState(file string) (*State, error) {
	data, err := os.ReadFile(file)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, &host.Error{Err: err}
	}
	var s State
	if json.Unmarshal(data, &s) != nil || s.Schema != StateSchema || len(s.Subjects) == 0 {
		return nil, nil
	}
	return &s, nil
}

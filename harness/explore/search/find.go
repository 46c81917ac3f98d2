package search

import (
	"fmt"

	"xidlab/internal/format"
	"xidlab/internal/mutation/mutant"
)

// FindMutant returns the named mutant, or an error that suggests a similar name.
func FindMutant(name string) (*mutant.Mutant, error) {
	if len(mutant.All) == 0 {
		return nil, fmt.Errorf("this build has no mutants: to replay a violation of %s, give xbench explore -replay a regular file", name)
	}
	var known []string
	for _, m := range mutant.All {
		if m.Name == name {
			return &m, nil
		}
		known = append(known, m.Name)
	}
	return nil, format.CheckName("mutant", name, known)
}

package runcmd

import (
	"errors"
	"fmt"

	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// growthAndStalls returns an error that names each variant which its endurance run has ruled out, or nil.
func growthAndStalls(r *measured.Run) error {
	var found []error
	for _, e := range r.Endurance {
		line := &verdict.Line{Variant: e.Variant, Endurance: &e}
		if !line.Eligible() {
			found = append(found, fmt.Errorf("%s %s", format.Line(e.Variant), scorecard.Objection(line)))
		}
	}
	if found == nil {
		return nil
	}
	return exit.WithCode(exit.Failed, errors.Join(found...))
}

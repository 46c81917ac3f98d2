package variants

import (
	"errors"
	"testing"

	"xidlab/core"
)

// The conformance suite skips the checks of Err for a manager without a [core.LiveHolder]. No variant may be one.
func TestEveryGuardHasErr(t *testing.T) {
	for _, v := range All {
		r, ok := v.Small().(core.Retainer)
		if !ok {
			continue
		}
		g := r.Retain(core.None)
		shared, err := r.RetainSnapshot(g.Snapshot)
		if err := errors.Join(err, g.Err(), shared.Err()); err != nil {
			t.Errorf("%s: %v", v.Name, err)
		}
	}
}

package experiment

import (
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/gate/internal/host"
)

// Key returns a string that identifies the experiment. It depends on the settings and on the exact
// content of what is measured, including test data.
func (e *Experiment) Key() (string, error) {
	h := xxhash.New()
	fmt.Fprintln(h, e.Rule, e.Slice, e.Disturbed, e.CPUs, e.First, e.Confirm, e.Benchmarks, e.Commit, e.Better)
	fmt.Fprintln(h, e.sides.Trees[B].TestArgs(), e.untracked)
	for _, s := range slices.Sorted(slices.Values(os.Environ())) {
		if strings.HasPrefix(s, "GO") && !strings.HasPrefix(s, "GOMAXPROCS=") { // GOGC, GODEBUG, ...
			fmt.Fprintln(h, s)
		}
	}
	if err := e.sides.Hash(h, e.First[0]); err != nil {
		return "", &host.Error{Err: err}
	}
	return strconv.FormatUint(h.Sum64(), 16), nil
}

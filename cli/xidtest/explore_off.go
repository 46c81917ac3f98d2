//go:build !sim

package xidtest

import (
	"errors"
	"io"

	"xidlab/variants"
)

func (*call) serveIfWorker(variants.Variant, int) {}

// explore is not called in this build, because [Explore] rebuilds the test.
func (size) explore(*call, variants.Variant, io.Writer, func(string)) error {
	return errors.New("the model checker needs the build tag sim")
}

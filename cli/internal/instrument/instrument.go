// Package instrument rewrites a user's packages for the model checker.
package instrument

import (
	"context"
	"go/parser"
	"go/token"
	"os"
	"slices"

	"golang.org/x/tools/go/packages"
)

// A Refusal reports code that the model checker cannot control.
type Refusal struct{ text string }

func (r *Refusal) Error() string { return r.text }

// Overlay returns new contents by absolute file name. dir is where the go command runs,
// flags are its build flags, and paths are import paths of packages that compile.
func Overlay(ctx context.Context, dir string, flags, paths []string) (map[string][]byte, error) {
	roots, err := packages.Load(&packages.Config{Context: ctx, Dir: dir, BuildFlags: flags, Mode: packages.NeedFiles}, paths...)
	if err != nil {
		return nil, err
	}
	overlay := map[string][]byte{}
	for _, p := range roots {
		for _, name := range p.GoFiles {
			src, err := os.ReadFile(name)
			if err != nil {
				return nil, err
			}
			f, err := parser.ParseFile(token.NewFileSet(), name, src, parser.ImportsOnly)
			if err != nil {
				return nil, err
			}
			for _, spec := range slices.Backward(f.Imports) {
				if v := spec.Path.Value; v == `"sync"` || v == `"sync/atomic"` {
					src = slices.Insert(src, int(spec.Path.Pos()-f.FileStart)+1, []byte("xidlab/sim/")...)
				}
			}
			overlay[name] = src
		}
	}
	return overlay, nil
}

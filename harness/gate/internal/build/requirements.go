package build

import (
	"context"
	"os"
	"path/filepath"
	"slices"

	"xidlab/harness/gate/internal/host"
)

// updateRequirements lets the go command update the base's copy of go.mod, if it refuses to use that file as it is.
// This happens when a replace directive names a folder outside the repository, and the module there now needs a
// later Go or later libraries. Any other failure is left for the build to report.
func (s *Sides) updateRequirements(ctx context.Context, patterns []string) {
	a := s.Trees[Base]
	mod := a.goEnv.GOMOD
	// The working tree loads, so an unchanged file does too. The go command updates no workspace or vendor folder.
	if !slices.Contains(a.checkout.Changed, a.InRepository(mod)) ||
		a.goEnv.GOWORK != "off" || host.Exists(filepath.Join(filepath.Dir(mod), "vendor")) {
		return
	}
	for _, file := range []string{mod, filepath.Join(filepath.Dir(mod), "go.sum")} {
		if !a.checkout.Owns(host.Resolved(file)) { // a link would let the go command write the user's file
			return
		}
	}
	loads := func(flags ...string) bool {
		_, err := a.goList(ctx, slices.Concat(flags, []string{"-deps", "-test", "--"}, patterns)...)
		return err == nil
	}
	if a.replacesOutside() && !loads() && loads("-mod=mod") {
		s.addGap(requirementsGap, "the base's go.mod is too old for a module outside the repository, so the gate has raised the "+
			"requirements in its copy, and that part of the change is not measured")
	}
}

// replacesOutside reports whether the base's go.mod replaces a module with a folder that the base does not own.
func (t *Tree) replacesOutside() bool {
	data, _ := os.ReadFile(t.goEnv.GOMOD) // the build reports an unreadable file
	outside := false
	editDirectives(data, func(path string) string {
		outside = outside || !t.checkout.Owns(host.AbsoluteIn(filepath.Dir(t.goEnv.GOMOD), filepath.Join(path, "go.mod")))
		return path
	})
	return outside
}

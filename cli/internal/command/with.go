package command

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"xidlab/cli/internal/build"
	"xidlab/harness/result"
	"xidlab/internal/format"
	"xidlab/variants"
)

// A withFlag lists the packages of -with. The flag may be repeated.
type withFlag []string

func (w *withFlag) String() string { return strings.Join(*w, ",") }

func (w *withFlag) Set(list string) error {
	if list == "" {
		return errors.New("name a package, such as ./mine")
	}
	*w = append(*w, split(list)...)
	return nil
}

func (w *withFlag) define(fs *flag.FlagSet) {
	fs.Var(w, "with", "add the manager that each package's New returns, `[NAME=]PACKAGE,...`;\n\t./mine becomes the variant mine")
}

// suffix returns the flag for the end of a suggested command, or "".
func (w withFlag) suffix() string {
	if len(w) == 0 {
		return ""
	}
	return " " + format.Command([]string{"-with", w.String()})
}

// open returns the module of the packages.
func (w withFlag) open(ctx context.Context, tags string) (*build.Module, []build.Request, error) {
	cwd, err := os.Getwd()
	if err != nil {
		return nil, nil, fmt.Errorf("%w: %w", build.ErrEnvironment, err)
	}
	requests, dir, err := build.ParseRequests(cwd, w)
	if err != nil {
		return nil, nil, err
	}
	m, err := build.Open(ctx, dir, tags)
	return m, requests, err
}

// addDesigns finds the requested packages, and adds their names to inv.variants so that
// -variant can be checked. These entries have no New.
func (inv *invocation) addDesigns(ctx context.Context, m *build.Module, requests []build.Request, verify bool) (designs []build.Design, err error) {
	for _, r := range requests {
		d, err := m.Find(ctx, r)
		// The names of the sessions-only variants are not reserved. A design with such a name replaces that variant.
		inv.variants = slices.DeleteFunc(slices.Clone(inv.variants), func(v variants.Variant) bool {
			return v.Name == d.Variant && builtIn(v) && hasVariant(variants.SessionsOnly, v.Name)
		})
		switch {
		case err != nil:
		case hasVariant(inv.variants, d.Variant) || d.Variant == result.Reference:
			err = fmt.Errorf("the variant name %q is taken: choose another with -with NAME=PACKAGE", d.Variant)
		case !variantName.MatchString(d.Variant):
			err = fmt.Errorf("%q cannot be a variant name: choose letters, digits, '-', '_' or '.' with -with NAME=PACKAGE", d.Variant)
		case verify:
			err = m.Verify(ctx, &d)
		}
		if err != nil {
			return nil, fmt.Errorf("-with %s: %w", r.Text, err)
		}
		designs, inv.variants = append(designs, d), append(slices.Clip(inv.variants), variants.Variant{Name: d.Variant, Source: d.Source})
	}
	return designs, nil
}

// chosenDesigns returns the designs that a -variant flag selects.
func (inv *invocation) chosenDesigns(designs []build.Design, list string) (selected []build.Design, err error) {
	chosen, err := inv.chosenVariants(list)
	if err != nil {
		return nil, err
	}
	for _, d := range designs {
		if hasVariant(chosen, d.Variant) {
			selected = append(selected, d)
		}
	}
	if len(designs) > 0 && len(selected) == 0 {
		return nil, fmt.Errorf("-variant leaves out everything that -with adds: use -variant %s,%s", list, designs[0].Variant)
	}
	return selected, nil
}

// buildError chooses the exit code of a failed build.
func buildError(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return &codedError{exitInterrupted, errors.New("interrupted while building")}
	case errors.Is(err, build.ErrEnvironment):
		return environmentError(err)
	}
	return usageError(err)
}

package base

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"xidlab/cli/internal/command/flagset"
	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// A WithFlag lists the packages of -with. The flag may be repeated.
type WithFlag []string

func (w *WithFlag) String() string { return strings.Join(*w, ",") }

func (w *WithFlag) Set(list string) error {
	if list == "" {
		return errors.New("name a package, such as ./mine")
	}
	*w = append(*w, flagset.Split(list)...)
	return nil
}

func (w *WithFlag) Define(fs *flag.FlagSet) {
	fs.Var(w, "with", "add the manager that each package's New returns, `[NAME=]PACKAGE,...`;\n\t./mine becomes the variant mine")
}

// Suffix returns the flag for the end of a suggested command, or "".
func (w WithFlag) Suffix() string {
	if len(w) == 0 {
		return ""
	}
	return " " + format.Command([]string{"-with", w.String()})
}

// Open returns the module of the packages.
func (w WithFlag) Open(ctx context.Context, tags string) (*build.Module, []build.Request, error) {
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

// AddDesigns finds the requested packages, and adds their names to inv.Variants so that
// -variant can be checked. These entries have no New.
func (inv *Invocation) AddDesigns(ctx context.Context, m *build.Module, requests []build.Request, verify bool) (designs []build.Design, err error) {
	for _, r := range requests {
		d, err := m.Find(ctx, r)
		// The names of the sessions-only variants are not reserved. A design with such a name replaces that variant.
		inv.Variants = slices.DeleteFunc(slices.Clone(inv.Variants), func(v variants.Variant) bool {
			return v.Name == d.Variant && inspect.BuiltIn(v) && HasVariant(variants.SessionsOnly, v.Name)
		})
		switch {
		case err != nil:
		case HasVariant(inv.Variants, d.Variant) || d.Variant == measured.Reference:
			err = fmt.Errorf("the variant name %q is taken: choose another with -with NAME=PACKAGE", d.Variant)
		case !inspect.ValidName(d.Variant):
			err = fmt.Errorf("%q cannot be a variant name: choose letters, digits, '-', '_' or '.' with -with NAME=PACKAGE", d.Variant)
		case verify:
			err = m.Verify(ctx, &d)
		}
		if err != nil {
			return nil, fmt.Errorf("-with %s: %w", r.Text, err)
		}
		designs, inv.Variants = append(designs, d), append(slices.Clip(inv.Variants), variants.Variant{Name: d.Variant, Source: d.Source})
	}
	return designs, nil
}

// ChosenDesigns returns the designs that a -variant flag selects. It sets their parameters, also in designs.
func (inv *Invocation) ChosenDesigns(designs []build.Design, list string) (selected []build.Design, err error) {
	if err := inv.tuneDesigns(designs, list); err != nil {
		return nil, err
	}
	chosen, err := inv.ChosenVariants(list)
	if err != nil {
		return nil, err
	}
	for _, d := range designs {
		if slices.ContainsFunc(chosen, func(v variants.Variant) bool { return parameter.Base(v.Name) == d.Variant }) {
			selected = append(selected, d)
		}
	}
	if len(designs) > 0 && len(selected) == 0 {
		return nil, fmt.Errorf("-variant leaves out everything that -with adds: use -variant %s,%s", list, designs[0].Variant)
	}
	return selected, nil
}

// BuildError chooses the exit code of a failed build.
func BuildError(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return exit.WithCode(exit.Interrupted, errors.New("interrupted while building"))
	case errors.Is(err, build.ErrEnvironment):
		return exit.EnvironmentError(err)
	}
	return exit.UsageError(err)
}

package base

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"xidlab/cli/internal/render"
	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/parameter"
)

// Needs is what a command line requires of the executable.
type Needs struct {
	With    WithFlag
	Variant string // the -variant flag
	Replay  string // a further variant, whose parameters the executable needs; or ""
	Save    string // the results folder in which to record a crash, or ""
	Sim     bool   // the model checker's build
	Mutants bool   // the model checker's build with the mutants; it has no designs of the user
	Verdict bool   // the command ends in a verdict, which a child that crashes cannot print
}

// Lacks reports whether another executable has to run the command.
func (inv *Invocation) Lacks(n Needs) bool {
	if n.Mutants {
		return !IsChild() && len(mutant.All) == 0
	}
	return !IsChild() && (len(n.With) > 0 || n.Sim && !simBuild && inv.Stock)
}

// Rebuild builds the xbench that n describes, and runs the command line with it.
func (inv *Invocation) Rebuild(ctx context.Context, n Needs) error {
	if n.Mutants {
		n.With, n.Variant, n.Sim = nil, "", true
	} else if !inv.Stock {
		return exit.UsageError(errors.New("-with would drop this program's own variants: add the manager to its call of cli.Main, or use xbench itself"))
	}
	show := render.NewProgress(inv.Log)
	show.Say("building xbench" + n.With.Suffix())
	failed := func(err error) error {
		show.Clear()
		return BuildError(ctx, err)
	}
	tags := ""
	if n.Sim {
		tags = "sim"
	}
	m, requests, err := n.module(ctx, tags)
	if err != nil {
		return failed(err)
	}
	defer m.Close()
	if err := m.Complete(ctx); err != nil {
		return failed(err)
	}
	designs, err := inv.AddDesigns(ctx, m, requests, true)
	if err != nil {
		return failed(err)
	}
	if err := inv.tuneDesigns(designs, n.Replay); err != nil {
		return failed(err)
	}
	explored, err := inv.ChosenDesigns(designs, n.Variant)
	if err != nil {
		return failed(err)
	}
	var exe string
	var refused []build.Refusal
	switch {
	case n.Mutants:
		exe, err = m.Mutants(ctx)
	case n.Sim && len(explored) > 0:
		exe, refused, err = m.ModelChecker(ctx, explored)
	default:
		exe, err = m.Program(ctx, designs)
	}
	if err != nil {
		return failed(err)
	}
	show.Clear()
	if exe != "" {
		inv.leaveOut(refused, n.Variant)
		err = inv.runToEnd(ctx, exe, designs, n.Save)
	}
	all := inv.reportRefused(refused, err)
	if n.Verdict && exe != "" && all != nil && !errors.Is(all, ErrReported) {
		inv.Verdict = parentVerdict(err, refused)
	}
	return all
}

// parentVerdict replaces that of a child which has crashed, or from which designs were left out.
func parentVerdict(child error, refused []build.Refusal) string {
	var omitted []string
	for _, r := range refused {
		omitted = append(omitted, r.Variant)
	}
	switch reported := errors.Is(child, ErrReported); {
	case reported && exit.Code(child) == exit.Failed:
		child = exit.WithCode(exit.Failed, errors.New("a violation was found (above)"))
	case reported || child == nil:
		child = errors.New("the model checker cannot run every variant")
	}
	if _, crashed := errors.AsType[*managerCrash](child); crashed {
		omitted = append(omitted, "everything after the crash")
	}
	return exit.Verdict(child, "", omitted...)
}

// leaveOut removes refused designs from the -variant flag of the command line.
func (inv *Invocation) leaveOut(refused []build.Refusal, variant string) {
	if len(refused) > 0 && variant != "" {
		names, _ := VariantNames(variant, namesOf(inv.Variants)) // ChosenDesigns has reported any error
		rest := slices.DeleteFunc(names, func(name string) bool {
			return slices.ContainsFunc(refused, func(r build.Refusal) bool { return r.Variant == parameter.Base(name) })
		})
		inv.Args = append(format.WithoutFlags(inv.Args, "variant"), "-variant", strings.Join(rest, ","))
	}
}

// reportRefused lists the obstacles, if there are several, and adds the first to the result of
// searching the other designs.
func (inv *Invocation) reportRefused(refused []build.Refusal, searched error) error {
	if len(refused) == 0 {
		return searched
	}
	var names []string
	for _, r := range refused {
		if names = append(names, r.Variant); len(refused) > 1 || len(r.Lines()) > 1 {
			fmt.Fprintf(inv.Out, "not searched: %s\n  %s\n", r.Variant, strings.Join(r.Lines(), "\n  "))
		}
	}
	err := fmt.Errorf("%w; NO VERDICT, not searched: %s", refused[0].Refusal, strings.Join(names, ", "))
	if errors.Is(searched, ErrReported) {
		return exit.WithCode(exit.Code(searched), err)
	}
	return exit.Join(searched, exit.UsageError(err))
}

// module returns the module to build in: that of -with, else the current one if it has
// xidlab, else the sources of this program.
func (n Needs) module(ctx context.Context, tags string) (*build.Module, []build.Request, error) {
	m, requests, err := n.With.Open(ctx, tags)
	if len(n.With) > 0 || errors.Is(err, build.ErrEnvironment) || err == nil && m.Provides(ctx, "xidlab/cli") == nil {
		return m, requests, err
	}
	if err == nil {
		m.Close()
	}
	dir := build.SourceDir()
	if dir == "" {
		return nil, nil, errors.New("this command compiles the sources of xidlab: run this in a module that requires xidlab, or in a clone")
	}
	m, err = build.Open(ctx, dir, tags)
	return m, nil, err
}

// MainPackage returns the import path of this program.
func MainPackage() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Path != "command-line-arguments" {
		return info.Path
	}
	return "."
}

const StockPackage = "xidlab/cmd/xbench"

// SelfCommand returns the shell command that started xbench, for commands to copy.
func SelfCommand() string {
	switch info, _ := debug.ReadBuildInfo(); {
	case IsChild():
		return os.Getenv(parentVariable)
	case MainPackage() != StockPackage || !build.JustBuilt():
		return "xbench"
	case info.Main.Replace != nil:
		return "go tool xbench"
	}
	return "go run " + StockPackage
}

// SimCommand is SelfCommand for the model checker.
func SimCommand() string {
	if pkg := MainPackage(); pkg != StockPackage && !IsChild() {
		return "go run -tags sim " + strings.TrimSuffix(pkg, ".test")
	}
	return SelfCommand()
}

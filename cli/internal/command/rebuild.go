package command

import (
	"context"
	"errors"
	"fmt"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"xidlab/cli/internal/build"
	"xidlab/cli/internal/render"
)

// needs is what a command line requires of the executable.
type needs struct {
	with    withFlag
	variant string // the -variant flag
	save    string // the results folder in which to record a crash, or ""
	sim     bool   // the model checker's build
	verdict bool   // the command ends in a verdict, which a child that crashes cannot print
}

// lacks reports whether another executable has to run the command.
func (inv *invocation) lacks(n needs) bool {
	return !isChild() && (len(n.with) > 0 || n.sim && !simBuild && inv.stock)
}

// rebuild builds the xbench that n describes, and runs the command line with it.
func (inv *invocation) rebuild(ctx context.Context, n needs) error {
	if !inv.stock {
		return usageError(errors.New("-with would drop this program's own variants: add the manager to its call of cli.Main, or use xbench itself"))
	}
	show := render.NewProgress(inv.log)
	show.Say("building xbench" + n.with.suffix())
	failed := func(err error) error {
		show.Clear()
		return buildError(ctx, err)
	}
	tags := ""
	if n.sim {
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
	designs, err := inv.addDesigns(ctx, m, requests, true)
	if err != nil {
		return failed(err)
	}
	explored, err := inv.chosenDesigns(designs, n.variant)
	if err != nil {
		return failed(err)
	}
	var exe string
	var refused []build.Refusal
	if n.sim && len(explored) > 0 {
		exe, refused, err = m.ModelChecker(ctx, explored)
	} else {
		exe, err = m.Program(ctx, designs)
	}
	if err != nil {
		return failed(err)
	}
	show.Clear()
	if exe != "" {
		inv.leaveOut(refused, n.variant)
		err = inv.runChild(ctx, exe, designs)
	}
	if crash, ok := errors.AsType[*managerCrash](err); ok {
		err = join(err, inv.saveCrash(n.save, crash))
	}
	all := inv.reportRefused(refused, err)
	if n.verdict && exe != "" && all != nil && !errors.Is(all, errReported) {
		inv.verdict = parentVerdict(err, refused)
	}
	return all
}

// parentVerdict replaces that of a child which has crashed, or from which designs were left out.
func parentVerdict(child error, refused []build.Refusal) string {
	var omitted []string
	for _, r := range refused {
		omitted = append(omitted, r.Variant)
	}
	switch reported := errors.Is(child, errReported); {
	case reported && exitCode(child) == exitFailed:
		child = &codedError{exitFailed, errors.New("a violation was found (above)")}
	case reported || child == nil:
		child = errors.New("the model checker cannot run every variant")
	}
	if _, crashed := errors.AsType[*managerCrash](child); crashed {
		omitted = append(omitted, "everything after the crash")
	}
	return verdictLine(child, "", omitted...)
}

// leaveOut removes refused designs from the -variant flag of the command line.
func (inv *invocation) leaveOut(refused []build.Refusal, variant string) {
	if len(refused) > 0 && variant != "" {
		rest := slices.DeleteFunc(split(variant), func(name string) bool {
			return slices.ContainsFunc(refused, func(r build.Refusal) bool { return r.Variant == name })
		})
		inv.args = append(slices.Clip(inv.args), "-variant", strings.Join(rest, ","))
	}
}

// reportRefused lists the obstacles, if there are several, and adds the first to the result of
// searching the other designs.
func (inv *invocation) reportRefused(refused []build.Refusal, searched error) error {
	if len(refused) == 0 {
		return searched
	}
	var names []string
	for _, r := range refused {
		if names = append(names, r.Variant); len(refused) > 1 || len(r.Lines()) > 1 {
			fmt.Fprintf(inv.out, "not searched: %s\n  %s\n", r.Variant, strings.Join(r.Lines(), "\n  "))
		}
	}
	err := fmt.Errorf("%w; NO VERDICT, not searched: %s", refused[0].Refusal, strings.Join(names, ", "))
	if errors.Is(searched, errReported) {
		return &codedError{exitCode(searched), err}
	}
	return join(searched, usageError(err))
}

// module returns the module to build in: that of -with, else the current one if it has
// xidlab, else the sources of this program.
func (n needs) module(ctx context.Context, tags string) (*build.Module, []build.Request, error) {
	m, requests, err := n.with.open(ctx, tags)
	if len(n.with) > 0 || errors.Is(err, build.ErrEnvironment) || err == nil && m.Provides(ctx, "xidlab/cli") == nil {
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

// mainPackage returns the import path of this program.
func mainPackage() string {
	if info, ok := debug.ReadBuildInfo(); ok && info.Path != "command-line-arguments" {
		return info.Path
	}
	return "."
}

const stockPackage = "xidlab/cmd/xbench"

// selfCommand returns the shell command that started xbench, for commands to copy.
func selfCommand() string {
	switch info, _ := debug.ReadBuildInfo(); {
	case isChild():
		return os.Getenv(parentVariable)
	case mainPackage() != stockPackage || !build.JustBuilt():
		return "xbench"
	case info.Main.Replace != nil:
		return "go tool xbench"
	}
	return "go run " + stockPackage
}

// simCommand is selfCommand for the model checker.
func simCommand() string {
	if pkg := mainPackage(); pkg != stockPackage && !isChild() {
		return "go run -tags sim " + strings.TrimSuffix(pkg, ".test")
	}
	return selfCommand()
}

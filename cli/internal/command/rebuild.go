package command

import (
	"context"
	"errors"
	"os"
	"runtime/debug"
	"strings"

	"xidlab/cli/internal/build"
	"xidlab/cli/internal/render"
)

// needs is what a command line requires of the executable.
type needs struct {
	with    withFlag
	variant string // the -variant flag
	sim     bool   // the model checker's build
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
	m, requests, err := n.module(ctx)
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
	if !n.sim {
		explored = nil
	}
	exe, err := m.Program(ctx, designs, explored)
	if err != nil {
		return failed(err)
	}
	show.Clear()
	return inv.runChild(ctx, exe, designs)
}

// module returns the module to build in: that of -with, else the current one if it has
// xidlab, else the sources of this program.
func (n needs) module(ctx context.Context) (*build.Module, []build.Request, error) {
	tags := ""
	if n.sim {
		tags = "sim"
	}
	m, requests, err := n.with.open(ctx, tags)
	if len(n.with) > 0 || errors.Is(err, build.ErrEnvironment) || err == nil && m.Provides(ctx, "xidlab/cli") == nil {
		return m, requests, err
	}
	if err == nil {
		m.Close()
	}
	dir := build.SourceDir()
	if dir == "" {
		return nil, nil, errors.New("the model checker is compiled from the sources of xidlab: run this in a module that requires xidlab, or in a clone")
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

// simCommand returns the shell command that runs this program with the model checker.
func simCommand() string {
	switch pkg := mainPackage(); {
	case isChild():
		return os.Getenv(parentVariable)
	case pkg != stockPackage:
		return "go run -tags sim " + strings.TrimSuffix(pkg, ".test")
	case build.JustBuilt():
		return "go run " + stockPackage // valid wherever go tool xbench is, and in a clone
	}
	return "xbench"
}

package gate

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"

	"xidlab/internal/gotool"
)

// setUpWorkingTree runs the set-up command and settles how the working tree is built.
func (e *Experiment) setUpWorkingTree(ctx context.Context) error {
	b := e.trees[B]
	b.flags = b.flags.WithTags(e.Tags)
	if e.Setup != "" {
		if err := e.runSetup(ctx, B); err != nil {
			return err
		}
		after, _, err := workingTree(ctx, b.dir) // the command may have created a workspace
		if err != nil {
			return err
		}
		b.goEnv, b.env, b.flags = after.goEnv, after.env, after.flags.WithTags(e.Tags)
	}
	fromEnvironment, ignored := b.flags.TestArgs()
	if e.testArgs = slices.Concat(fromEnvironment, e.TestArgs); len(ignored) > 0 {
		e.note("the gate ignores " + gotool.Flags(ignored).String() + " in GOFLAGS: use its own -bench, -skip, -cpu, -slice and -long")
	}
	if err := b.probeLinker(ctx); err != nil {
		return err
	}
	if b.fixedLayout {
		e.note(fmt.Sprintf("the linker of %s has no -randlayout: each side has one link order, so an effect of code layout may be mistaken for a real change in speed; Go 1.23 or later avoids this", b.goEnv.GOVERSION))
	}
	if err := b.loadOverlay(); err != nil {
		return err
	}
	return e.replaceTests(B)
}

// setUpBase does the same for the base, and reports whether the base has a module.
func (e *Experiment) setUpBase(ctx context.Context) (bool, error) {
	a, b := e.trees[A], e.trees[B]
	if mod := b.goEnv.GOMOD; mod == "" || mod != os.DevNull && findUp("go.mod", resolved(b.dir), e.repo.top) == "" {
		return false, errors.New("the working tree is not a Go module in this repository, so the base cannot be built: add a go.mod, and unset GO111MODULE")
	}
	if err := a.follow(b); err != nil {
		return false, err
	}
	// Without this check the go tool would find the working tree's go.mod above the base.
	if !exists(a.dir) || a.goEnv.GOMOD == "" && a.goEnv.GOWORK == "off" {
		e.note(a.name + " has no Go module in this folder, so every benchmark is new")
		return false, nil
	}
	if e.Setup != "" {
		if err := e.runSetup(ctx, A); err != nil {
			return false, err
		}
		if err := a.follow(b); err != nil {
			return false, err
		}
	}
	if a.goEnv.GOWORK == "off" && cmp.Or(b.goEnv.GOWORK, "off") != "off" {
		e.note("only the working tree has a go.work, so the sides may use different dependencies; GOWORK=off builds both without it")
	}
	if err := a.loadOverlay(); err != nil {
		return false, err
	}
	e.compareHarness(ctx)
	e.compareToolchains()
	for _, arg := range e.TestArgs {
		if strings.Contains(arg, a.checkout.work+string(os.PathSeparator)) {
			e.note("with " + arg + ", both sides read the working tree's copy: a relative path gives each its own")
		}
	}
	return true, e.replaceTests(A)
}

// compareHarness notes if Options.Tests run on two versions of xidlab.
func (e *Experiment) compareHarness(ctx context.Context) {
	if len(e.Tests) == 0 {
		return
	}
	var versions [2]string
	for side, t := range e.trees { // the build reports a missing module
		versions[side], _ = t.goTool(ctx, "list", "-m", "-f", "{{(or .Replace .).Version}}", "xidlab")
	}
	if versions[A] != versions[B] {
		e.note("the two sides require different versions of xidlab, so a difference may come from its workloads")
		e.trees[A].hint = "; choose a base that requires the same version of xidlab"
	}
}

// follow gives the base the toolchain and flags of the working tree, and its own module
// and workspace.
func (t *tree) follow(work *tree) (err error) {
	c := t.checkout
	t.goEnv, t.fixedLayout = work.goEnv, work.fixedLayout
	t.goEnv.GOMOD = findUp("go.mod", t.dir, c.top)
	if t.goEnv.GOWORK, err = baseWorkspace(work.goEnv.GOWORK, c.work, work.dir, c.top, t.dir); err != nil {
		return err
	}
	t.env = append(slices.Clone(work.env), "GOWORK="+t.goEnv.GOWORK)
	if err = t.relocateFlags(work.flags); err == nil {
		err = t.relocateModules()
	}
	if err != nil {
		return t.failure(err.Error(), err)
	}
	return nil
}

// runSetup runs Options.Setup on one side.
func (e *Experiment) runSetup(ctx context.Context, side Side) error {
	t, top := e.trees[side], e.trees[B].dir
	if r, err := findRepo(ctx, top); err == nil { // a self-test needs no repository
		top = r.top
	}
	var out, log bytes.Buffer
	cmd := exec.CommandContext(ctx, "sh", "-c", e.Setup)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = t.dir, &out, &log, pipeDelay
	cmd.Env = append(t.environ(), "XBENCH_SIDE="+sideNames[side], "XBENCH_WORKTREE="+top)
	apart(cmd)
	switch err := cmd.Run(); {
	case ctx.Err() != nil:
		return ctx.Err()
	case err == nil || errors.Is(err, exec.ErrWaitDelay):
		return nil
	case cmd.Process == nil:
		return &EnvironmentError{fmt.Errorf("cannot run -setup in %s: %w", t.name, err)}
	default:
		return fmt.Errorf("-setup failed in %s (%w): %s", t.name, err, cmp.Or(gotool.FailureLine(log.String()), gotool.FailureLine(out.String()), "it printed no reason"))
	}
}

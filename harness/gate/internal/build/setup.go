package build

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"

	"xidlab/harness/gate/internal/checkout"
	"xidlab/harness/gate/internal/host"
	"xidlab/internal/foreign"
	"xidlab/internal/gotool"
)

// setUpWorkingTree runs the set-up command and settles how the working tree is built.
func (s *Sides) setUpWorkingTree(ctx context.Context) error {
	b := s.Trees[Work]
	if err := b.readGoEnv(ctx); err != nil {
		return err
	}
	b.flags = b.flags.WithTags(s.Tags)
	if s.Setup != "" {
		if err := s.runSetup(ctx, Work); err != nil {
			return err
		}
		if err := b.readGoEnv(ctx); err != nil { // the command may have created a workspace
			return err
		}
		b.flags = b.flags.WithTags(s.Tags)
	}
	if s.AfterSetup != nil {
		if err := s.AfterSetup(); err != nil {
			return err
		}
	}
	fromEnvironment, ignored := b.flags.TestArgs()
	b.args = slices.Concat(fromEnvironment, s.TestArgs)
	if len(ignored) > 0 {
		s.Note("the gate ignores " + gotool.Flags(ignored).String() + " in GOFLAGS: use its own -bench, -skip, -cpu, -slice and -long")
	}
	if err := b.probeLinker(ctx); err != nil {
		return err
	}
	if b.fixedLayout {
		s.Note(fmt.Sprintf("the linker of %s has no -randlayout: each side has one link order, so an effect of code layout may be mistaken for a real change in speed; Go 1.23 or later avoids this", b.goEnv.GOVERSION))
	}
	if err := b.loadOverlay(); err != nil {
		return err
	}
	return s.replaceTests(Work)
}

// setUpBase does the same for the base, and reports whether the base has a module.
func (s *Sides) setUpBase(ctx context.Context) (bool, error) {
	a, b := s.Trees[Base], s.Trees[Work]
	if mod := b.goEnv.GOMOD; mod == "" || mod != os.DevNull && host.FindUp("go.mod", host.Resolved(b.dir), a.checkout.Repo.Top) == "" {
		return false, errors.New("the working tree is not a Go module in this repository, so the base cannot be built: add a go.mod, and unset GO111MODULE")
	}
	if err := a.follow(b); err != nil {
		return false, err
	}
	a.checkout.Settings = b.cgoSettings
	// The command may create the workspace of modules in other folders.
	if s.Setup != "" && host.Exists(a.dir) && (a.hasModule() || len(a.checkout.GoMods) > 0 && b.goEnv.GOMOD == os.DevNull) {
		if err := s.runSetup(ctx, Base); err != nil {
			return false, err
		}
		if links, err := a.checkout.MendLinks(ctx); err != nil {
			return false, &host.Error{Err: err}
		} else if len(links) > 0 {
			s.addGap(IgnoredGap, "the base's "+links[0]+" links to files that only the working tree has, so changes there are not measured")
		}
		if err := a.follow(b); err != nil {
			return false, err
		}
	}
	if !host.Exists(a.dir) || !a.hasModule() {
		if workspace := b.InRepository(b.goEnv.GOWORK); workspace != "" && !a.checkout.LacksModule(a.dir) && !slices.Contains(a.checkout.Changed, workspace) {
			return false, fmt.Errorf("%s lacks %s, which git does not track: create it with -setup, or run the gate in the folder of a module", a.Name, workspace)
		}
		s.Note(a.Name + " has no Go module in this folder, so every benchmark is new")
		return false, nil
	}
	if a.goEnv.GOWORK == "off" && cmp.Or(b.goEnv.GOWORK, "off") != "off" {
		s.Note("only the working tree has a go.work, so the sides may use different dependencies; GOWORK=off builds both without it")
	}
	if err := a.loadOverlay(); err != nil {
		return false, err
	}
	s.compareHarness(ctx)
	s.compareToolchains()
	var err error
	if s.SharedVariables, err = a.checkout.ShareIgnored(ctx, "-test-flags="+strings.Join(s.TestArgs, " ")); err != nil {
		return false, err
	}
	for _, arg := range b.args {
		a.args = append(a.args, a.checkout.RelocateText(arg))
	}
	return true, s.replaceTests(Base)
}

// hasModule reports whether the base has a module or workspace of its own in its folder. Without one,
// the go command could find one above the base.
func (t *Tree) hasModule() bool { return t.goEnv.GOMOD != "" || t.goEnv.GOWORK != "off" }

// compareHarness notes if Config.Tests run on two versions of xidlab.
func (s *Sides) compareHarness(ctx context.Context) {
	if len(s.Tests) == 0 {
		return
	}
	var versions [2]string
	for side, t := range s.Trees { // the build reports a missing module
		versions[side], _ = t.goTool(ctx, "list", "-m", "-f", "{{(or .Replace .).Version}}", "xidlab")
	}
	if versions[Base] != versions[Work] {
		s.Note("the two sides require different versions of xidlab, so a difference may come from its workloads")
		s.Trees[Base].Hint = "; choose a base that requires the same version of xidlab"
	}
}

// follow gives the base the toolchain and flags of the working tree, and its own module
// and workspace.
func (t *Tree) follow(work *Tree) (err error) {
	c := t.checkout
	t.goEnv, t.fixedLayout, t.aligned = work.goEnv, work.fixedLayout, work.aligned
	t.listCompiles = work.listCompiles
	t.goEnv.GOMOD = host.FindUp("go.mod", t.dir, c.Top)
	if t.goEnv.GOWORK, err = baseWorkspace(work.goEnv.GOWORK, c.Work, work.dir, c.Top, t.dir); err != nil {
		return err
	}
	if err = t.relocateFlags(work.flags); err == nil {
		err = t.relocateModules()
	}
	if err != nil {
		return t.unbuilt(err)
	}
	return nil
}

// setupTries is how often a set-up command may run on one side.
const setupTries = 5

// runSetup runs Config.Setup on one side.
func (s *Sides) runSetup(ctx context.Context, side int) error {
	t, top := s.Trees[side], s.Trees[Work].dir
	repo, err := checkout.Find(ctx, top)
	if err == nil { // a self-test needs no repository
		top = repo.Top
	}
	var out bytes.Buffer
	var cmd *exec.Cmd
	installed := tools(t.usersGoBin())
	sharesGoBin := s.sharesGoBin || t.namesUsersGoBin(ctx, s.Setup, repo)
	// A failed command runs again if it has missed the user's GOBIN or git-ignored files.
	for try := range setupTries {
		out.Reset()
		cmd = exec.CommandContext(ctx, "sh", "-c", s.Setup)
		cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.WaitDelay = t.dir, &out, &out, host.PipeDelay
		env := os.Environ()
		if t.checkout != nil {
			env = t.checkout.SetupEnviron()
		}
		if !sharesGoBin {
			env = append(env, "GOBIN="+t.goBin())
		}
		cmd.Env = append(t.buildEnviron(env), "XBENCH_SIDE="+sideNames[side], "XBENCH_WORKTREE="+top)
		var group *host.Group
		if group, err = host.NewGroup(cmd); err != nil {
			return err
		}
		s.setups = append(s.setups, group)
		if err := group.Mark(cmd); err != nil {
			return err
		}
		err = cmd.Run()
		if _, failed := errors.AsType[*exec.ExitError](err); !failed || ctx.Err() != nil || try == setupTries-1 {
			break
		}
		said := out.String()
		if !sharesGoBin && (strings.Contains(said, t.goBin()) || strings.Contains(said, t.usersGoBin())) {
			sharesGoBin, s.sharesGoBin = true, true
			continue
		}
		if t.checkout == nil {
			break
		}
		if copied, err := t.checkout.CopyMissed(ctx, said); err != nil {
			return err
		} else if !copied {
			break
		}
		s.addGap(IgnoredGap, "-setup needs git-ignored files, so the base has copies of them, and changes there are not measured")
	}
	own := slices.Sorted(maps.Keys(tools(t.goBin())))
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case err != nil && cmd.Process == nil:
		return &host.Error{Err: fmt.Errorf("cannot run -setup in %s: %w", t.Name, err)}
	case err != nil && !errors.Is(err, exec.ErrWaitDelay):
		why := "the log has its output"
		printed := foreign.New(out.String())
		if printed.Empty() {
			why = "it printed no reason"
		} else if t.checkout != nil && printed.Contains(t.top) {
			why += "; the base lacks git-ignored files, which $XBENCH_WORKTREE has"
		}
		s.Log.Print("-setup in "+t.Name+" printed", printed)
		return fmt.Errorf("-setup failed in %s (%w): %s", t.Name, err, why)
	}
	if i := slices.IndexFunc(own, func(name string) bool { return !installed[name].IsZero() }); i >= 0 {
		s.Note(fmt.Sprintf("-setup installs %s, and %s has an older one that both sides would share; %s", own[i], t.usersGoBin(), goBinRemedy))
	}
	return t.adoptTools(installed)
}

const goBinRemedy = "each side has its own GOBIN, so run a tool by its name and not from that folder"

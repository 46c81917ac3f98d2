package base

import (
	"flag"
	"fmt"
	"time"

	"xidlab/cli/internal/command/flagset"
	"xidlab/harness/result"
	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/host"
)

// SaveFlag defines -save, which has one meaning in all commands.
func SaveFlag(fs *flag.FlagSet, dir *string) {
	fs.StringVar(dir, "save", "", "write a result file for xbench report into this machine's folder under\n\t`DIR`")
}

// A Saver writes what a command has found out, for xbench report, if it was asked to:
// a nil one does nothing.
type Saver struct {
	dir  string
	File evidence.File
}

// NewSaver returns a saver into dir, nil if that is empty. A folder that cannot be
// written is an error now, and not after the work.
func NewSaver(inv *Invocation, dir, kind string) (*Saver, error) {
	if dir == "" {
		return nil, nil
	}
	s := &Saver{dir, evidence.File{
		Kind: kind, Xbench: build.Version(), Command: append([]string{"xbench"}, inv.Args...), Started: time.Now(), Env: inv.ThisMachine(),
		Designs: DesignsOf(inv.Known()),
	}}
	if err := result.Prepare(dir, s.File.Env); err != nil {
		return nil, exit.EnvironmentError(err)
	}
	return s, nil
}

// ThisMachine returns the environment as runs have it, so that one machine has one
// folder.
func (inv *Invocation) ThisMachine() evidence.Env { return host.ReadEnv(inv.Topology(), inv.Clock()) }

// Save writes the file, to which fill adds what its kind is about. It is partial if
// something is missing.
func (s *Saver) Save(inv *Invocation, partial bool, fill func(*evidence.File)) error {
	if s == nil {
		return nil
	}
	fill(&s.File)
	s.File.Partial = partial
	if !partial && s.File.Finished.IsZero() {
		s.File.Finished = time.Now()
	}
	path, err := result.SaveEvidence(&s.File, s.dir)
	if err != nil {
		return exit.EnvironmentError(err)
	}
	how := ""
	if partial {
		how = ", as partial"
	}
	fmt.Fprintf(inv.Out, "\nsaved    %s%s\n", path, how)
	return nil
}

// CheckSave refuses -save together with a flag that leaves nothing to save.
func CheckSave(fs *flag.FlagSet, others ...string) error {
	if other := flagset.FirstChanged(fs, others...); other != "" && flagset.FirstChanged(fs, "save") != "" {
		return exit.UsageError(fmt.Errorf("-save has nothing to write with -%s: leave one of them out", other))
	}
	return nil
}

// ResultsDir is where results go unless -o says otherwise.
const ResultsDir = "results"

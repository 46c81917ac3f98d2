package command

import (
	"flag"
	"fmt"
	"time"

	"xidlab/cli/internal/build"
	"xidlab/harness/evidence"
	"xidlab/harness/result"
)

// saveFlag defines -save, which has one meaning in all commands.
func saveFlag(fs *flag.FlagSet, dir *string) {
	fs.StringVar(dir, "save", "", "write a result file for xbench report into this machine's folder under\n\t`DIR`")
}

// A saver writes what a command has found out, for xbench report, if it was asked to:
// a nil one does nothing.
type saver struct {
	dir  string
	file evidence.File
}

// newSaver returns a saver into dir, nil if that is empty. A folder that cannot be
// written is an error now, and not after the work.
func newSaver(inv *invocation, dir, kind string) (*saver, error) {
	if dir == "" {
		return nil, nil
	}
	s := &saver{dir, evidence.File{
		Kind: kind, Xbench: build.Version(), Command: append([]string{"xbench"}, inv.args...), Started: time.Now(), Env: inv.thisMachine(),
		Designs: designsOf(inv.known()),
	}}
	if err := evidence.Prepare(dir, s.file.Env); err != nil {
		return nil, environmentError(err)
	}
	return s, nil
}

// thisMachine returns the environment as runs have it, so that one machine has one
// folder.
func (inv *invocation) thisMachine() result.Env {
	top := inv.topology()
	defer setProcs(top)()
	return result.ReadEnv(top, inv.clock())
}

// save writes the file, to which fill adds what its kind is about. It is partial if
// something is missing.
func (s *saver) save(inv *invocation, partial bool, fill func(*evidence.File)) error {
	if s == nil {
		return nil
	}
	fill(&s.file)
	s.file.Partial = partial
	if !partial && s.file.Finished.IsZero() {
		s.file.Finished = time.Now()
	}
	path, err := s.file.Write(s.dir)
	if err != nil {
		return environmentError(err)
	}
	how := ""
	if partial {
		how = ", as partial"
	}
	fmt.Fprintf(inv.out, "\nsaved    %s%s\n", path, how)
	return nil
}

// checkSave refuses -save together with a flag that leaves nothing to save.
func checkSave(fs *flag.FlagSet, others ...string) error {
	if other := firstChanged(fs, others...); other != "" && firstChanged(fs, "save") != "" {
		return usageError(fmt.Errorf("-save has nothing to write with -%s: leave one of them out", other))
	}
	return nil
}

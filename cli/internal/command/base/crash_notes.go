package base

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"xidlab/harness/result"
	"xidlab/internal/build"
	"xidlab/internal/exit"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// notesSuffix, after the name of a child's executable, names the file of its crashNotes.
const notesSuffix = ".notes"

// crashNotes are what the parent needs if a manager ends the child, for example with a concurrent map write.
type crashNotes struct {
	Failed    map[string]string // one line for each variant
	Unprinted map[string]string // by variant
	Results   string            // the file of a run that can go on without that manager, or ""
}

func readNotes(exe string) crashNotes {
	n := crashNotes{Failed: map[string]string{}, Unprinted: map[string]string{}}
	if data, err := os.ReadFile(exe + notesSuffix); err == nil {
		_ = json.Unmarshal(data, &n) // the crash is reported without them
	}
	return n
}

func updateNotes(change func(*crashNotes)) {
	if IsChild() {
		n := readNotes(os.Args[0])
		change(&n)
		data, _ := json.Marshal(n)                            // it has only strings
		_ = os.WriteFile(os.Args[0]+notesSuffix, data, 0o666) // only a crash needs them
	}
}

// NoteFailure keeps a variant's failure beyond a crash. text is what the child has not printed yet.
func NoteFailure(variant, line, text string) {
	updateNotes(func(n *crashNotes) { n.Failed[variant], n.Unprinted[variant] = line, text })
}

// NoteResults lets the parent resume a run after a crash.
func NoteResults(path string) { updateNotes(func(n *crashNotes) { n.Results = path }) }

func (n crashNotes) unprinted() (text string) {
	for _, variant := range slices.Sorted(maps.Keys(n.Unprinted)) {
		text += n.Unprinted[variant]
	}
	return text
}

// violation returns what is known against a variant after the crash, or "".
func (c *managerCrash) violation(variant string) string {
	if parameter.Base(variant) != c.variant { // the trace does not tell the parameters
		return c.notes.Failed[variant]
	}
	return cmp.Or(c.notes.Failed[variant], "crashed at "+filepath.Base(c.position))
}

// runToEnd is runChild, but records a manager's crash in the folder save. A run then goes on without that manager.
func (inv *Invocation) runToEnd(ctx context.Context, exe string, designs []build.Design, save string) error {
	for child := *inv; ; {
		err := child.runChild(ctx, exe, designs)
		crash, ok := errors.AsType[*managerCrash](err)
		if !ok {
			return err
		}
		if unsaved := inv.saveCrash(save, crash); unsaved != nil || ctx.Err() != nil || !crash.leaveOutOfRun() {
			return exit.Join(err, unsaved)
		}
		inv.Note(crash.Error() + ". The run goes on without it")
		child.Args = []string{"run", "-resume", crash.notes.Results}
	}
}

// leaveOutOfRun enters the crash among the checks of the run, and reports whether that is new.
func (c *managerCrash) leaveOutOfRun() (changed bool) {
	rec, err := result.Resume(c.notes.Results)
	if c.notes.Results == "" || err != nil {
		return false
	}
	for _, d := range rec.Run().Designs {
		if parameter.Base(d.Variant) != c.variant || d.Facts.Family == "" { // only a chosen variant has facts
			continue
		}
		rec.Update(func(st *measured.Stages) {
			i := slices.IndexFunc(st.Checks, func(check measured.Check) bool { return check.Variant == d.Variant })
			if i < 0 {
				i, st.Checks = len(st.Checks), append(st.Checks, measured.Check{Variant: d.Variant})
			}
			check := &st.Checks[i]
			changed = changed || !check.Blocked
			check.Violation, check.Blocked = cmp.Or(check.Violation, c.violation(d.Variant)), true
		})
	}
	return changed && rec.Save() == nil
}

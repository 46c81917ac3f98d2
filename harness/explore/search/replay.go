//go:build sim

package search

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"strings"

	"xidlab/harness/explore"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/mutation/mutant"
	"xidlab/internal/outfile"
	"xidlab/internal/sched"
	"xidlab/variants"
)

// A saved violation is the file that -replay reads.
type saved struct {
	Variant, Mutant string
	Program         explore.Program
	Schedule        string
	Found           string
	Seed            uint64
}

// encodeViolation completes the report of the violation in o, and returns the file for [Replay].
func encodeViolation(j *searchJob, o *outcome) []byte {
	v, r := o.Violation, o.Violation.Report
	r.Variant, r.Seed, r.Found = j.subject(), j.Config.Seed, describeFinding(&o.Config, v)
	s := saved{j.Variant, j.Mutant, v.Program, v.Schedule.String(), r.Found, r.Seed}
	text, _ := json.MarshalIndent(s, "", "  ") // strings and numbers always encode
	return append(text, '\n')
}

// write stores a failure in fs.Dir, as a file for [Replay] and as a page. A test gets no page. Its file is named
// after its content, so that it replaces no earlier one.
func (fs *failures) write(f *failure) {
	name := strings.NewReplacer("/", "-", " ", "-").Replace(f.report.Variant) + "-" + cmp.Or(f.program, "program")
	base := filepath.Join(fs.Dir, name)
	err := os.MkdirAll(fs.Dir, 0o777)
	if f.report.Replay = fs.Command; fs.Test {
		base += fmt.Sprintf("-%08x", crc32.ChecksumIEEE(f.file))
		f.written = "saved     " + format.Line(base) + ".json is replayed first from now on; commit it with the fix\n"
	} else {
		f.report.Replay += " -replay " + base + ".json"
		f.written = "page      " + format.Line(base) + ".html has every step\n"
		err = cmp.Or(err, outfile.ViolationPage.Replace(base+".html", readable(f.report).WriteHTML))
	}
	if err := cmp.Or(err, outfile.Schedule.Write(base+".json", f.file)); err != nil {
		f.report.Replay, f.written, fs.Unwritten = "", "", cmp.Or(fs.Unwritten, err)
	}
}

// Replay runs the schedule in the text of a violation's file again, and writes what happens. Its error says why the
// violation is not gone. It uses only the variants and the command of cfg.
func Replay(ctx context.Context, w io.Writer, name string, text []byte, cfg Config) error {
	s, err := decodeViolation(name, text)
	if err != nil {
		return exit.UsageError(err)
	}
	r, err := s.replay(ctx, name, cfg.Command, cfg.Variants)
	if err != nil {
		return exit.UsageError(err)
	}
	if err := readable(r).WriteText(w); err != nil || r.Failure == "" {
		return err
	}
	program, failure := cmp.Or(r.Program, "the program"), strings.TrimSuffix(readable(r).Failure, ".")
	return exit.WithCode(exit.Failed, fmt.Errorf("%s on %s: %s", program, r.Variant, failure))
}

func decodeViolation(name string, text []byte) (s saved, err error) {
	if err := json.Unmarshal(text, &s); err != nil {
		return s, fmt.Errorf("%s is not a saved violation: %w", name, err)
	}
	return s, nil
}

func (s *saved) replay(ctx context.Context, name, command string, list []variants.Variant) (r *explore.Report, err error) {
	schedule, err := sched.ParseSchedule(s.Schedule)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	j := searchJob{Variant: s.Variant, Mutant: s.Mutant, Program: s.Program}
	open, off, err := j.open(list)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	defer off()
	r, err = explore.Replay(open, s.Program, schedule)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	r.Found = s.Found
	if r.Failure == "" || r.Failure == explore.ScheduleMismatch {
		if r, err = s.searchAgain(ctx, open, r); err != nil {
			return nil, err
		}
	}
	r.Variant, r.Seed = j.subject(), s.Seed
	r.Replay = command + " -replay " + name
	return r, nil
}

// replayExecutions limits the search that replaces a stored schedule.
const replayExecutions = 200_000

// searchAgain is for a schedule that no longer shows its violation. A schedule counts memory
// accesses, so any change to the manager can outdate it and leave the fault in place.
// It searches the stored program, and for a mutant also its known killer. If that decides
// nothing, it returns the replayed report.
func (s *saved) searchAgain(ctx context.Context, open opener, replayed *explore.Report) (*explore.Report, error) {
	cfg := sched.Config{MaxExecutions: replayExecutions}
	r, err := explore.Run(ctx, open, s.Program, cfg)
	if err != nil {
		return nil, err
	}
	complete, outdated := r.Stats.Complete, "schedule"
	if m, unknown := FindMutant(s.Mutant); unknown == nil && r.Violation == nil {
		if killer, unknown := explore.Find(m.Killer(mutant.Explore | mutant.Race)); unknown == nil {
			outdated = "program"
			r, err = explore.Run(ctx, open, killer, cfg)
		}
	}
	switch err := cmp.Or(err, ctx.Err()); {
	case err != nil:
		return nil, err
	case r.Violation != nil:
		r.Violation.Report.Found = fmt.Sprintf("%s; the stored %s no longer reproduces it", describeFinding(&cfg, r.Violation), outdated)
		return r.Violation.Report, nil
	case complete && replayed.Failure != "":
		return &explore.Report{
			Program: s.Program.Name, About: s.Program.About, Text: s.Program.Text, Schedule: s.Schedule,
			Found: "a complete search of the program, because the stored schedule no longer matches the code",
		}, nil
	}
	return replayed, nil
}

// describeSearch says in words how a search was made.
func describeSearch(cfg *sched.Config) string {
	switch cfg.Strategy {
	case sched.DFS:
		if cfg.Bound < 0 {
			return "depth-first search"
		}
		return fmt.Sprintf("depth-first search with at most %d preemptions", cfg.Bound)
	case sched.PCT:
		return fmt.Sprintf("PCT of depth %d, seed %d", cfg.Bound, cfg.Seed)
	case sched.Random:
		return fmt.Sprintf("random walks, seed %d", cfg.Seed)
	}
	return "source-DPOR"
}

// describeFinding says in words how v was found, and whether there may be a smaller one.
func describeFinding(cfg *sched.Config, v *explore.Violation) string {
	found := fmt.Sprintf("%s, in execution %d", describeSearch(cfg), v.Executions)
	if v.Cut {
		found += "; -budget ran out before the example was fully minimised"
	}
	return found
}

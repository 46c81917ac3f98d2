package report

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/harness/result"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
	"xidlab/internal/measured"
)

// A File is a result file: a benchmark run, or a file of package evidence.
type File struct {
	Path     string
	Run      *measured.Run
	Evidence *evidence.File
}

// Load reads a result file of any kind. An error is one line and names the file.
func Load(path string) (File, error) {
	run, found, err := result.Open(path)
	return File{Path: path, Run: run, Evidence: found}, err
}

// find returns the default files for a report. It looks in the first of the given folders that
// contains a run. There it finds the machine with the newest run, and returns that machine's
// newest file of each kind. Two runs count as the same kind if they have the same workloads and
// agree on the flags that change what is measured.
func find(dirs ...string) ([]File, error) {
	var first error
	for _, dir := range dirs {
		newest, err := result.Newest(dir)
		if err == nil {
			return folder(filepath.Dir(newest))
		}
		first = cmp.Or(first, err)
	}
	return nil, first
}

// folder loads the result files in dir and returns those that [current] selects, newest first.
// If the folder has no result files, folder uses its subfolder with the newest run.
func folder(dir string) ([]File, error) {
	stored, err := result.List(dir)
	if err != nil {
		return nil, fmt.Errorf("read results: %w", err)
	}
	var files []File
	for _, s := range slices.Backward(stored) {
		f, err := Load(s.Path)
		if err != nil {
			return nil, err
		}
		if f.Run == nil || !slices.ContainsFunc(files, f.replacedBy) { // superseded runs need not stay in memory
			files = append(files, f)
		}
	}
	if len(files) == 0 {
		if newest, err := result.Newest(dir); err == nil && filepath.Dir(newest) != filepath.Clean(dir) {
			return folder(filepath.Dir(newest))
		}
		return nil, fmt.Errorf("no result files in %s: create some with xbench run", dir)
	}
	return current(files), nil
}

// current selects the newest file of each kind from files, which must be sorted newest first. It
// also keeps an older run or check that covers something that the newer files do not, and a file
// that records a violation that no newer file has resolved.
func current(files []File) (current []File) {
	for i, f := range files {
		if !slices.ContainsFunc(current, f.replacedBy) || unresolved(f, files[:i]) || adds(f, current) {
			current = append(current, f)
		}
	}
	return current
}

func (f File) sameKind(other File) bool { return f.kind() == other.kind() }

// replacedBy reports whether a newer file makes f redundant. An interrupted run, a subset, a run in a less
// representative mode or one without the counters of f does not.
func (f File) replacedBy(newer File) bool {
	if !f.sameKind(newer) || f.Run == nil {
		return f.sameKind(newer)
	}
	if newer.Run.Partial && !f.Run.Partial || len(openFailures(f, []File{newer})) > 0 {
		return false
	}
	if !coversStages(newer.Run, f.Run) || len(openViolations(f, []File{newer})) > 0 {
		return false
	}
	if hasCounters(f.Run) && !hasCounters(newer.Run) {
		return false
	}
	rows := newer.Run.Headline()
	for _, old := range f.Run.Headline() {
		covers := func(row *measured.Row) bool {
			return row.Variant == old.Variant && row.Threads == old.Threads && row.FullName() == old.FullName() &&
				newer.Run.ModeRank(row) >= f.Run.ModeRank(old)
		}
		if !slices.ContainsFunc(rows, covers) {
			return false
		}
	}
	return true
}

func hasCounters(r *measured.Run) bool {
	return slices.ContainsFunc(r.Rows, func(row measured.Row) bool { return len(row.Counters) > 0 })
}

// isFolder reports whether path is a folder.
func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// kind is equal for files that replace one another.
func (f File) kind() string {
	if f.Evidence != nil {
		return f.Evidence.Kind
	}
	if f.Run.Facts.Costs {
		return "costs"
	}
	var loads []string
	rates := ""
	for i := range f.Run.Rows {
		row := &f.Run.Rows[i]
		if row.Variant == measured.Reference {
			continue
		}
		loads = append(loads, row.Workload)
		if len(row.Responses) > 0 {
			rates = "rates "
		}
		if row.Threads > max(f.Run.Procs(), 1) {
			rates = "crowded "
		}
	}
	slices.Sort(loads)
	return "run " + rates + strings.Join(slices.Compact(loads), " ")
}

// oneMachine refuses runs of several. Evidence may be of another machine: what is right
// is right everywhere.
func oneMachine(files []File) error {
	if len(files) == 0 {
		return errors.New("report: no result files: create some with xbench run")
	}
	a := leadingRun(files)
	for _, b := range files {
		if d := a.origin().Env.Differences(b.origin().Env); d != nil && b.Run != nil {
			return fmt.Errorf("report: %s and %s are from different machines (%s): make a report for each", a.Path, b.Path, strings.Join(d[:min(len(d), 3)], "; "))
		}
	}
	return nil
}

// leadingRun returns the newest run, whose machine is that of the report; if there is none,
// the newest file.
func leadingRun(files []File) File {
	if i := slices.IndexFunc(files, func(f File) bool { return f.Run != nil }); i >= 0 {
		return files[i]
	}
	return files[0]
}

func (f File) origin() result.Origin { return result.OriginOf(f.Run, f.Evidence) }

// line is how it was made, for a shell.
func (f File) line() string {
	if f.Run != nil {
		return format.Command(f.Run.Command)
	}
	return format.Command(f.Evidence.Command)
}

package base

import (
	"path/filepath"
	"slices"

	"xidlab/harness/report"
	"xidlab/harness/result"
	"xidlab/internal/verdict"
)

// SavedEvidence loads the current ones of the files that -save wrote beside a result file. It reads each folder once.
// A file that cannot be read gets a note, and must not cost a run its output.
func (inv *Invocation) SavedEvidence(beside string) []report.File {
	dir := filepath.Dir(beside)
	files, known := inv.evidence[dir]
	if known {
		return files
	}
	stored, _ := result.List(dir) // whoever reads or writes a run there reports any error
	for _, s := range slices.Backward(stored) {
		if s.Kind == "" {
			continue
		}
		if file, err := report.Load(s.Path); err != nil {
			inv.Note("left out of the report and the verdict: " + err.Error())
		} else if file.Evidence != nil {
			files = append(files, file)
		}
	}
	if inv.evidence == nil {
		inv.evidence = map[string][]report.File{}
	}
	inv.evidence[dir] = slices.Clip(report.Current(files))
	return inv.evidence[dir]
}

// Judged returns r with the exclusions that the evidence beside its file demands. Every command that prints a choice
// gets them from here.
func (inv *Invocation) Judged(r *result.Run, file string) *result.Run {
	variants := verdict.Variants(r)
	excluded := report.Excluded(append(inv.SavedEvidence(file), report.File{Run: r}))
	return verdict.Excluding(r, verdict.Only(excluded, func(v string) bool { return slices.Contains(variants, v) }))
}

package base

import (
	"slices"

	"xidlab/harness/report"
	"xidlab/harness/result"
	"xidlab/internal/verdict"
)

// SavedEvidence loads the current ones of the files that -save wrote into dir.
// A file that cannot be read gets a note, and must not cost a run its output.
func (inv *Invocation) SavedEvidence(dir string) (files []report.File) {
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
	return report.Current(files)
}

// Judged returns r with the exclusions that the evidence beside it demands. Every command that prints a choice
// gets them from here.
func Judged(r *result.Run, evidence []report.File) *result.Run {
	var own []string
	for _, v := range verdict.Violations(r) {
		own = append(own, v.Variant)
	}
	measured := slices.Concat(r.Variants(), r.StoreRun().Variants())
	excluded := report.Excluded(append(slices.Clip(evidence), report.File{Run: r}))
	return verdict.Excluding(r, verdict.Only(excluded, func(v string) bool {
		return slices.Contains(measured, v) && !slices.Contains(own, v)
	}))
}

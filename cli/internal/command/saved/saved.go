// Package saved prepares stored evidence for a report. It is apart from base, so that xidtest needs no plot library.
package saved

import (
	"path/filepath"
	"slices"

	"xidlab/cli/internal/command/base"
	"xidlab/harness/report"
	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/internal/measured"
	"xidlab/variants"
)

// Evidence loads the current ones of the files that -save wrote beside a result file. It reads each folder once.
// A file that cannot be read gets a note, and must not cost a run its output.
func Evidence(inv *base.Invocation, beside string) (files []report.File) {
	dir := filepath.Dir(beside)
	if inv.Evidence == nil {
		inv.Evidence = map[string][]base.SavedFile{}
	}
	if _, known := inv.Evidence[dir]; !known {
		inv.Evidence[dir] = load(inv, dir)
	}
	for _, f := range inv.Evidence[dir] {
		files = append(files, report.File(f))
	}
	return files
}

func load(inv *base.Invocation, dir string) (current []base.SavedFile) {
	var files []report.File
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
	for _, f := range report.Current(files) {
		current = append(current, base.SavedFile(f))
	}
	return current
}

// Judged returns r with the exclusions that the evidence beside its file demands. Every command that prints a choice
// gets them from here.
func Judged(inv *base.Invocation, r *measured.Run, file string) *measured.Run {
	variants := verdict.Variants(r)
	excluded := report.Excluded(append(Evidence(inv, file), report.File{Run: r}))
	return verdict.Excluding(r, verdict.Only(excluded, func(v string) bool { return slices.Contains(variants, v) }))
}

// Described are the variants, with what they cost beside time.
func Described(all []variants.Variant) (list []report.Variant) {
	for _, v := range all {
		list = append(list, report.Variant{
			Name: v.Name, Summary: v.Summary,
			Snapshot: v.Price.Snapshot, Blocks: v.Price.Blocks, Order: v.Price.Order, Memory: v.Price.Memory, Stale: v.Price.Stale, If: v.Price.If,
		})
	}
	return list
}

package report

import (
	"path/filepath"
	"slices"

	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/internal/measured"
)

// Stored reads result files, and the evidence that -save has written beside them. It reads each folder's evidence once.
type Stored struct {
	note     func(...string)
	evidence map[string][]File // by folder
}

// NewStored returns a Stored that passes its warnings to note.
func NewStored(note func(...string)) *Stored { return &Stored{note, map[string][]File{}} }

// Beside returns the current evidence in the folder of a result file. A file that cannot be read gets a note, and must
// not cost a run its output.
func (s *Stored) Beside(file string) []File {
	dir := filepath.Dir(file)
	if _, known := s.evidence[dir]; !known {
		var files []File
		listed, _ := result.List(dir) // whoever reads or writes a run there reports any error
		for _, l := range slices.Backward(listed) {
			if l.Kind == "" {
				continue
			}
			if f, err := Load(l.Path); err != nil {
				s.note("left out of the report and the verdict: " + err.Error())
			} else if f.Evidence != nil {
				files = append(files, f)
			}
		}
		s.evidence[dir] = current(files)
	}
	return slices.Clone(s.evidence[dir])
}

// Judged returns r with the exclusions that the evidence beside its file demands. Every command that prints a choice
// gets them from here.
func (s *Stored) Judged(r *measured.Run, file string) *measured.Run {
	variants := verdict.Variants(r)
	excluded := Excluded(append(s.Beside(file), File{Run: r}))
	return verdict.Excluding(r, verdict.Only(excluded, func(v string) bool { return slices.Contains(variants, v) }))
}

// Files loads the files of the paths, and the newest of each kind in folders. Without paths, it takes the first of the
// default folders that has a run.
func (s *Stored) Files(paths []string, defaults ...string) (files []File, err error) {
	if len(paths) == 0 {
		return find(defaults...)
	}
	seen := map[string]bool{}
	for _, path := range paths {
		var found []File
		if isFolder(path) {
			found, err = folder(path)
		} else {
			var f File
			f, err = Load(path)
			found = s.withExclusions(f)
		}
		if err != nil {
			return nil, err
		}
		for _, f := range found { // a shell may name both files of a run
			if stem := result.Stem(f.Path); !seen[stem] {
				seen[stem] = true
				files = append(files, f)
			}
		}
	}
	return files, nil
}

// withExclusions adds the files beside a run that exclude any of its variants. The report needs them to tell which
// newer check can clear that variant.
func (s *Stored) withExclusions(f File) []File {
	if f.Run == nil {
		return []File{f}
	}
	f.Run = s.Judged(f.Run, f.Path)
	files := []File{f}
	for _, file := range s.Beside(f.Path) {
		excluded := func(variant string) bool { return slices.Contains(f.Run.Facts.Excluded, variant) }
		if slices.ContainsFunc(Excluded([]File{file}), excluded) {
			files = append(files, file)
		}
	}
	return files
}

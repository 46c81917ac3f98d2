package experiment

import (
	"context"
	"path"
	"slices"
	"strings"
)

// markMissingData finds sub-benchmarks that look new because they are named after a
// git-ignored file, as those made by filepath.Glob are. For the base they count as skipped.
func (e *Experiment) markMissingData(ctx context.Context, g *group) error {
	var suspects []*candidate
	for _, c := range g.candidates {
		if c.is(absent, works) && slices.Contains(g.pkg.Sides[A].Benchmarks, function(c.Bench)) {
			suspects = append(suspects, c)
		}
	}
	if len(suspects) == 0 {
		return nil
	}
	ignored, err := e.base.Ignored(ctx)
	if err != nil {
		return err
	}
	files := map[string][]string{} // by the name that a benchmark would take from them
	for _, file := range ignored {
		name := path.Base(file)
		if stem, _, _ := strings.Cut(name, "."); strings.Contains(file, "testdata/") && stem != "" {
			files[stem] = append(files[stem], file)
		}
		if path.Ext(name) != "" {
			files[name] = append(files[name], file)
		}
	}
	for _, c := range suspects {
		for _, word := range strings.FieldsFunc(c.Bench, func(r rune) bool { return r == '/' || r == '=' })[1:] {
			for _, file := range files[word] {
				c.sides[A] = entry{name: c.Bench, status: skips, reason: "its name refers to the file " + file + ", which the base lacks"}
			}
		}
	}
	return nil
}

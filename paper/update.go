package main

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/internal/atomicfile"
)

// The texts that have generated parts; of the notes in docs those that use them.
const (
	paperText   = "paper/paper.md"
	readmeText  = "README.md"
	claimsText  = "paper/claims.md"
	resultsText = "README.md" // in the folder of the results of all
	figures     = "paper/figures"
)

// A claim is a part of a text, and what became of it.
type claim struct {
	text string // path
	part part
	said string // what stands in the text
	from []string
	// refuted says what the results say instead of a sentence, or why there is no
	// value; "" if all is well.
	refuted string
}

// An outcome is what the files should be.
type outcome struct {
	files   map[string][]byte // by their paths from the root
	stale   []string          // figures that nothing shows any more
	claims  []claim
	refuted []claim
}

// A job is one run of the command on a module.
type job struct {
	root    string // of the module
	results string // the folder of results, from the root or absolute
	home    string // what README speaks of as the results of the paper; empty if it is results
}

// texts returns the paths of those with generated parts that exist.
func (j *job) texts() (list []string, err error) {
	candidates := []string{paperText, readmeText}
	for _, pattern := range []string{"docs/*.md", "results/listings/*.md"} {
		docs, err := fs.Glob(os.DirFS(j.root), pattern)
		if err != nil {
			return nil, err
		}
		candidates = append(candidates, docs...)
	}
	for _, name := range candidates {
		text, err := os.ReadFile(filepath.Join(j.root, filepath.FromSlash(name)))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			continue
		case err != nil:
			return nil, err
		case name == paperText || name == readmeText || marker.Match(text):
			list = append(list, name)
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%s has no text with generated parts: run this in the root of the repository", j.root)
	}
	return list, nil
}

// build makes all files anew, in memory. The error is about the texts and the
// files of results; what the results do not support is in the outcome.
func (j *job) build() (*outcome, error) {
	dir := j.folder()
	results, err := openStore(filepath.ToSlash(dir))
	if err != nil {
		return nil, err
	}
	for _, f := range results.files { // as the texts call them
		if in, err := filepath.Rel(dir, f.path); err == nil {
			f.path = path.Join(cmp.Or(j.home, filepath.ToSlash(j.results)), filepath.ToSlash(in))
		}
	}
	results.dir = cmp.Or(j.home, filepath.ToSlash(j.results))
	e := &engine{root: os.DirFS(j.root), store: results, compared: map[string]bool{}, charts: map[string]*drawing{}}
	list, err := j.texts()
	if err != nil {
		return nil, err
	}
	// Twice: the first time only to see how many pairs of rows are compared, as
	// their intervals hold together.
	var out *outcome
	for range 2 {
		out = &outcome{files: map[string][]byte{}}
		for _, name := range list {
			raw, err := os.ReadFile(filepath.Join(j.root, filepath.FromSlash(name)))
			if err != nil {
				return nil, err
			}
			if err := e.rewrite(name, string(raw), out); err != nil {
				return nil, err
			}
		}
	}
	for _, key := range slices.Sorted(maps.Keys(e.charts)) {
		out.files[e.charts[key].path] = e.charts[key].svg
	}
	old, err := filepath.Glob(filepath.Join(j.root, filepath.FromSlash(figures), "*.svg"))
	if err != nil {
		return nil, err
	}
	for _, o := range old {
		if name := figures + "/" + filepath.Base(o); out.files[name] == nil {
			out.stale = append(out.stale, name)
		}
	}
	out.files[claimsText] = claimsPage(out.claims, results)
	out.files[path.Join(path.Dir(cmp.Or(j.home, filepath.ToSlash(j.results))), resultsText)] = resultsPage(results, cmp.Or(j.home, filepath.ToSlash(j.results)))
	for _, c := range out.claims {
		if c.refuted != "" {
			out.refuted = append(out.refuted, c)
		}
	}
	return out, nil
}

// rewrite fills the generated parts of a text, and judges its claims.
func (e *engine) rewrite(name, text string, out *outcome) error {
	text = unwrapped(text)
	found, err := parts(name, text)
	if err != nil {
		return err
	}
	e.text = name
	if e.exhibits, err = exhibitsOf(found); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	bodies := map[int]string{}
	for i, p := range found {
		c := claim{text: name, part: p, said: text[p.body.from:p.body.to]}
		if p.claim {
			v, err := e.judge(p.key)
			switch {
			case err != nil:
				c.refuted = err.Error()
			case !v.holds:
				c.refuted = "the results do not support this claim: " + v.found
			}
			c.from = v.from
			out.claims = append(out.claims, c)
			continue
		}
		v, err := e.eval(p.key)
		switch {
		case err != nil:
			c.refuted = err.Error()
		case v.block && !p.block:
			c.refuted = "this is a block: put its markers on lines of their own"
		case p.block:
			bodies[i] = "\n\n" + v.text + "\n\n"
		default:
			bodies[i] = v.text
		}
		if c.refuted == "" {
			c.said, c.from = v.text, v.from
		}
		out.claims = append(out.claims, c)
	}
	filled := fill(text, found, bodies)
	for i := range out.claims { // sentences with generated parts in them
		if c := &out.claims[i]; c.text == name && c.part.claim {
			c.said = sentence(c.said, found, c.part, bodies)
		}
	}
	out.files[name] = []byte(filled)
	return nil
}

// sentence is what stands between the markers of a claim, in words.
func sentence(said string, found []part, p part, bodies map[int]string) string {
	inside := map[int]string{}
	var shifted []part
	for i, q := range found {
		if q.whole.from >= p.body.from && q.whole.to <= p.body.to {
			if body, ok := bodies[i]; ok {
				inside[len(shifted)] = body
			}
			q.body.from, q.body.to = q.body.from-p.body.from, q.body.to-p.body.from
			shifted = append(shifted, q)
		}
	}
	return strings.Join(strings.Fields(marker.ReplaceAllString(fill(said, shifted, inside), "")), " ")
}

// differences returns the names of the files that are not as they should be, and
// how.
func (o *outcome) differences(root string) (list []string, err error) {
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		old, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
		switch {
		case errors.Is(err, fs.ErrNotExist):
			list = append(list, name+" is missing")
		case err != nil:
			return nil, err
		case !bytes.Equal(old, o.files[name]):
			list = append(list, name+" "+firstDifference(string(old), string(o.files[name])))
		}
	}
	for _, name := range o.stale {
		list = append(list, name+" is no longer used by any document")
	}
	return list, nil
}

// firstDifference says where two texts differ.
func firstDifference(old, new string) string {
	a, b := strings.Split(old, "\n"), strings.Split(new, "\n")
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return fmt.Sprintf("line %d is\n\t%s\nand should be\n\t%s", i+1, short80(a[i]), short80(b[i]))
		}
	}
	return fmt.Sprintf("has %d lines, and should have %d", len(a), len(b))
}

func short80(s string) string {
	if r := []rune(s); len(r) > 160 {
		return string(r[:160]) + "…"
	}
	return s
}

// write replaces the files that are not as they should be, each as a whole, and
// returns their names.
func (o *outcome) write(root string) (changed []string, err error) {
	for _, name := range slices.Sorted(maps.Keys(o.files)) {
		at := filepath.Join(root, filepath.FromSlash(name))
		if old, err := os.ReadFile(at); err == nil && bytes.Equal(old, o.files[name]) {
			continue
		}
		if err := os.MkdirAll(filepath.Dir(at), 0o777); err != nil {
			return changed, err
		}
		if err := atomicfile.Write(at, o.files[name]); err != nil {
			return changed, err
		}
		changed = append(changed, name)
	}
	if len(o.refuted) > 0 {
		return changed, nil // what could not be drawn may be wanted again
	}
	for _, name := range o.stale {
		if err := os.Remove(filepath.Join(root, filepath.FromSlash(name))); err != nil {
			return changed, err
		}
		changed = append(changed, name+" (removed)")
	}
	return changed, nil
}

func (c *claim) String() string {
	if c.part.claim {
		return fmt.Sprintf("%s:%d: %q\n\tclaims %s\n\t%s", c.text, c.part.line, c.said, c.part.key, c.refuted)
	}
	return fmt.Sprintf("%s:%d: %s\n\t%s", c.text, c.part.line, c.part.key, c.refuted)
}

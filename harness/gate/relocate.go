package gate

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/gotool"

	"golang.org/x/mod/modfile"
)

// relocate translates a path that was written for the working tree's location and is
// relative to dir, a folder of the base. The result names the base's own copy of a file of
// the repository, and the original of any other file. A second translation changes nothing.
func (c *checkout) relocate(dir, path string) string {
	folder, _ := below(c.top, dir)
	if !filepath.IsAbs(path) && filepath.IsLocal(filepath.Join(folder, path)) {
		return path
	}
	target := absoluteIn(filepath.Join(c.work, folder), path)
	if _, ok := below(c.top, target); ok {
		return path
	}
	// Follow links only until the path enters the repository: the base has its own from there.
	work := resolved(c.work)
	for i := 1; i <= len(target); i++ {
		if i < len(target) && target[i] != filepath.Separator {
			continue
		}
		if at, ok := below(work, resolved(target[:i])); ok {
			return filepath.Join(c.top, at, target[i:])
		}
	}
	return target
}

// below returns path relative to dir, and whether it is dir or lies in it.
func below(dir, path string) (string, bool) {
	at, err := filepath.Rel(dir, path)
	return at, err == nil && filepath.IsLocal(at)
}

func absoluteIn(dir, path string) string {
	if filepath.IsAbs(path) {
		return filepath.Clean(path)
	}
	return filepath.Join(dir, path)
}

func (c *checkout) relocateLink(link string) error {
	target, err := os.Readlink(link)
	if err != nil {
		return nil // no link was checked out: a sparse checkout, or core.symlinks=false
	}
	// Unlike the go tool, the kernel resolves .. from the real folder.
	physical := checkout{top: c.top, work: resolved(c.work)}
	moved := physical.relocate(filepath.Dir(link), target)
	if moved == target {
		return nil
	}
	if err := os.Remove(link); err != nil {
		return err
	}
	return os.Symlink(moved, link)
}

// owns reports whether the directory entry of a file is in the base.
func (c *checkout) owns(file string) bool {
	_, ok := below(c.top, resolved(filepath.Dir(file)))
	return ok
}

// rewrite relocates the paths in a file, if the base has it. They are relative to dir.
func (c *checkout) rewrite(file, dir string, edit func(data []byte, relocate func(string) string) []byte) error {
	if !c.owns(file) || !exists(file) {
		return nil
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	changed := false
	data = edit(data, func(path string) string {
		moved := c.relocate(dir, path)
		changed = changed || moved != path
		return moved
	})
	if !changed {
		return nil
	}
	if err := os.Remove(file); err != nil { // it may be a link to a file of the user's
		return err
	}
	return os.WriteFile(file, data, 0o666)
}

// relocateModules relocates the base's use and replace directives, and their copies in
// vendor folders.
func (t *tree) relocateModules() error {
	c := t.checkout
	for _, file := range append([]string{t.goEnv.GOMOD, t.goEnv.GOWORK}, c.goMods...) {
		dir := filepath.Dir(file)
		if err := c.rewrite(file, dir, editDirectives); err != nil {
			return err
		}
		if err := c.rewrite(filepath.Join(dir, "vendor", "modules.txt"), dir, editVendorList); err != nil {
			return err
		}
	}
	return nil
}

// editDirectives edits a go.mod or go.work. It works on the syntax tree, which admits
// directives of any Go version, and leaves syntax errors for the go tool to report.
func editDirectives(data []byte, relocate func(string) string) []byte {
	f, err := modfile.ParseLax("go.mod", data, nil)
	if err != nil {
		return data
	}
	edit := func(verb string, line *modfile.Line) {
		last := &line.Token[len(line.Token)-1]
		path, err := strconv.Unquote(*last)
		if err != nil {
			path = *last
		}
		if verb == "use" || verb == "replace" && modfile.IsDirectoryPath(path) {
			*last = modfile.AutoQuote(relocate(path))
		}
	}
	for _, statement := range f.Syntax.Stmt {
		switch s := statement.(type) {
		case *modfile.Line:
			edit(s.Token[0], s)
		case *modfile.LineBlock:
			for _, line := range s.Line {
				edit(s.Token[0], line)
			}
		}
	}
	return modfile.Format(f.Syntax)
}

var vendoredReplacement = regexp.MustCompile(`(?m)^# .* => [^\r\n]+`)

func editVendorList(data []byte, relocate func(string) string) []byte {
	return vendoredReplacement.ReplaceAllFunc(data, func(line []byte) []byte {
		module, path, _ := strings.Cut(string(line), " => ")
		if !modfile.IsDirectoryPath(path) {
			return line
		}
		return []byte(module + " => " + relocate(path))
	})
}

func editOverlay(data []byte, relocate func(string) string) []byte {
	var overlay gotool.Overlay
	if json.Unmarshal(data, &overlay) != nil {
		return data // loadOverlay reports it
	}
	moved := map[string]string{}
	for from, to := range overlay.Replace {
		if to != "" {
			to = relocate(to)
		}
		moved[relocate(from)] = to
	}
	data, _ = json.Marshal(gotool.Overlay{Replace: moved}) // strings always encode
	return data
}

// linkerVariable matches -X importpath.name= in three parts, the second being the import path.
var linkerVariable = regexp.MustCompile(`(-X[= ]+['"]?)([^\s='"]+)(\.[^\s=.]+=)`)

// relocateFlags gives the base the working tree's flags, with its own files and module paths.
func (t *tree) relocateFlags(flags gotool.Flags) (err error) {
	c := t.checkout
	t.flags = slices.Clone(flags)
	for i, flag := range flags {
		name, value := gotool.SplitFlag(flag)
		if value == "" {
			continue
		}
		switch name {
		case "modfile":
			if _, err := t.ownFile(strings.TrimSuffix(value, ".mod")+".sum", fmt.Sprint(i, ".sum")); err != nil {
				return err
			}
			if value, err = t.ownFile(value, fmt.Sprint(i, ".mod")); err == nil {
				err = c.rewrite(value, filepath.Dir(t.goEnv.GOMOD), editDirectives)
			}
		case "overlay":
			if value, err = t.ownFile(value, fmt.Sprint(i, ".json")); err == nil {
				err = c.rewrite(value, t.dir, editOverlay)
			}
		case "pgo":
			value = c.relocate(t.dir, value)
		case "ldflags", "gcflags", "asmflags":
			if pattern, rest, ok := strings.Cut(value, "="); ok {
				value = c.importPath(A, pattern) + "=" + rest
			}
			value = linkerVariable.ReplaceAllStringFunc(value, func(definition string) string {
				m := linkerVariable.FindStringSubmatch(definition)
				return m[1] + c.importPath(A, m[2]) + m[3]
			})
		default:
			continue
		}
		if err != nil {
			return err
		}
		t.flags[i] = "-" + name + "=" + value
	}
	return nil
}

// ownFile returns the base's version of a file that a flag names. A file outside the
// repository is copied into the base once, under a name with the suffix.
func (t *tree) ownFile(path, suffix string) (string, error) {
	c := t.checkout
	file := absoluteIn(t.dir, c.relocate(t.dir, path))
	if c.owns(file) {
		return file, nil
	}
	private := filepath.Join(c.top, ".xbench-flag-"+suffix)
	data, err := os.ReadFile(file)
	if exists(private) || errors.Is(err, os.ErrNotExist) {
		return private, nil
	}
	if err != nil {
		return "", err
	}
	return private, os.WriteFile(private, data, 0o666)
}

package build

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

	"xidlab/harness/gate/internal/host"
	"xidlab/internal/gotool"

	"golang.org/x/mod/modfile"
)

// relocateModules relocates the base's use and replace directives, and their copies in
// vendor folders.
func (t *Tree) relocateModules() error {
	c := t.checkout
	for _, file := range append([]string{t.goEnv.GOMOD, t.goEnv.GOWORK}, c.GoMods...) {
		dir := filepath.Dir(file)
		if err := c.Rewrite(file, dir, editDirectives); err != nil {
			return err
		}
		if err := c.Rewrite(filepath.Join(dir, "vendor", "modules.txt"), dir, editVendorList); err != nil {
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
func (t *Tree) relocateFlags(flags gotool.Flags) (err error) {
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
				err = c.Rewrite(value, filepath.Dir(t.goEnv.GOMOD), editDirectives)
			}
		case "overlay":
			if value, err = t.ownFile(value, fmt.Sprint(i, ".json")); err == nil {
				err = c.Rewrite(value, t.dir, editOverlay)
			}
		case "exec", "toolexec":
			value = c.RelocateText(value)
		case "pgo":
			value = c.Relocate(t.dir, value)
		case "ldflags", "gcflags", "asmflags":
			value = c.RelocateText(value)
			if pattern, rest, ok := strings.Cut(value, "="); ok {
				value = c.BaseImport(pattern) + "=" + rest
			}
			value = linkerVariable.ReplaceAllStringFunc(value, func(definition string) string {
				m := linkerVariable.FindStringSubmatch(definition)
				return m[1] + c.BaseImport(m[2]) + m[3]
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
func (t *Tree) ownFile(path, suffix string) (string, error) {
	c := t.checkout
	file := host.AbsoluteIn(t.dir, c.Relocate(t.dir, path))
	if c.Owns(file) {
		return file, nil
	}
	private := filepath.Join(c.Top, ".xbench-flag-"+suffix)
	data, err := os.ReadFile(file)
	if host.Exists(private) || errors.Is(err, os.ErrNotExist) {
		return private, nil
	}
	if err != nil {
		return "", err
	}
	return private, os.WriteFile(private, data, 0o666)
}

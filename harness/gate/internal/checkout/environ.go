package checkout

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"xidlab/harness/gate/internal/host"
)

// unrelocated matches the variables that stay as they are. They name caches and the state of the
// shell, or the caller sets them for each side.
var unrelocated = regexp.MustCompile(`^(_|PWD|OLDPWD|HOME|TMPDIR|XDG_(CACHE|STATE|RUNTIME)_.*|GIT_.*|GO(BIN|CACHE|COVERDIR|ENV|FLAGS|MODCACHE|PATH|PROXY|ROOT|TMPDIR|WORK))$`)

// Environ returns the environment that the user would have in the base. A path into the working tree
// leads into the base, as DATA=$PWD/data would there, unless [Base.ShareIgnored] has kept it.
func (c *Base) Environ() []string { return c.environ(c.RelocateText, c.relocateAll) }

// WorkEnviron returns the same variables with the working tree's paths. Any other difference could look like a
// regression, because a benchmark allocates for each variable and each folder of PATH when it starts a process.
func (c *Base) WorkEnviron() []string {
	if !host.Exists(filepath.Join(c.Work, ".git")) { // git finds the repository only through the user's variables
		return os.Environ()
	}
	return c.environ(strings.Clone, strings.Clone)
}

// SetupEnviron returns the environment of a set-up command in the base. Even a path that the base
// lacks leads there, because the command may create it and must not write to the working tree.
func (c *Base) SetupEnviron() []string { return c.environ(c.relocateAll, c.relocateAll) }

func (c *Base) relocateAll(text string) string {
	return c.replacePaths(text, func(string) bool { return true })
}

// variables returns the user's environment, and those Settings that name the working tree.
func (c *Base) variables() []string {
	settings := slices.DeleteFunc(slices.Clone(c.Settings), func(setting string) bool { return c.relocateAll(setting) == setting })
	return append(slices.DeleteFunc(os.Environ(), selectsRepository), settings...)
}

func (c *Base) environ(relocate, relocateFolder func(string) string) (env []string) {
	for _, variable := range c.variables() {
		switch name, value, _ := strings.Cut(variable, "="); {
		case name == "PATH", name == "Path" && runtime.GOOS == "windows":
			// The working tree's folders follow the base's, for tools that git ignores.
			var folders []string
			for _, folder := range filepath.SplitList(value) {
				if c.relocateAll(folder) != folder {
					folders = append(folders, relocateFolder(folder))
				}
				folders = append(folders, folder)
			}
			variable = "PATH=" + strings.Join(folders, string(filepath.ListSeparator))
		case !unrelocated.MatchString(name):
			variable = name + "=" + relocate(value)
		}
		env = append(env, variable)
	}
	return env
}

// ShareIgnored returns the names of the variables that lead both sides to git-ignored files which the base lacks.
// Such a path keeps leading to the working tree, unless a tracked file below it has changed or
// the base has other ignored files there. The top of the working tree always leads to the base.
// The further settings have the form of variables, and are treated like them.
func (c *Base) ShareIgnored(ctx context.Context, further ...string) (variables []string, err error) {
	for _, variable := range append(c.variables(), further...) {
		name, value, _ := strings.Cut(variable, "=")
		c.replacePaths(value, func(at string) bool {
			below := func(file string) bool {
				_, ok := host.Below(at, file)
				return ok
			}
			if at == "." || unrelocated.MatchString(name) || err != nil {
				return false
			}
			var ignored []string
			if ignored, err = c.Ignored(ctx); slices.ContainsFunc(ignored, below) {
				shared := !slices.ContainsFunc(c.Changed, below) && !slices.ContainsFunc(c.created, below)
				if shared {
					c.shared = append(c.shared, at)
				}
				// PATH has the folders of both trees.
				if shared || !host.Exists(filepath.Join(c.Top, at)) || strings.EqualFold(name, "PATH") {
					variables = append(variables, name)
				}
			}
			return false
		})
	}
	return slices.Compact(slices.Sorted(slices.Values(variables))), err
}

// RelocateText translates the working tree's paths in a text such as a list of folders or of compiler
// flags. It keeps a path that the base lacks.
func (c *Base) RelocateText(text string) string {
	return c.replacePaths(text, func(at string) bool {
		return host.Exists(filepath.Join(c.Top, at)) && !slices.Contains(c.shared, at)
	})
}

const separators = " \t\n:;,='\""

// beforePath matches a text after which an absolute path can start.
var beforePath = regexp.MustCompile(`(^|[` + separators + `])(-[A-Za-z]+|//)?$`)

// replacePaths replaces the working tree's path with the base's wherever moves says so. moves gets
// the whole path, relative to the working tree.
func (c *Base) replacePaths(text string, moves func(at string) bool) string {
	for _, work := range slices.Compact([]string{c.Work, c.Repo.Top}) {
		parts := strings.Split(text, work)
		text = parts[0]
		for _, after := range parts[1:] {
			top, name := work, after[:strings.IndexAny(after+":", separators)]
			if whole, _, _ := strings.Cut(after, string(filepath.ListSeparator)); host.Exists(work + whole) { // a name with spaces
				name = whole
			}
			if at := filepath.Join(".", name); beforePath.MatchString(text) && (name == "" || os.IsPathSeparator(name[0])) && filepath.IsLocal(at) && moves(at) {
				top = c.Top
			}
			text += top + after
		}
	}
	return text
}

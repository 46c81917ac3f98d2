package checkout

import (
	"os"
	"regexp"
	"slices"
	"strings"

	"xidlab/harness/gate/internal/host"
)

// unrelocated matches the variables that Environ leaves alone. They name caches and the state of
// the shell, or the caller sets them for each side.
var unrelocated = regexp.MustCompile(`^(_|PWD|OLDPWD|HOME|TMPDIR|XDG_.*|GIT_.*|GO(BIN|CACHE|COVERDIR|ENV|FLAGS|MODCACHE|PATH|PROXY|ROOT|TMPDIR|WORK))$`)

// Environ returns the environment that the user would have in the base. In the variables that
// relocates selects, a path into the working tree leads into the base, as PATH=$PWD/bin would.
// Environ also returns the names of those with a path that only the working tree has.
func (c *Base) Environ(relocates func(name string) bool) (env, shared []string) {
	for _, variable := range slices.DeleteFunc(os.Environ(), selectsRepository) {
		if name, value, _ := strings.Cut(variable, "="); relocates(name) && !unrelocated.MatchString(name) {
			moved, all := c.RelocateText(value)
			if variable = name + "=" + moved; !all {
				shared = append(shared, name)
			}
		}
		env = append(env, variable)
	}
	return env, shared
}

const separators = " \t\n:;,='\""

// beforePath matches a text after which an absolute path can start.
var beforePath = regexp.MustCompile(`(^|[` + separators + `])(-[A-Za-z]+|//)?$`)

// RelocateText replaces the working tree's path with the base's in a text such as a list of folders
// or of compiler flags. It keeps a path that only the working tree has, and then reports false.
func (c *Base) RelocateText(text string) (moved string, all bool) {
	all = true
	for _, work := range slices.Compact([]string{c.Work, c.Repo.Top}) {
		parts := strings.Split(text, work)
		text = parts[0]
		for _, after := range parts[1:] {
			top, end := work, strings.IndexAny(after+":", separators)
			if name := after[:end]; beforePath.MatchString(text) && (name == "" || os.IsPathSeparator(name[0])) {
				if whole, _, _ := strings.Cut(after, ":"); host.Exists(work + whole) { // a name with spaces
					name = whole
				}
				if host.Exists(c.Top+name) || !host.Exists(work+name) {
					top = c.Top
				} else {
					all = false
				}
			}
			text += top + after
		}
	}
	return text, all
}

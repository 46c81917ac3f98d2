package build

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"
)

// A Request is one element of the -with flag, in the form [NAME=]PACKAGE.
type Request struct {
	Text    string // the element as the user typed it
	name    string // or ""
	pattern string // an absolute folder, or an import path
}

// ParseRequests parses the elements of the -with flag; relative paths start at cwd. It also
// returns the folder in which the go command must run. That is cwd, unless the first folder named
// in the flag belongs to another module.
func ParseRequests(cwd string, texts []string) (requests []Request, dir string, err error) {
	for _, text := range texts {
		r := Request{Text: text, pattern: text}
		if name, pattern, ok := strings.Cut(text, "="); ok && !modfile.IsDirectoryPath(text) {
			r.name, r.pattern = name, pattern
		}
		folder := r.pattern
		if !filepath.IsAbs(folder) {
			folder = filepath.Join(cwd, folder)
		}
		switch info, err := os.Stat(folder); {
		case r.pattern == "" || strings.HasPrefix(r.pattern, "-") || strings.Contains(r.pattern, "..."):
			return nil, "", fmt.Errorf("-with %q: name each package, as in -with ./mine,./other", text)
		case err == nil && info.IsDir():
			r.pattern = folder
			dir = cmp.Or(dir, moduleRoot(folder), folder)
		case err == nil:
			return nil, "", fmt.Errorf("-with %s is a file: name the folder of its package", text)
		case modfile.IsDirectoryPath(r.pattern):
			return nil, "", fmt.Errorf("-with %s: there is no folder %s; name a package's folder or import path", text, folder)
		}
		requests = append(requests, r)
	}
	if dir == "" || dir == moduleRoot(cwd) {
		dir = cwd
	}
	return requests, dir, nil
}

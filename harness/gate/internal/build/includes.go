package build

import (
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/cespare/xxhash/v2"

	"xidlab/harness/gate/internal/host"
)

// trackIncludes keeps Go's build cache from returning an object whose included files have changed.
//
// The cache looks only at the files in a package's folder. C and assembly may include any file, under
// a name that a macro or a flag gives. So each such package of the repository gets a checksum of
// all files that could be included, in a comment in an added file. The comment changes the
// cache's key, and not the compiled code.
func (t *Tree) trackIncludes(linked []*listedPackage) error {
	stamps, sums := map[string][]byte{}, map[string]uint64{}
	for _, p := range linked {
		name, own := t.own(p.Dir)
		if !own || p.Standard || len(p.CgoFiles)+len(p.SFiles)+len(p.SwigFiles)+len(p.SwigCXXFiles) == 0 {
			continue
		}
		// A vendored package includes nothing outside its vendor folder, and may take minutes to compile.
		root := t.top
		if module, _, ok := strings.Cut("/"+filepath.ToSlash(name), "/vendor/"); ok && p.Module.Dir == "" {
			root = filepath.Join(t.top, module, "vendor")
		}
		if _, known := sums[root]; !known {
			sums[root] = t.includable(root)
		}
		// With an added C file, the go command compiles copies of the others. Only the cover tool,
		// which does not read overlays, makes that necessary.
		file, text := "xbench_includes.go", "package "+p.Name
		if slices.ContainsFunc(t.flags, func(flag string) bool { return strings.HasPrefix(strings.TrimLeft(flag, "-"), "cover") }) {
			file, text = "xbench_includes.h", ""
		}
		stamps[filepath.Join(p.Dir, file)] = fmt.Appendf(nil, "%s // %016x\n", text, sums[root])
	}
	if len(stamps) == 0 {
		return nil
	}
	return t.addFiles("includes", stamps, nil)
}

// includable returns a checksum of the files below root that are not Go sources. It covers their
// absolute paths, because an object may name a library by one.
func (t *Tree) includable(root string) uint64 {
	const largestRead = 16 << 20 // a larger file is probably data, and is known by its size and time
	h, caches := xxhash.New(), []string{host.Resolved(t.goEnv.GOCACHE), host.Resolved(t.goEnv.GOMODCACHE)}
	// The walk returns no error: the compiler cannot include an unreadable file either.
	_ = filepath.WalkDir(root, func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case entry.IsDir() && (entry.Name() == ".git" || slices.Contains(caches, file)):
			return fs.SkipDir
		case !entry.IsDir() && filepath.Ext(file) != ".go":
			target, _ := os.Readlink(file)
			fmt.Fprintf(h, "%q %q\n", file, target)
			if info, err := os.Stat(file); err == nil && info.Size() > largestRead {
				fmt.Fprintln(h, info.Size(), info.ModTime().UnixNano())
			} else if err == nil && info.Mode().IsRegular() {
				_ = host.HashFile(h, file)
			}
		}
		return nil
	})
	return h.Sum64()
}

package plot

import (
	"cmp"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"xidlab/internal/outfile"
)

// Write draws charts into the files BASE-NAME.svg and BASE-NAME.png, replacing each atomically, and
// returns their paths. It writes nothing if one of them is a file of another kind. After any other
// error, the files already written remain.
func Write(charts []*Chart, base string) (paths []string, err error) {
	for _, c := range charts {
		for _, format := range formats {
			if err := fileKinds[format].Check(c.path(base, format)); err != nil {
				return nil, err
			}
		}
	}
	written, errs := make([][]string, len(charts)), make([]error, len(charts))
	workers := min(runtime.GOMAXPROCS(0), 8) // each holds an image in memory
	var wg sync.WaitGroup
	for first := range workers {
		wg.Go(func() {
			for i := first; i < len(charts); i += workers {
				for _, format := range formats {
					path := charts[i].path(base, format)
					if errs[i] = charts[i].WriteFile(path); errs[i] != nil {
						return
					}
					written[i] = append(written[i], path)
				}
			}
		})
	}
	wg.Wait()
	return slices.Concat(written...), cmp.Or(errs...)
}

func (c *Chart) path(base, format string) string { return base + "-" + c.Name + "." + format }

// WriteFile draws the chart into a file, which it replaces atomically. The file's extension selects
// the format.
func (c *Chart) WriteFile(path string) error {
	data, err := c.Encode(formatOf(path))
	if err != nil {
		return err
	}
	return fileKinds[formatOf(path)].Write(path, data)
}

var fileKinds = map[string]outfile.Kind{"svg": outfile.SVG, "png": outfile.PNG, "pdf": outfile.PDF}

// IsFile reports whether the path has the extension of a plot file.
func IsFile(path string) bool {
	return slices.Contains(formats, formatOf(path)) || formatOf(path) == "pdf"
}

func formatOf(path string) string {
	return strings.ToLower(strings.TrimPrefix(filepath.Ext(path), "."))
}

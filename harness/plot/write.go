package plot

import (
	"path/filepath"
	"slices"
	"strings"

	"xidlab/harness/atomicfile"
)

// Write draws charts into the files BASE-NAME.svg and BASE-NAME.png, replacing each atomically, and
// returns their paths. After an error, the files already written remain.
func Write(charts []*Chart, base string) (paths []string, err error) {
	for _, c := range charts {
		for _, format := range formats {
			path := base + "-" + c.Name + "." + format
			if err := c.WriteFile(path); err != nil {
				return paths, err
			}
			paths = append(paths, path)
		}
	}
	return paths, nil
}

// WriteFile draws the chart into a file, which it replaces atomically. The file's extension selects
// the format.
func (c *Chart) WriteFile(path string) error {
	data, err := c.Encode(strings.TrimPrefix(filepath.Ext(path), "."))
	if err != nil {
		return err
	}
	return atomicfile.Write(path, data)
}

// IsFile reports whether the path has the extension of a plot file.
func IsFile(path string) bool {
	return slices.Contains(formats, strings.TrimPrefix(filepath.Ext(path), "."))
}

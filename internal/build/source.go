package build

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// sourceHash identifies the code of a design and of its imports, except Go's and xidlab's.
// It ignores our own build tags, so that run and explore agree.
func (m *Module) sourceHash(ctx context.Context, d Design) (string, error) {
	template := fmt.Sprintf(`{{if and .Module (or (ne .Module.Path "xidlab") (eq .ImportPath %q))}}`, d.ImportPath)
	for _, kind := range []string{"Go", "Cgo", "C", "H", "S", "Embed"} {
		template += "{{range ." + kind + "Files}}{{$.Dir}}/{{.}}\n{{end}}"
	}
	files, err := m.build(ctx, "list", "-tags="+m.userTags, "-deps", "-f", template+"{{end}}", d.ImportPath)
	if err != nil {
		return "", err
	}
	h := xxhash.New()
	for file := range strings.SplitSeq(files, "\n") {
		data, err := os.ReadFile(file)
		if err != nil {
			return "", fmt.Errorf("%w: %w", ErrEnvironment, err)
		}
		h.Write(data)
	}
	return strconv.FormatUint(h.Sum64(), 16), nil
}

package render

import (
	"cmp"
	"io"
	"os"
	"strconv"
)

// Width returns the number of columns at which text for w wraps. That is $COLUMNS, the width of the terminal, or else
// the given number.
func Width(w io.Writer, otherwise int) int {
	f, ok := w.(*os.File)
	if !ok {
		return otherwise
	}
	named, _ := strconv.Atoi(os.Getenv("COLUMNS")) // any other text counts as none
	return cmp.Or(max(named, 0), columns(f), otherwise)
}

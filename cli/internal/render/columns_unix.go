//go:build unix

package render

import (
	"os"

	"golang.org/x/sys/unix"
)

// columns returns the width of a terminal, 0 if f is none.
func columns(f *os.File) int {
	size, err := unix.IoctlGetWinsize(int(f.Fd()), unix.TIOCGWINSZ)
	switch {
	case err != nil:
		return 0
	case size.Col == 0: // it does not know
		return defaultColumns
	}
	return int(size.Col)
}

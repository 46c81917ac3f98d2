package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
)

// Extensions are those of the compressed formats that [NewReader] reads.
var Extensions = []string{".gz", ".bz2", ".zst", ".xz"}

// TrimExtension returns name without the extension of a compressed format, in upper or lower case.
func TrimExtension(name string) string {
	if ext := filepath.Ext(name); slices.Contains(Extensions, strings.ToLower(ext)) {
		return strings.TrimSuffix(name, ext)
	}
	return name
}

// Ext returns the extension that name has without that of a compressed format, in lower case.
func Ext(name string) string { return strings.ToLower(filepath.Ext(TrimExtension(name))) }

// TrimSuffix returns name without the extension ext, in upper or lower case.
func TrimSuffix(name, ext string) string {
	if has := filepath.Ext(name); strings.EqualFold(has, ext) {
		return strings.TrimSuffix(name, has)
	}
	return name
}

// maxExpansion limits the memory that a small file can take.
const maxExpansion = 256 << 20

// ErrTooLarge is wrapped by the error of [Decode] for a file that may be intact.
var ErrTooLarge = errors.New("it expands")

// Decode returns the text in the content of a file.
func Decode(content []byte) ([]byte, error) { return decode(content, maxExpansion) }

func decode(content []byte, expansion int) ([]byte, error) {
	r, err := NewReader(bytes.NewReader(content))
	if err != nil {
		return nil, err
	}
	defer r.Close()
	limit := 2*len(content) + expansion // UTF-16 may grow by half
	text, err := io.ReadAll(io.LimitReader(r, int64(limit)+1))
	if len(text) > limit {
		return nil, fmt.Errorf("%w by more than %d MiB: decompress it first", ErrTooLarge, expansion>>20)
	}
	return text, err
}

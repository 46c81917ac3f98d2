package textfile

import (
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/internal/limit"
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

// JSON decodes like encoding/json, but stops at the first error. Otherwise each 0 of "rows":[0,0,…] would take
// the memory of an object.
var JSON = jsonv2.JoinOptions(json.DefaultOptionsV1(), json.ReportErrorsWithLegacySemantics(false))

// ReadFile returns the text in a file, of at most size bytes.
func ReadFile(name string, size limit.Limit) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	r, err := NewReader(f)
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(size.Reader(r))
}

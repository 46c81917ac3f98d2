package result

import (
	"encoding/json"
	"fmt"
	"strings"

	"xidlab/internal/atomicfile"
	"xidlab/internal/measured"
	"xidlab/internal/outfile"
	"xidlab/internal/textfile"
)

const (
	jsonExt  = ".json"
	benchExt = ".bench"
)

// trimExt returns the path that the two files of a run have in common.
func trimExt(path string) string {
	return textfile.TrimSuffix(textfile.TrimSuffix(path, jsonExt), benchExt)
}

// write replaces both files of the run. The JSON file, from which the other one
// could be made again, is written last and is the one that counts.
func write(r *measured.Run, base string) error {
	raw, err := json.Marshal(r) // not indented: that would make it larger by two thirds
	if err != nil {
		return fmt.Errorf("encode results: %w", err)
	}
	var bench strings.Builder
	if err := WriteBench(&bench, r); err != nil {
		return fmt.Errorf("encode results: %w", err)
	}
	if err := outfile.Bench.Write(base+benchExt, []byte(bench.String())); err != nil {
		return err
	}
	return atomicfile.Write(base+jsonExt, append(raw, '\n'))
}

// Stem returns the path after which the plots and the report of a result file are named.
func Stem(file string) string {
	return textfile.TrimSuffix(textfile.TrimSuffix(textfile.TrimExtension(file), ".json"), ".bench")
}

package repo

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

// ownWriters are the files and folders that may write without package outfile, each with its reason.
const ownWriters = `
internal/outfile internal/atomicfile                       : they implement the rule
internal/build internal/gotool internal/spill              : temporary files and caches
cli/internal/command/base cli/xidtest/child.go             : temporary files of a child process
harness/gate/internal/build harness/gate/internal/checkout : the gate's own folders
harness/gate/internal/experiment/lock.go                   : the same
harness/gate/internal/experiment/state.go                  : the same
harness/explore/search/worker.go                           : the null device
harness/result                                             : a name that it has claimed, or the run that it has read
paper docs/figures                                         : temporary files, and generated files of the repository
example internal/test                                      : no commands
`

var writeCall = regexp.MustCompile(`\b(os\.(WriteFile|Create|OpenFile|Rename|Truncate)|atomicfile\.(Write|WritePerm))\(`)

func TestOutputsGoThroughOutfile(t *testing.T) {
	atRoot(t)
	var allowed []string
	for line := range strings.Lines(ownWriters) {
		places, _, _ := strings.Cut(line, ":")
		allowed = append(allowed, strings.Fields(places)...)
	}
	for _, name := range sources(t) {
		call := writeCall.FindString(testfile.Read(t, name))
		if call != "" && !slices.ContainsFunc(allowed, func(place string) bool { return within(name, place) }) {
			t.Errorf("%s calls %s…), which may destroy a user's file: use a kind of xidlab/internal/outfile", name, call)
		}
	}
}

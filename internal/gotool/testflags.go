package gotool

import (
	"slices"
	"strings"
)

// The flags of go test that reach a test binary.
var (
	// forwarded change what a benchmark does.
	forwarded = strings.Fields("short parallel memprofilerate blockprofilerate mutexprofilefraction")
	// selecting choose the benchmarks and their length.
	selecting = strings.Fields("bench skip benchtime cpu")
	// controlling choose other parts of the run and its output.
	controlling = strings.Fields("run count timeout v json list failfast shuffle benchmem fullpath fuzz outputdir " +
		"trace cpuprofile memprofile blockprofile mutexprofile coverprofile")
)

func testFlag(flag string) (name, value string) {
	if !strings.HasPrefix(flag, "-") {
		return "", flag
	}
	name, value = SplitFlag(flag)
	return strings.TrimPrefix(name, "test."), value
}

// TestArgs returns the arguments of a test binary for the test flags in GOFLAGS, for a caller that
// controls the run itself. It also returns the flags that would select benchmarks or their length.
func (f Flags) TestArgs() (args, ignored []string) {
	for _, flag := range f {
		switch name, value := testFlag(flag); {
		case slices.Contains(forwarded, name):
			args = append(args, "-test."+name+"="+value)
		case slices.Contains(selecting, name):
			ignored = append(ignored, flag)
		}
	}
	return args, ignored
}

// BinaryArgs translates arguments as go test does: its own flags get the prefix "test.", and those
// of the package stay. It stops at a flag that would control the run, and returns it.
func BinaryArgs(words []string) (args []string, reserved string) {
	for _, word := range words {
		switch name, _ := testFlag(word); {
		case slices.Contains(selecting, name) || slices.Contains(controlling, name):
			return nil, word
		case slices.Contains(forwarded, name):
			args = append(args, "-test."+strings.TrimPrefix(strings.TrimLeft(word, "-"), "test."))
		case name != "args":
			args = append(args, word)
		}
	}
	return args, ""
}

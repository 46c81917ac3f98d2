package build

import (
	"cmp"
	"fmt"
	"go/version"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A GapName names a kind of change that both sides share, so that no benchmark can show its effect.
type GapName string

// The kinds of gap.
const (
	toolchainGap    GapName = "toolchain"
	requirementsGap GapName = "requirements"
	harnessGap      GapName = "harness"
	IgnoredGap      GapName = "ignored"
)

// addGap records a gap. The cause says how to measure that change, if there is a way.
func (s *Sides) addGap(name GapName, cause string) {
	if !slices.Contains(s.Gaps[name], cause) {
		s.Gaps[name] = append(s.Gaps[name], cause)
	}
}

var versionLine = regexp.MustCompile(`(?m)^\s*(go|toolchain)[ \t]+(?:go)?(\d[^\s/]*)`)

// requestedGo returns the line of a go.mod or go.work that selects the toolchain, which is the one with the later
// version.
func requestedGo(file string) (line, name string) {
	data, _ := os.ReadFile(file) // a missing file has no such line
	for _, m := range versionLine.FindAllStringSubmatch(string(data), -1) {
		if version.Compare("go"+m[2], name) >= 0 {
			line, name = m[1], "go"+m[2]
		}
	}
	return line, name
}

// compareToolchains records a gap if the sides ask for different toolchains, since both get that of the working tree.
func (s *Sides) compareToolchains() {
	a, b := s.Trees[Base].goEnv, s.Trees[Work].goEnv
	for _, files := range [][2]string{{a.GOWORK, b.GOWORK}, {a.GOMOD, b.GOMOD}} {
		oldLine, was := requestedGo(files[Base])
		newLine, is := requestedGo(files[Work])
		if was == "" && oldLine != newLine { // without a workspace, go.mod chooses
			_, was = requestedGo(a.GOMOD)
		}
		if is == "" && oldLine != newLine {
			_, is = requestedGo(b.GOMOD)
		}
		// For "go 1.24", the go command takes go1.24.0.
		if strings.TrimSuffix(was, ".0") == strings.TrimSuffix(is, ".0") {
			continue
		}
		what := "the requested Go"
		if oldLine == newLine {
			what = "the " + newLine + " line"
		}
		s.addGap(toolchainGap, fmt.Sprintf("%s changed from %s to %s, but both sides are built with %s; "+
			"run go test -bench with each as GOTOOLCHAIN, and use xbench compare", what, cmp.Or(was, "none"), cmp.Or(is, "none"), b.GOVERSION))
		return
	}
}

// findCopiedChanges records a gap for the linked packages whose changes are hidden by Config.Copied.
func (s *Sides) findCopiedChanges() {
	if s.Checkout == nil {
		return
	}
	var hidden []string
	for _, file := range s.Checkout.Changed {
		dir := path.Dir(file)
		if slices.Contains([]string{".go", ".s"}, path.Ext(file)) && !isTestFile(file) && !slices.Contains(hidden, dir) &&
			slices.ContainsFunc(s.Copied, func(top string) bool { return strings.HasPrefix(file, top+"/") }) &&
			slices.ContainsFunc(s.Pairs, func(p Pair) bool { return p.Linked[dir] }) {
			hidden = append(hidden, dir)
		}
	}
	if len(hidden) > 0 {
		s.addGap(harnessGap, "both sides use the working tree's "+strings.Join(hidden, ", ")+
			", so the changes there are not measured"+ownBenchmarks)
	}
}

package gate

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// logNoise matches progress, warnings, and the context that C compilers print.
	logNoise = regexp.MustCompile(`^(#|go: (downloading|finding|found|extracting) |hint:|In file included |from \S+:\d+[:,]$|\d* *\|)` +
		`|(?i:(^|: )(warning|note):|: in function |: at top level:)`)
	// logFailure matches the usual ways in which a tool reports an error.
	logFailure = regexp.MustCompile(`(?i)\b(fatal|\w*error|panic):|not found|no such file|permission denied|\.go:\d+:`)
	// linkFailure matches the reason that follows "running gcc failed".
	linkFailure = regexp.MustCompile(`(?i)undefined (reference|symbol)|cannot find|not found|multiple definition|unrecognized|error:`)

	missingPackage = regexp.MustCompile(`no Go files|build constraints exclude all|no required module provides|cannot find module providing` +
		`|is not in (std|GOROOT)|does not contain package`)
	missingCode = regexp.MustCompile(`(?i)undefined|missing method|no matching files|no embeddable files|no such file|does not exist`)
)

// logLines returns the trimmed lines of a log, without noise.
func logLines(log string) (lines []string) {
	for line := range strings.FieldsFuncSeq(log, func(r rune) bool { return r == '\n' || r == '\r' }) {
		if line = strings.TrimSpace(line); line != "" && !logNoise.MatchString(line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// complaint returns the go tool's first error, with the lines that continue it.
func complaint(log string, err error) string {
	lines := logLines(log)
	if len(lines) == 0 {
		return err.Error()
	}
	said, rest := lines[0], lines[1:]
	if i := slices.IndexFunc(rest, linkFailure.MatchString); i >= 0 && strings.Contains(said, "link: running ") {
		return rest[i]
	}
	for _, line := range rest {
		if !strings.HasSuffix(said, ":") && !strings.HasSuffix(said, " requires") && !strings.HasSuffix(said, " imports") && !strings.HasPrefix(line, "imports ") {
			break
		}
		said += " " + line
	}
	return said
}

// failureLine returns the line that best explains why git or a script failed: the first
// that reports an error, or else the last. It returns "" for an empty log.
func failureLine(log string) string {
	// These only say that a child failed, which has given its reason before.
	lines, summary := logLines(log), ""
	if i := slices.IndexFunc(lines, childFailed.MatchString); i > 0 {
		lines, summary = lines[:i], " ("+lines[i]+")"
	}
	if i := slices.IndexFunc(lines, logFailure.MatchString); i >= 0 {
		return lines[i] + summary
	}
	if len(lines) == 0 {
		return ""
	}
	return lines[len(lines)-1] + summary
}

var childFailed = regexp.MustCompile(`^make\S*: \*\*\* \[|exit status \d+$|^error: external filter|^fatal: Could not read from remote|aborted by hook|^husky - `)

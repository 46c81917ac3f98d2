package gotool

import (
	"regexp"
	"slices"
	"strings"
	"syscall"
)

var (
	// logNoise matches progress, warnings, and the context that C compilers print.
	logNoise = regexp.MustCompile(`^(#|go: (downloading|finding|found|extracting) |hint:|In file included |from \S+:\d+[:,]$|\d* *\|)` +
		`|(?i:(^|: )(warning|note):|: in function |: at top level:)`)
	// logFailure matches the usual ways in which a tool reports an error.
	logFailure = regexp.MustCompile(`(?i)\b(fatal|\w*error|panic):|not found|no such file|permission denied|\.go:\d+:`)
	// linkFailure matches the reason that follows "running gcc failed".
	linkFailure = regexp.MustCompile(`(?i)undefined (reference|symbol)|cannot find|not found|multiple definition|unrecognized|error:`)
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

// Complaint returns the go tool's first error, with the lines that continue it.
func Complaint(log string, err error) string {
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

// FailureLine returns the line that best explains why git or a script failed: the first
// that reports an error, or else the last. It returns "" for an empty log.
func FailureLine(log string) string {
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

var (
	// offline matches a download that got no whole answer, or whose server has failed or refused it. "404 Not Found"
	// counts only for a module's sources, since a query for a version that does not exist gets that answer too.
	offline = regexp.MustCompile(`module lookup disabled by GOPROXY=off|GOPROXY list .* contains no entries` +
		`|: (Get|read) "https?://[^"]*": |: reading https?://\S+(: (40[1378]|429|5\d\d)|\.zip: (404|410)) ` +
		`|^fatal: unable to access 'https?://.*(Could not resolve|Failed to connect)` +
		`|^ssh: (Could not resolve|connect to)`)
	// killed matches a compiler or linker that got SIGKILL, which is how Linux enforces a memory limit.
	killed = regexp.MustCompile(`(compile|link|asm|cgo): signal: killed$`)
)

// Refusal returns the line in which the go tool says that the system refuses it room, a file, memory or
// a download, or "": then it is the sources that are wrong. A remedy follows where the line does not imply one.
func Refusal(log string) string {
	for line := range strings.Lines(log) {
		line = strings.TrimSpace(line)
		for _, e := range []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.EACCES} {
			if strings.HasSuffix(line, ": "+e.Error()) {
				return line
			}
		}
		switch {
		case strings.Contains(line, "cannot find module providing package"): // go.mod lacks it, or it is a typo
		case offline.MatchString(line):
			return "a Go module cannot be downloaded (" + line + "); connect to the network, set GOPROXY to a proxy " +
				"that this machine can reach, or fill the module cache with go mod download"
		case killed.MatchString(line):
			return line + "; the machine probably lacks memory: allow more, or set GOFLAGS=-p=1"
		}
	}
	return ""
}

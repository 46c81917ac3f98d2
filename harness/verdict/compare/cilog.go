package compare

import (
	"errors"
	"regexp"
	"slices"
	"strings"
)

const timestamp = `(?:\d{4}[-/]\d\d[-/]\d\d[T ]|[A-Z][a-z]{2} [ \d]\d )?\d\d:\d\d:\d\d(?:[.,]\d+)?(?:Z|[-+]\d\d:?\d\d)?`

var (
	// Jenkins's hidden notes, colours (gh prints ESC as ^[), and strings such as Buildkite's timestamps.
	escapeSequence = regexp.MustCompile(`\x1b\[8mha:[^\x1b]*|(?:\x1b|\^\[)\[[\d;?]*[A-Za-z]|\x1b\(B|\x1b[_\]][^\a\x1b]*(?:\a|\x1b\\)`)
	// The groups are the job of gh run view --log, GitLab's stream, and its continuation mark.
	logPrefix = regexp.MustCompile(`^(?:([^\t]+)\t[^\t]+\t)?\[?` + timestamp + `\]?(?: ([\da-f]{2}[OE])([ +]|$)|[ \t]|$)`)
	// The group is the text before a line that is certainly benchmark data.
	beforeData   = regexp.MustCompile(`^(.*?)(?:goarch: \w+\s*$|Benchmark\S*\s+\d+\s+\d|\{.*"Action":)`)
	hiddenHeader = regexp.MustCompile(`(?:pkg: |\bok +\t)([^\s\\]+)|\p{Ll}: \S+$|\bUnit \S+ \w+=`)
)

func withoutEscapes(text string) string {
	if !strings.ContainsAny(text, "\x1b^") {
		return text
	}
	return escapeSequence.ReplaceAllString(text, "")
}

// logLines splits text into lines and removes what a CI system added to them.
func logLines(text string) []string {
	lines := strings.FieldsFunc(strings.ReplaceAll(text, "\ufeff", ""), isLineEnd)
	stamped := false // timestamps on other lines than data come from a benchmark's own logger
	for i := range lines {
		lines[i] = withoutEscapes(lines[i])
		stamped = stamped || logPrefix.MatchString(lines[i]) && beforeData.MatchString(lines[i])
	}
	if stamped {
		lines = withoutTimestamps(lines)
	}
	if indent := dataPrefix(lines); strings.TrimSpace(indent) == "" {
		for i := range lines {
			lines[i] = strings.TrimPrefix(lines[i], indent)
		}
	}
	return lines
}

// withoutTimestamps also joins continued lines, and turns a job's name into a configuration line.
func withoutTimestamps(stamped []string) (lines []string) {
	var pieces [][]string
	job, lastOfStream := "", map[string]int{}
	for _, line := range stamped {
		if m := logPrefix.FindStringSubmatch(line); m != nil {
			line = line[len(m[0]):]
			if last, ok := lastOfStream[m[2]]; ok && m[3] == "+" {
				pieces[last] = append(pieces[last], line)
				continue
			}
			if m[1] != job {
				job, pieces = m[1], append(pieces, []string{"job: ", m[1]})
			}
			lastOfStream[m[2]] = len(pieces)
		}
		pieces = append(pieces, []string{line})
	}
	for _, line := range pieces {
		lines = append(lines, strings.Join(line, ""))
	}
	return lines
}

// dataPrefix returns the shortest text that precedes benchmark data on a line.
func dataPrefix(lines []string) (prefix string) {
	for _, line := range lines {
		if m := beforeData.FindStringSubmatch(line); m != nil && (prefix == "" || len(m[1]) < len(prefix)) {
			if prefix = m[1]; prefix == "" {
				break
			}
		}
	}
	return prefix
}

// checkPrefix reports an unknown prefix that hides configuration lines. If the prefix hides
// several packages, their results would be pooled, so it is an error.
func (p *outputParser) checkPrefix(lines []string) error {
	prefix := dataPrefix(lines)
	if strings.TrimSpace(prefix) == "" {
		return nil
	}
	err := errors.New("lines start with an unknown prefix: remove it")
	example := lines[slices.IndexFunc(lines, func(line string) bool {
		return strings.HasPrefix(line, prefix) && beforeData.MatchString(line)
	})]
	hidden, packages := false, map[string]bool{}
	for _, line := range lines {
		if m := hiddenHeader.FindStringSubmatch(line); m != nil && !strings.HasPrefix(line, m[0]) {
			hidden, packages[m[1]] = true, true
		}
	}
	if delete(packages, ""); len(packages) > 1 {
		p.quote(example)
		return p.quoting(err, "the file")
	}
	if hidden {
		p.complainOf(example, err.Error())
	}
	return nil
}

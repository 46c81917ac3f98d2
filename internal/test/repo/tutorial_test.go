package repo

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

var fencedBlock = regexp.MustCompile("(?s)```(\\w+)\n(.*?)```")

// TestInstallation follows the tutorial with a git URL instead of a path.
func TestTutorial(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := besideClone(t)
	s.env = append(s.env, "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.test",
		"GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.test")
	s.followTutorial()
}

// followTutorial runs each command of the tutorial, applies each diff, and compares each block of
// the language "output" with what the command before it has printed.
func (s shell) followTutorial() {
	out, compared := "", 0
	for _, block := range fencedBlock.FindAllStringSubmatch(testfile.Read(s.T, "docs/tutorial.md"), -1) {
		switch language, text := block[1], block[2]; language {
		case "sh":
			for line := range strings.Lines(text) {
				out = s.follow(strings.TrimSpace(line))
			}
		case "diff":
			s.patch(filepath.Join(s.dir, "mine", "engine.go"), text)
		case "go":
			if strings.Contains(text, "xidtest") && !strings.Contains(testfile.Read(s.T, "example/starter/xidlab_test.go"), text) {
				s.Errorf("the starter's test lacks\n%s", text)
			}
		case "output":
			if compared++; !strings.Contains(out, text) {
				s.Errorf("the tutorial shows\n%s\nbut the command prints\n%s", text, out)
			}
		}
	}
	if compared == 0 || !strings.Contains(out, "FAIL: against HEAD") {
		s.Errorf("%d outputs were compared, and the last command printed\n%s", compared, out)
	}
}

// follow runs a command whose comment may give its exit code.
func (s shell) follow(line string) string {
	s.Helper()
	command, comment, _ := strings.Cut(line, " # ")
	var verdict []string
	if strings.Contains(command, "xbench check") || strings.Contains(command, "xbench explore") {
		verdict = []string{`\n(PASS|FAIL|NO VERDICT): .*\n$`}
	}
	switch comment {
	case "":
		if !strings.Contains(command, "-replay") {
			command = shortenedForSessions(command)
		}
		return s.expect(command, 0, verdict...)
	case "exits with 1":
		out := s.expect(command, 1, verdict...)
		for failure := range strings.SplitSeq(out, "--- FAIL") {
			if n := strings.Count(failure, "\n"); n > 60 {
				s.Errorf("%s prints %d lines:\n%s", command, n, out)
			}
		}
		if strings.HasPrefix(command, "go test") {
			return strings.ReplaceAll(out, "\n        ", "\n")
		}
		return out
	}
	s.Fatalf("%s: unknown comment", line)
	return ""
}

// shortenedForSessions is like shortened, for a design without plain calls.
func shortenedForSessions(command string) string {
	if strings.Contains(command, "xbench gate ") && !testsize.Long() {
		return command + " -long 0 -disturbed -budget 1h" // load must not use up the budget or the timeout
	}
	return strings.NewReplacer("-program snapshot", "-program only-guard", "txn,retain", "ycsb-a/rows=1000").
		Replace(shortened(command))
}

// patch applies a diff of one hunk, without a header, to a file.
func (s shell) patch(file, diff string) {
	s.Helper()
	var before, after string
	for line := range strings.Lines(diff) {
		if line[0] != '+' {
			before += line[1:]
		}
		if line[0] != '-' {
			after += line[1:]
		}
	}
	source := testfile.Read(s.T, file)
	if strings.Count(source, before) != 1 {
		s.Fatalf("the diff does not apply:\n%s", diff)
	}
	testfile.Write(s.T, file, strings.Replace(source, before, after, 1))
}

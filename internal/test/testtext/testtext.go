// Package testtext checks the text that a test has got.
package testtext

import (
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/foreign"
)

// Contains fails t for each part that text lacks.
func Contains(t testing.TB, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("no %q in:\n%s", part, text)
		}
	}
}

// Matches fails t for each regular expression that matches no part of text.
func Matches(t testing.TB, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("no %s in:\n%s", pattern, text)
		}
	}
}

// Revealed returns another program's text, as a log has it after its heading and its bars.
func Revealed(text foreign.Text) string {
	var log strings.Builder
	foreign.NewLog(&log).Print("", text)
	return strings.TrimSuffix(strings.ReplaceAll(strings.TrimPrefix(log.String(), ":\n| "), "\n| ", "\n"), "\n")
}

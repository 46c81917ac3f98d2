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

// TestManualCommands runs the examples of xbench check.
func TestManualCommands(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	dir := workDir(t)
	for command := range strings.Lines(block(t, testfile.Read(t, "docs/verification.md"), "sh", 0)) {
		if run(t, dir, command) == "" {
			t.Errorf("no output from %s", command)
		}
	}
}

var (
	localLink   = regexp.MustCompile(`\]\(([^():#\s]*)(?:#([^()\s]+))?\)`)
	heading     = regexp.MustCompile(`(?m)^#+ (.*)`)
	punctuation = regexp.MustCompile(`[^\w -]`)
)

// TestLinks checks that the documents link to existing files and headings.
func TestLinks(t *testing.T) {
	atRoot(t)
	for _, pattern := range []string{"README.md", "CONTRIBUTING.md", "CHANGELOG.md", "docs/*.md", "results/listings/*.md", "paper/*.md", "results/README.md"} {
		pages, err := filepath.Glob(pattern)
		if err != nil || len(pages) == 0 {
			t.Fatalf("no pages match %s (%v)", pattern, err)
		}
		for _, page := range pages {
			for _, link := range localLink.FindAllStringSubmatch(testfile.Read(t, page), -1) {
				target, anchor := page, link[2]
				if link[1] != "" {
					target = filepath.Join(filepath.Dir(page), link[1])
				}
				if _, err := os.Stat(target); err != nil {
					t.Errorf("%s: %v", page, err)
				} else if anchor != "" && !hasAnchor(testfile.Read(t, target), anchor) {
					t.Errorf("%s: %s has no heading #%s", page, target, anchor)
				}
			}
		}
	}
}

// hasAnchor derives anchors from headings as GitHub does.
func hasAnchor(page, anchor string) bool {
	for _, h := range heading.FindAllStringSubmatch(strings.ToLower(page), -1) {
		if strings.ReplaceAll(punctuation.ReplaceAllString(h[1], ""), " ", "-") == anchor {
			return true
		}
	}
	return false
}

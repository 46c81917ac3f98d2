package main

//ci:skip-package race

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

// TestCurrent: what is in docs is what the command draws, is XML, and is shown.
func TestCurrent(t *testing.T) {
	for name, want := range draw() {
		got, err := os.ReadFile(filepath.Join("..", name))
		if err != nil || string(got) != want {
			t.Errorf("docs/%s is not what go run ./docs/figures draws (%v)", name, err)
		}
		if err := xml.Unmarshal([]byte(want), new(struct{})); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		page, link := "docs/epoch.md", name
		if name == "packages.svg" {
			page, link = "CONTRIBUTING.md", "docs/"+name
		}
		if !strings.Contains(testfile.Read(t, "../../"+page), "]("+link+")") {
			t.Errorf("%s does not show %s", page, name)
		}
	}
}

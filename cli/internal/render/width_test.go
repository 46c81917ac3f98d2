package render

import (
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestWidth(t *testing.T) {
	f, err := os.Create(filepath.Join(t.TempDir(), "out"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	for value, want := range map[string]int{"60": 60, "": 100, "wide": 100, "-3": 100} {
		if t.Setenv("COLUMNS", value); Width(f, 100) != want || Width(io.Discard, 7) != 7 {
			t.Errorf("COLUMNS=%s gives %d columns, want %d", value, Width(f, 100), want)
		}
	}
}

package atomicfile

import (
	"errors"
	"os"
	"testing"
	"time"
)

func TestRenameWaitsForAReader(t *testing.T) {
	for _, c := range []struct {
		name, held       string
		closesAt, waited time.Duration
		content          string
	}{
		{"of the target", "to", 3 * pause, 3 * pause, "new"},
		{"that stays", "to", 2 * patience, patience, "old"},
		{"of the temporary file", "from", pause, pause, "new"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			if err := errors.Join(Write("from", []byte("new")), Write("to", []byte("old"))); err != nil {
				t.Fatal(err)
			}
			reader, err := os.Open(c.held)
			if err != nil {
				t.Fatal(err)
			}
			defer reader.Close()
			var waited time.Duration
			err = rename("from", "to", func(d time.Duration) {
				if waited += d; waited == c.closesAt {
					reader.Close()
				}
			})
			if waited != c.waited || (err == nil) != (c.content == "new") {
				t.Errorf("waited %v, want %v; error: %v", waited, c.waited, err)
			}
			if got, err := os.ReadFile("to"); string(got) != c.content {
				t.Errorf("the file holds %q, want %q; error: %v", got, c.content, err)
			}
		})
	}
}

func TestRenameOfAMissingFileFailsAtOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := rename("from", "to", func(time.Duration) { t.Fatal("waited") }); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("got %v", err)
	}
}

package profile

//ci:skip-package race

import (
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/limit"
	"xidlab/internal/test/testfile"
)

func TestProfiles(t *testing.T) {
	for _, name := range Names() {
		if p, err := Load(name); err != nil || p.Name != name || p.Basis == "" {
			t.Errorf("%s has the name %q and the basis %q: %v", name, p.Name, p.Basis, err)
		}
	}
	good := testfile.Read(t, "xeon.json")
	for want, text := range map[string]string{
		"it is empty":        "",
		"text follows":       good + good,
		`"holds"`:            strings.Replace(good, `"hold"`, `"holds"`, 1),
		"control characters": strings.Replace(good, `"xeon"`, `"\u001b[2J"`, 1),
		"exceeds the limit":  strings.Repeat(" ", int(limit.SmallBytes.Most)) + good,
		`no "name"`:          "{}",
	} {
		file := filepath.Join(t.TempDir(), "p.json")
		testfile.Write(t, file, text)
		if _, err := Load(file); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

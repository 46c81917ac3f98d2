package command

import (
	"strings"
	"testing"

	"xidlab/core"
	"xidlab/variants/epoch"
	"xidlab/variants/rwmutex"
)

func TestVerdictNamesBypassedSessions(t *testing.T) {
	type embedder struct{ *epoch.Manager }
	for m, want := range map[core.Manager]bool{embedder{epoch.New()}: true, epoch.New(): false, rwmutex.New(): false} {
		if gaps := strings.Join(unchecked(m), ", "); strings.Contains(gaps, "sessions") != want {
			t.Errorf("%T: not checked: %q", m, gaps)
		}
	}
}

package command

import (
	"testing"

	"xidlab/internal/exit"
)

func TestBadSteadyStateFlags(t *testing.T) {
	for flag, want := range map[string]string{
		"-better=q": "want UNIT=lower", "-test-flags=-count=2": "the gate controls -count", "-test-flags=short": "start with a dash", "-long=-1s": "want a duration",
	} {
		refuses(t, exit.Usage, want, "gate", "-base", "HEAD", "-summary=", flag)
	}
}

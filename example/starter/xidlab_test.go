package starter

import (
	"testing"

	"xidlab/cli/xidtest"
)

func TestEngine(t *testing.T)    { xidtest.Check(t, New) }
func TestSchedules(t *testing.T) { xidtest.Explore(t, New) }

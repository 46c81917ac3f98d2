package spec

import (
	"testing"

	"xidlab/internal/testsize"
)

func TestMain(m *testing.M) { testsize.Main(m) }

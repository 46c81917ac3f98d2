package experiment

//ci:skip-package race

import (
	"testing"

	"xidlab/internal/test/testsize"
)

func TestMain(m *testing.M) { testsize.Main(m) }

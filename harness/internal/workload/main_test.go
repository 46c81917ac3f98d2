package workload

import (
	"testing"

	"xidlab/internal/test/testsize"
)

func TestMain(m *testing.M) { testsize.Main(m) }

package compare

import (
	"errors"
	"testing"

	"xidlab/internal/limit"
)

func TestLinesInsideEventsCount(t *testing.T) {
	defer func(old limit.Limit) { limit.Lines = old }(limit.Lines)
	limit.Lines = limit.Limit{Most: 1}
	if _, err := parseOutput(`{"Action":"output","Output":"a\nb\n"}`); !errors.Is(err, limit.ErrExceeded) {
		t.Error(err)
	}
}

//go:build go1.28

package sync_test

import (
	"fmt"
	realsync "sync"
	"testing"

	"xidlab/sim/sync"
)

func TestCounter(t *testing.T) {
	var c *sync.Counter[int64]
	steps["counter"] = func(*state) { c = new(sync.Counter[int64]) }
	steps["plus1"] = func(*state) { c.Add(1) }
	steps["plus2"] = func(*state) { c.Add(2) }
	steps["sum"] = func(s *state) { s.out += fmt.Sprint(c.Value()) }
	steps["sum?"] = func(s *state) { s.readIf(c.Value() == 1) }
	for text, want := range map[string]string{
		"counter plus1; plus2 sum":                 "3",
		"counter; plus1 plus2 | sum":               "0,1,2,3",
		"counter; write plus1 | sum?":              ",data race",
		"counter add; plus1 done | plus2 join sum": "3",
	} {
		hasOutcomes(t, text, want)
	}
	sameResults[realsync.Counter[int64], sync.Counter[int64]](t)
	sameResults[realsync.Counter[float64], sync.Counter[float64]](t)
}

package experiment

import (
	"io"
	"strings"
	"testing"
)

func TestDependenceNeedsOneUnit(t *testing.T) {
	sample := func(ns, bytes float64, metrics string) Slice {
		return Slice{Nanoseconds: ns, Bytes: bytes, Metrics: metrics}
	}
	bytes := func(n float64) Slice { return sample(100, n, "1 q") }
	always := func(s Slice) []Slice { return []Slice{s, s, s} }
	same, slow, large := bytes(300), sample(160, 300, "1 q"), bytes(310)
	usual := always(same)
	for name, c := range map[string]struct {
		base, work, alone []Slice
		want              string
	}{
		"slower":                  {usual, always(slow), usual, "(time +60.0 %)"},
		"a little slower":         {always(sample(140, 300, "1 q")), always(slow), usual, "(time +14.3 %)"},
		"more bytes":              {usual, always(large), usual, "(in B/op)"},
		"a worse metric":          {usual, always(sample(100, 300, "2 q")), usual, "(in q)"},
		"slower also alone":       {usual, always(sample(160, 310, "1 q")), always(slow), "(in B/op)"},
		"as slow as the base":     {always(slow), always(slow), usual, ""},
		"within the noise":        {usual, always(sample(140, 300, "1.4 q")), usual, ""},
		"tolerated bytes":         {usual, always(bytes(302)), usual, ""},
		"two pairs":               {usual, []Slice{slow, slow}, usual, ""},
		"once as slow alone":      {usual, always(slow), []Slice{same, same, slow}, ""},
		"it fails alone":          {usual, always(slow), usual[:2], ""},
		"a unit for each pair":    {usual, []Slice{slow, large, sample(100, 300, "2 q")}, usual, ""},
		"another unit than alone": {usual, always(slow), always(sample(160, 200, "1 q")), ""},
		"bytes that vary":         {[]Slice{same, bytes(350), same}, []Slice{large, bytes(360), large}, usual, ""},
	} {
		e, b := withLook(same, c.work...)
		for i := range b.look.pairs {
			b.look.pairs[i][A] = c.base[i]
		}
		b.look.dependentIn = e.dependentUnits(b, func() (next Slice, err error) {
			if len(c.alone) == 0 {
				return same, io.EOF
			}
			next, c.alone = c.alone[0], c.alone[1:]
			return next, nil
		})
		got := e.withDependence(Report{Benchmark: b.Benchmark, Verdict: Pass})
		if !strings.Contains(got.Reason, c.want) || (got.Verdict == Pass) != (c.want == "") {
			t.Errorf("%s: got %s %q, want %q", name, got.Verdict, got.Reason, c.want)
		}
		if got := e.withDependence(Report{Benchmark: b.Benchmark, Verdict: Fail}); got.Verdict != Fail {
			t.Errorf("%s: a FAIL becomes %s", name, got.Verdict)
		}
	}
}

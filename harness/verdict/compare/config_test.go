package compare

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/limit"
)

func mustParse(t testing.TB, text string) *testOutput {
	t.Helper()
	out, err := parseOutput(text)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

// The reference looks at every key in every sample.
func TestKeysAgreeWithEverySample(t *testing.T) {
	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		text := "BenchmarkB0 1 1 ns/op\n"
		for range 30 {
			key := fmt.Sprintf("k%d: %s\n", random.IntN(6), []string{"", "a", "b"}[random.IntN(3)])
			name := fmt.Sprint("BenchmarkB", random.IntN(3))
			lines := []string{key, name + " 1 1 ns/op\n", name + "  \t" + key + "1\t1 ns/op\n", "goos: linux\n", "PASS\nok p 1s\n"}
			text += lines[random.IntN(len(lines))]
		}
		out := mustParse(t, text)
		_, rows := out.rows(false, nil, Options{})
		for _, samples := range rows {
			for key, h := range out.config {
				want, wantWithin := map[string]int{}, false
				for i, s := range samples {
					want[h.valueAt(s.index)]++
					wantWithin = wantWithin || i > 0 && s.run == samples[i-1].run && h.valueAt(s.index) != h.valueAt(samples[i-1].index)
				}
				got, within := h.values(samples)
				if !maps.Equal(got, want) || within != wantWithin || len(want) > 1 && !slices.Contains(out.changedKeys(samples), key) {
					t.Fatalf("seed %d, key %s: %v, %v; want %v, %v", seed, key, got, within, want, wantWithin)
				}
			}
		}
	}
}

// keyedRuns has two runs of n benchmarks, each of which sets a key of its own.
func keyedRuns(n int) string {
	var run strings.Builder
	for i := range n {
		fmt.Fprintf(&run, "key%d: set\nBenchmarkB%[1]d 1 1 ns/op\n", i)
	}
	return strings.Repeat("goos: linux\npkg: p\n"+run.String()+"PASS\nok p 1s\n", 2)
}

func TestWorkOnKeysIsBounded(t *testing.T) {
	defer func(old limit.Limit) { limit.Settings = old }(limit.Settings)
	limit.Settings = limit.Limit{Most: 100}
	out := mustParse(t, keyedRuns(200))
	if _, err := twoOutputs(out, out, DefaultOptions()); err != nil {
		t.Errorf("keys that are equal in all samples of a benchmark: %v", err)
	}
	var text strings.Builder
	for i := range 10 {
		fmt.Fprintf(&text, "key%d: set\nBenchmarkX 1 1 ns/op\n", i)
	}
	out = mustParse(t, text.String())
	if _, err := twoOutputs(out, out, DefaultOptions()); !errors.Is(err, limit.ErrExceeded) {
		t.Errorf("nine keys in the names of twenty samples: %v", err)
	}
}

func BenchmarkKeys(b *testing.B) {
	for _, n := range []int{1000, 10_000} {
		out := mustParse(b, keyedRuns(n))
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				if _, err := twoOutputs(out, out, DefaultOptions()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

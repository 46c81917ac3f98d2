package experiment

import (
	"fmt"
	"math"
	"reflect"
	"testing"
	"time"
)

// blockOf is a block of the times, ABBA or BAAB.
func blockOf(swapped bool, times ...float64) Block {
	b := Block{Swapped: swapped}
	for _, ns := range times {
		b.Slices = append(b.Slices, Slice{Nanoseconds: ns, Allocs: Unknown, Bytes: Unknown})
	}
	return b
}

func TestBlock(t *testing.T) {
	for _, c := range []struct {
		block Block
		sides string
		x     float64
	}{
		{blockOf(false, 1, 2, 2, 1), "ABBA", math.Log(2)},
		{blockOf(true, 1, 2, 2, 1), "BAAB", -math.Log(2)},
		{blockOf(false, 1, 1, 1, 1), "ABBA", 0},
		// A drift that is linear in the logarithm cancels.
		{blockOf(false, 1, 1.1, 1.21, 1.331), "ABBA", 0},
		{blockOf(true, 3, 1, 1, 1), "BAAB", math.Log(3) / 2},
	} {
		sides := ""
		for i := range c.block.Slices {
			sides += string("AB"[c.block.Side(i)])
		}
		if sides != c.sides || math.Abs(c.block.X()-c.x) > 1e-12 {
			t.Errorf("%+v: order %s, x %v; want %s, %v", c.block, sides, c.block.X(), c.sides, c.x)
		}
	}
	b := blockOf(false, 1, 2, 2, 1)
	b.Slices[2].Disturbed = "noise"
	var r Report
	if xs := r.clean([]Block{b, blockOf(false, 1, 2, 2, 1)}); len(xs) != 1 || r.Dropped != 1 || r.Why != "noise" {
		t.Errorf("a block with a disturbed slice: %v, %+v; want it dropped", xs, r)
	}
}

// TestCoin: it is fair, in all of its arguments, and falls the same way again.
func TestCoin(t *testing.T) {
	const n = 4000
	for name, flip := range map[string]func(i int) bool{
		"blocks":     func(i int) bool { return coin(1, "B", first, i) },
		"benchmarks": func(i int) bool { return coin(1, fmt.Sprint("B", i), first, 0) },
		"seeds":      func(i int) bool { return coin(uint64(i), "B", first, 0) },
		"successive": func(i int) bool { return coin(1, "B", first, i) == coin(1, "B", first, i+1) },
		"phases":     func(i int) bool { return coin(1, "B", first, i) == coin(1, "B", confirmation, i) },
		"other seed": func(i int) bool { return coin(1, "B", first, i) == coin(2, "B", first, i) },
		"other name": func(i int) bool { return coin(1, "B", first, i) == coin(1, "C", first, i) },
	} {
		heads := 0
		for i := range n {
			before := heads
			if flip(i) {
				heads++
			}
			if again := flip(i); again != (heads > before) {
				t.Fatalf("%s: coin %d falls either way", name, i)
			}
		}
		if z := (float64(heads) - n/2) / math.Sqrt(n/4); math.Abs(z) > 4 {
			t.Errorf("%s: %d of %d heads", name, heads, n)
		}
	}
}

func TestExacts(t *testing.T) {
	blocks := func(n int, a, b func(i int) float64) (blocks []Block) {
		i := 0
		for k := range n {
			block := blockOf(k%2 == 0, 1, 1, 1, 1)
			for s := range block.Slices {
				i++
				of := a
				if block.Side(s) == B {
					of = b
				}
				block.Slices[s].Allocs, block.Slices[s].Bytes = of(i), 0
			}
			blocks = append(blocks, block)
		}
		return blocks
	}
	cut := blocks(constantBlocks, func(int) float64 { return 2 }, func(int) float64 { return 3 })
	cut[1].Slices = cut[1].Slices[:2]
	is := func(v float64) func(int) float64 { return func(int) float64 { return v } }
	for _, c := range []struct {
		name   string
		blocks []Block
		want   []Exact
	}{
		{"the same", blocks(7, is(2), is(2)), []Exact{{Unit: "allocs/op", A: 2, B: 2, Exact: true}}},
		{"one more", blocks(7, is(2), is(3)), []Exact{{Unit: "allocs/op", A: 2, B: 3, Exact: true, Grew: true}}},
		{"one less", blocks(7, is(2), is(1)), []Exact{{Unit: "allocs/op", A: 2, B: 1, Exact: true, Shrank: true}}},
		{"too few to tell", blocks(6, is(2), func(i int) float64 { return float64(3 + i%2) }), nil},
		{"too few whole blocks, even for constant counts", cut, nil},
		{"not counted", blocks(7, is(2), is(Unknown)), nil},
		{"overlapping", blocks(7, func(i int) float64 { return float64(i % 5) }, func(i int) float64 { return float64(2 + i%5) }), []Exact{{Unit: "allocs/op", A: 2, B: 4}}},
		{"apart, and not constant", blocks(7, func(i int) float64 { return float64(10 + i%2) }, func(i int) float64 { return float64(12 + i%2) }), []Exact{{Unit: "allocs/op", A: 10.5, B: 12.5, Grew: true}}},
	} {
		r, grew := defaultRule(1).final(&Subject{First: c.blocks}, 0), c.want != nil && c.want[0].Grew
		if !reflect.DeepEqual(r.Exact, c.want) || (r.Verdict == Fail) != grew || c.want != nil && !grew && r.Verdict != Pass ||
			grew && r.Reason != c.want[0].String() {
			t.Errorf("%s: %s (%s) with %+v, want %+v", c.name, r.Verdict, r.Reason, r.Exact, c.want)
		}
	}
}

// TestUsual: what is usual is what a process loses when nobody else is there, so the
// run that lost least says it.
func TestUsual(t *testing.T) {
	u := Usual{RunDelay: Unknown, CoRun: Unknown}
	for _, use := range []Usage{{RunDelay: 5, CoRun: 0.7}, {RunDelay: 3, CoRun: 0.9}, {RunDelay: Unknown, CoRun: Unknown}, {RunDelay: 4, CoRun: 0.8}} {
		u.learn(use)
	}
	if want := (Usual{RunDelay: 3, CoRun: 0.9}); u != want {
		t.Errorf("%+v, want %+v", u, want)
	}
}

func TestDisturbance(t *testing.T) {
	const ms = time.Millisecond
	usual := Usual{RunDelay: ms, CoRun: Unknown}
	for _, c := range []struct {
		name  string
		use   Usage
		usual Usual
		want  string
	}{
		{"nothing", Usage{RunDelay: ms, Steal: 0, CoRun: Unknown}, usual, ""},
		{"as usual", Usage{RunDelay: 3 * ms, Steal: 0, CoRun: Unknown}, usual, ""},
		{"waited", Usage{RunDelay: 4 * ms, Steal: 0, CoRun: Unknown}, usual, "it waited 4ms for a CPU"},
		{"stolen from", Usage{RunDelay: ms, Steal: 10 * ms, CoRun: Unknown}, usual, "the hypervisor took 10ms"},
		{"nothing is known", Usage{RunDelay: Unknown, Steal: Unknown, CoRun: Unknown}, usual, ""},
		{"nothing was known", Usage{RunDelay: 99 * ms, Steal: 0, CoRun: Unknown}, Usual{RunDelay: Unknown, CoRun: Unknown}, ""},
		{"together, as usual", Usage{RunDelay: 99 * ms, CoRun: 0.86}, Usual{RunDelay: ms, CoRun: 0.9}, ""},
		{"not together", Usage{RunDelay: ms, CoRun: 0.5}, Usual{RunDelay: ms, CoRun: 0.9}, "a worker waited 50 % of its time for a CPU"},
	} {
		if got := Disturbance(c.use, c.usual, 30*ms); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

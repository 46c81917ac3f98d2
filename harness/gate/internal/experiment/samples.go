package experiment

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// WriteSamples writes the samples of one side in the Go benchmark data format, without the dropped
// blocks. The configuration key "samples" separates the short ones from the long ones.
func (s *State) WriteSamples(w io.Writer, side Side) error {
	out := bufio.NewWriter(w)
	declared, config := map[string]bool{}, ""
	write := func(b *Subject, length string, iterations int, blocks []Block) {
		for _, sample := range bySide(valid(blocks))[side] {
			if next := fmt.Sprintf("pkg: %s\nsamples: %s\n", b.Package, length); next != config {
				config = next
				fmt.Fprint(out, config)
			}
			fmt.Fprintf(out, "%s\t%d\t%s\n", outcome{Report: Report{Benchmark: b.Benchmark}}.junitName(), iterations, sample.values())
		}
	}
	for _, b := range s.Subjects {
		for _, name := range slices.Sorted(maps.Keys(b.Units)) {
			if unit := b.Units[name]; !declared[name] {
				declared[name] = true
				fmt.Fprintf(out, "Unit %s better=%s%s\n", name, unit.Better, map[bool]string{true: " assume=exact"}[unit.Exact])
			}
		}
		write(b, "short", b.Iterations, slices.Concat(b.First, b.Confirming))
	}
	for _, b := range s.Subjects {
		write(b, "long", b.Long.Iterations, b.Long.Blocks)
	}
	return out.Flush()
}

// values returns the metrics of a result line.
func (s Slice) values() string {
	text := strings.TrimSpace(plain(s.Nanoseconds) + " ns/op\t" + s.Metrics)
	if s.Bytes != Unknown {
		text += "\t" + plain(s.Bytes) + " B/op\t" + plain(s.Allocs) + " allocs/op"
	}
	return text
}

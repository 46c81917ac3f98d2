package isolation

import (
	"bytes"
	"io"
	"runtime"
	"strings"
	"testing"

	"xidlab/internal/limit"
)

// An endless reader repeats a text, and counts the bytes that it has returned.
type endless struct {
	block []byte
	n     int
}

func (e *endless) Read(p []byte) (int, error) {
	n := copy(p, e.block[e.n%len(e.block):])
	e.n += n
	return n, nil
}

// TestLimits: endless input is refused after little more than the limit.
func TestLimits(t *testing.T) {
	const slack = 1 << 17
	defer func(old limit.Limit) { limit.Bytes = old }(limit.Bytes)
	const most = 1 << 20
	limit.Bytes = limit.Limit{Most: most}
	for _, c := range []struct {
		start, repeated, want string
		most                  int
	}{
		{"", "\x00", "or a Jepsen history", 0},
		{"{:error ", "[", "nested deeper than the limit of 1000", 0},
		{`{"error":`, `{"a":`, "nested deeper than the limit of 1000", 0},
		{"", "#_", "nested deeper than the limit of 1000", 0},
		{"[{:type :ok}\n{:error", " ", "exceeds the limit of 1048576", most},
		{textMagic + "\nT1:", " ", "exceeds the limit of 1048576", most},
	} {
		rest := &endless{block: bytes.Repeat([]byte(c.repeated), 1<<14)}
		_, err := Read("f", io.MultiReader(strings.NewReader(c.start), rest))
		if err == nil || !strings.Contains(err.Error(), c.want) || rest.n > c.most+slack || rest.n < c.most-slack {
			t.Errorf("%q and %q: %v after %d bytes; want %q after %d", c.start, c.repeated, err, rest.n, c.want, c.most)
		}
	}
}

// TestReadMemory: reading allocates a small multiple of the history that it returns, and nothing
// for what it skips.
func TestReadMemory(t *testing.T) {
	const n = 200_000
	for _, c := range []struct {
		name, input string
		most        uint64 // bytes
	}{
		{"an ignored vector", "{:type :ok, :error [" + strings.Repeat("1 ", n) + "]}", n},
		{"the nemesis's value", `[{"value": [` + strings.Repeat("[1],", n) + `[]], "type": "info", "process": "nemesis"}]`, n},
		{"a list in EDN", "{:type :ok, :value [[:r 1 [" + strings.Repeat("1 ", n) + "]]]}", 6 * 8 * n},
		{"a list in text", textMagic + "\nT1: list l [" + strings.Repeat("1 ", n) + "]", 6 * 8 * n},
		{"a long path", textMagic + "\nT1: read " + strings.Repeat("a/", n) + "a 1", 12 * 2 * n},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		_, err := Read("f", strings.NewReader(c.input))
		runtime.ReadMemStats(&after)
		if got := after.TotalAlloc - before.TotalAlloc; err != nil || got > c.most {
			t.Errorf("%s: %v, %d bytes; want at most %d", c.name, err, got, c.most)
		}
	}
}

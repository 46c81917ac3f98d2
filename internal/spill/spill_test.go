package spill

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

type value struct {
	key  int64
	text string
	a, b bool
}

func valueFields(c *Coder, v *value) {
	Number(c, &v.key)
	c.Text(&v.text)
	c.Flags(&v.a, &v.b)
}

// values have few keys, and some are longer than a block.
func values(n int) (all []value) {
	random := rand.New(rand.NewPCG(1, 2))
	for i := range n {
		all = append(all, value{random.Int64N(20) - 10, strings.Repeat("x", i%150), i%2 == 0, i%3 == 0})
	}
	return all
}

func useTemp(t *testing.T, dir string) {
	t.Setenv("TMPDIR", dir)
	t.Setenv("TMP", dir)
}

func TestSorterIsStable(t *testing.T) {
	for _, c := range []struct{ memory, n, runs int }{{1 << 20, 0, 0}, {1 << 20, 300, 0}, {1 << 11, 2500, fanIn - 1}} {
		store := NewStore(c.memory)
		defer store.Close()
		s, want := NewSorter(store, valueFields), values(c.n)
		for _, v := range want {
			s.Add(Key{7, 7, 7, v.key}, v)
		}
		if len(s.runs) > c.runs || c.runs > 0 && s.runs[0].level == 0 {
			t.Errorf("%+v: %d runs were not merged", c, len(s.runs))
		}
		slices.SortStableFunc(want, func(a, b value) int { return int(a.key - b.key) })
		if got := slices.Collect(s.Drain()); store.Err() != nil || !slices.Equal(got, want) {
			t.Errorf("%+v: %d values in another order, %v", c, len(got), store.Err())
		}
	}
}

func TestQueuesReuseBlocksAndLeaveNoFile(t *testing.T) {
	dir := t.TempDir()
	useTemp(t, dir)
	store := NewStore(1 << 14)
	first, second, want := NewQueue(store, valueFields), NewQueue(store, valueFields), values(500)
	for _, v := range want {
		first.Add(v)
	}
	used := store.blocks
	for v := range first.Drain() {
		second.Add(v)
	}
	if got := slices.Collect(second.Drain()); !slices.Equal(got, want) || store.blocks > used || store.file == nil {
		t.Errorf("%d values, %d blocks after %d, file %v", len(got), store.blocks, used, store.file)
	}
	store.Close()
	if left, err := os.ReadDir(dir); len(left) > 0 || err != nil {
		t.Error(left, err)
	}
}

func TestCopyAt(t *testing.T) {
	store := NewStore(3 * residentBlocks)
	defer store.Close()
	tape, all := NewTape(store), bytes.Repeat([]byte("0123456789"), 80)
	tape.Append(all)
	for _, from := range []int{0, 1, 3*residentBlocks + 1, len(all) - 1} {
		got := make([]byte, len(all)-from)
		if tape.CopyAt(got, int64(from)); !bytes.Equal(got, all[from:]) {
			t.Errorf("from %d: %s", from, got)
		}
	}
}

func TestFailedStoreReturnsNothing(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	useTemp(t, missing)
	store := NewStore(1 << 10)
	defer store.Close()
	q := NewQueue(store, valueFields)
	for _, v := range values(100) {
		q.Add(v)
	}
	if _, ok := q.Next(); ok || !errors.Is(store.Err(), ErrFile) || !strings.Contains(store.Err().Error(), missing) {
		t.Error(ok, store.Err())
	}
}

// A file that refuses writes stands for a disk that fills up.
func TestFullDiskLosesNothing(t *testing.T) {
	name := filepath.Join(t.TempDir(), "blocks")
	store := NewStore(1 << 10)
	store.Fits = func(int64) bool { return true }
	q, want := NewQueue(store, valueFields), values(200)
	for half, mode := range []int{os.O_RDWR | os.O_CREATE, os.O_RDONLY} {
		file, err := os.OpenFile(name, mode, 0o666)
		if err != nil {
			t.Fatal(err)
		}
		defer file.Close()
		store.file = file
		for _, v := range want[100*half:][:100] {
			q.Add(v)
		}
	}
	if got := slices.Collect(q.Drain()); !slices.Equal(got, want) || store.Err() != nil || store.writeErr == nil {
		t.Errorf("%d values, %v, after %v", len(got), store.Err(), store.writeErr)
	}
}

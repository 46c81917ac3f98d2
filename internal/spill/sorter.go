package spill

import (
	"cmp"
	"encoding/binary"
	"iter"
	"slices"
)

// A Key orders values by its first number, then by the second, and so on.
type Key [4]int64

func (a *Key) compare(b *Key) int {
	for i := range a {
		if a[i] != b[i] {
			return cmp.Compare(a[i], b[i])
		}
	}
	return 0
}

// A Sorter returns values in the order of their keys. Values with equal keys keep their order. All
// of them must be added before the first is taken.
//
// It sorts a batch in memory, and writes it to the store as a run. Whenever fanIn runs have the same
// level, it merges them into one run of the next level. The last merge happens as values are taken.
type Sorter[T any] struct {
	store *Store
	codec codec[T]

	batch  []batched
	items  []byte // of the batch: each is a key, then a value
	runs   []*run // oldest first
	sorted *merger
}

const fanIn = 128

type batched struct {
	key        Key
	start, end int // in items
}

const batchedSize = 48

// A run is a sorted sequence of items.
type run struct {
	Tape
	level int

	// These are set during a merge.
	age   int
	key   Key
	item  []byte
	value []byte // the end of item
}

// NewSorter returns an empty sorter for values with the given fields; see [Coder].
func NewSorter[T any](s *Store, fields func(*Coder, *T)) *Sorter[T] {
	return &Sorter[T]{store: s, codec: codec[T]{fields: fields}}
}

// Add adds v.
func (s *Sorter[T]) Add(key Key, v T) {
	start := len(s.items)
	for _, n := range key {
		s.items = binary.AppendVarint(s.items, n)
	}
	s.items = s.codec.encode(s.items, v)
	if s.batch = append(s.batch, batched{key, start, len(s.items)}); len(s.items)+batchedSize*len(s.batch) >= s.store.memory {
		s.flush()
	}
}

func (s *Sorter[T]) flush() {
	slices.SortFunc(s.batch, func(a, b batched) int { return cmp.Or(a.key.compare(&b.key), a.start-b.start) })
	r := &run{Tape: Tape{store: s.store}}
	for _, b := range s.batch {
		r.AppendItem(s.items[b.start:b.end])
	}
	s.batch, s.items, s.runs = s.batch[:0], s.items[:0], append(s.runs, r)
	for from := len(s.runs) - fanIn; from >= 0 && s.runs[from].level == r.level; from = len(s.runs) - fanIn {
		r = &run{Tape: Tape{store: s.store}, level: r.level + 1}
		m := newMerger(s.runs[from:])
		for first := m.next(); first != nil; first = m.next() {
			r.AppendItem(first.item)
		}
		s.runs = slices.Replace(s.runs, from, len(s.runs), r)
	}
}

// Next takes the value with the lowest key, if there is one.
func (s *Sorter[T]) Next() (T, bool) {
	if s.sorted == nil {
		s.flush()
		s.sorted, s.batch, s.items, s.runs = newMerger(s.runs), nil, nil, nil
	}
	if first := s.sorted.next(); first != nil {
		return s.codec.decode(first.value, true)
	}
	return s.codec.decode(nil, false)
}

// Drain takes all values.
func (s *Sorter[T]) Drain() iter.Seq[T] { return drain(s.Next) }

// A merger keeps runs sorted by their current items.
type merger struct {
	runs    []*run
	started bool // the item of the first run has been returned
}

func newMerger(runs []*run) *merger {
	m := &merger{}
	for age, r := range runs {
		if r.age = age; r.advance() {
			m.runs = append(m.runs, r)
		}
	}
	slices.SortFunc(m.runs, (*run).compare)
	return m
}

// next returns the run with the next item, or nil.
func (m *merger) next() *run {
	if m.started && len(m.runs) > 0 {
		if first, rest := m.runs[0], m.runs[1:]; first.advance() {
			i, _ := slices.BinarySearchFunc(rest, first, (*run).compare)
			copy(m.runs, rest[:i])
			m.runs[i] = first
		} else {
			m.runs = slices.Delete(m.runs, 0, 1)
		}
	}
	if m.started = true; len(m.runs) == 0 {
		return nil
	}
	return m.runs[0]
}

func (r *run) compare(other *run) int { return cmp.Or(r.key.compare(&other.key), r.age-other.age) }

// advance makes the next item the current one, and reports whether there is one.
func (r *run) advance() (ok bool) {
	if r.item, ok = r.TakeItem(); !ok {
		return false
	}
	r.value = r.item
	for i := range r.key {
		n, size := binary.Varint(r.value)
		r.key[i], r.value = n, r.value[size:]
	}
	return true
}

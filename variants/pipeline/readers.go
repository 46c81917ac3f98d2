package pipeline

import (
	"slices"

	"xidlab/internal/sync/atomic"
)

// A word has the lowest 48 bits of a timestamp, and below them its number of readers.
const (
	countBits = 16
	countMask = 1<<countBits - 1

	claimed = countMask // as the count: its first reader is checking the floor, and nobody else may change the word

	// These two words have no readers.
	free   = 0
	sealed = 1 << countBits
)

func key(ts uint64) uint64 { return ts << countBits }

// readersOf returns how many readers of ts the word has.
func readersOf(word, ts uint64) int {
	if n := word - key(ts); n < claimed {
		return int(n)
	}
	return 0
}

// A shard has the readers that started on one processor, in a list of hash tables. New readers use the first table.
// If their bucket is full, they put a larger table in front. No word ever moves, so the other tables slowly drain.
type shard struct {
	tables atomic.Pointer[[]table] // never empty; a new slice replaces it
}

// A table has a power of two of buckets.
type table struct {
	words []atomic.Uint64
	bits  int // of a bucket's number
}

const (
	growth     = 2   // bits that a new table adds
	mostBits   = 16  // limits the memory that very many readers of one timestamp take
	leastWords = 16  // the allocator then gives a table its own pair of cache lines
	sparse     = 256 // a table with so many words for each one in use is too large
)

func newTable(bits, bucket int) table {
	return table{make([]atomic.Uint64, bucket<<bits, max(bucket<<bits, leastWords)), bits}
}

// bucket uses Fibonacci hashing, which also spreads timestamps that have equal distances.
func (t table) bucket(ts uint64, size int) []atomic.Uint64 {
	first := int(ts*0x9e3779b97f4a7c15>>(64-t.bits)) * size
	return t.words[first : first+size]
}

// enter adds a reader to a word of ts, or else claims a free word for it.
func (s *shard) enter(ts uint64, o *Options) (w *atomic.Uint64, joined bool) {
	for {
		tables := s.tables.Load()
		first := (*tables)[0]
		bucket := first.bucket(ts, o.Bucket)
		for i := 0; i < len(bucket); {
			word := bucket[i].Load()
			if word == free {
				if bucket[i].CompareAndSwap(free, key(ts)+claimed) {
					return &bucket[i], false
				}
			} else if n := readersOf(word, ts); n == 0 || n == o.Share {
				i++
			} else if bucket[i].CompareAndSwap(word, word+1) {
				return &bucket[i], true
			}
		}
		most := min(growth*o.Bucket, mostBits) // a tiny bucket overflows in a table of any size
		larger := newTable(min(first.bits+growth, most), o.Bucket)
		s.tables.CompareAndSwap(tables, new(append([]table{larger}, *tables...)))
	}
}

// leave takes one reader of ts out of the shard, and reports whether it has found one.
func (s *shard) leave(ts uint64, o *Options) bool {
	for _, t := range *s.tables.Load() {
		bucket := t.bucket(ts, o.Bucket)
		for i := 0; i < len(bucket); {
			word, rest := bucket[i].Load(), uint64(free)
			n := readersOf(word, ts)
			if n > 1 {
				rest = word - 1 // I4
			}
			if n == 0 {
				i++
			} else if bucket[i].CompareAndSwap(word, rest) {
				return true
			}
		}
	}
	return false
}

// scan reports the timestamp of each word in use, also of a claimed one. near supplies their upper bits.
//
// After a burst of readers, it puts a small table in front, and drops the drained ones. If its CAS fails, the next scan
// tries again.
func (s *shard) scan(near uint64, o *Options, found func(ts uint64)) {
	tables, inUse := s.tables.Load(), 0
	kept := make([]table, 0, 4)
	for position, t := range *tables {
		before := inUse
		for i := range t.words {
			if word := t.words[i].Load(); word&countMask != 0 {
				inUse++
				found(near + uint64(int64(word&^countMask-key(near))>>countBits))
			}
		}
		if position == 0 || inUse > before || !t.seal() { // I5
			kept = append(kept, t)
		}
	}
	if first := kept[0]; first.bits > 0 && inUse*sparse < len(first.words) {
		kept = slices.Insert(kept, 0, newTable(0, o.Bucket))
	} else if len(kept) == len(*tables) {
		return
	}
	s.tables.CompareAndSwap(tables, new(slices.Clone(kept)))
}

// seal reports whether it could seal all words. A reader may have claimed one since the table was found empty.
func (t table) seal() bool {
	for i := range t.words {
		if !t.words[i].CompareAndSwap(free, sealed) && t.words[i].Load() != sealed {
			return false
		}
	}
	return true
}

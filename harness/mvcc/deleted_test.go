package mvcc_test

import (
	"runtime"
	"strconv"
	"testing"

	"xidlab/harness/mvcc"
	"xidlab/variants"
)

// A queue inserts the next row, and deletes the one that it inserted a batch earlier.
type queue struct {
	variant  string
	key      func(id uint64) mvcc.Key
	options  mvcc.Options
	unique   bool // each row has a unique key
	rollBack bool // no insert commits
	keepOne  bool // the first row stays
}

const queueBatch = 50

func (q queue) runBatch(t *testing.T, s *store, from uint64) {
	x := begin(t, s, mvcc.Snapshot)
	check := func(_ mvcc.Wrote, err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	for id := from; id < from+queueBatch; id++ {
		if q.unique {
			check(x.PutUnique(q.key(id), 1, strconv.FormatUint(id, 10)))
		} else {
			check(x.Put(q.key(id), 1))
		}
		if id >= queueBatch && !q.rollBack && !(q.keepOne && id == queueBatch) {
			check(x.Delete(q.key(id - queueBatch)))
		}
	}
	if q.rollBack {
		check(mvcc.Wrote{}, x.Rollback())
	} else {
		check(mvcc.Wrote{}, x.Commit())
	}
	s.Vacuum()
}

func heapBytes() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

//ci:skip sim,race -- It measures the heap of one goroutine.
func TestDeletedRowsLeaveNothing(t *testing.T) {
	const warm, rows = 2000, 10_000
	for name, q := range map[string]queue{
		"rows":          {variant: "rwmutex", key: row},
		"one row stays": {variant: "rwmutex", key: row, keepOne: true},
		"rolled back":   {variant: "rwmutex", key: row, rollBack: true},
		"unique keys":   {variant: "rwmutex", key: row, unique: true},
		"stride":        {variant: "rwmutex", key: func(id uint64) mvcc.Key { return row(4 * id) }},
		"sessions only": {variant: "hekaton", key: row},
	} {
		v, err := variants.Find(q.variant)
		if err != nil {
			t.Fatal(err)
		}
		q.options.Stripes = 4
		s := mvcc.Open[int](v.New(), q.options)
		var before int64
		for from := uint64(0); from < warm+rows; from += queueBatch {
			if from == warm {
				before = heapBytes()
			}
			q.runBatch(t, s, from)
		}
		if grown := heapBytes() - before; grown >= 2*rows {
			t.Errorf("%s: %d deleted rows leave %d bytes, and %d versions", name, rows, grown, s.Versions())
		}
		runtime.KeepAlive(s)
	}
}

package mvcc

import (
	"runtime"
	"strconv"
	"testing"

	"xidlab/core"
)

func liveBytes() int64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

//ci:skip sim,race -- It measures the heap of one goroutine.
func TestHeapReturnsAfterBurst(t *testing.T) {
	const kept = 256 << 10 // for the noise of the runtime; each burst leaves megabytes without a trim
	for name, c := range map[string]struct {
		rows, writes, vacuums int
		inserts               bool // of rows with sparse ids and unique keys, which are then deleted
	}{
		"one row":       {rows: 1, writes: 100_000},
		"short chains":  {rows: 20_000, writes: 60_000},
		"parked chains": {rows: 50_000, writes: 50_000, vacuums: visitsPerWrite},
		"deleted rows":  {rows: 1, writes: 50_000, inserts: true},
	} {
		s := newSpied(t)
		s.store = Open[int](s.m, Options{})
		s.must(s.store.Fill("rows", c.rows, 0))
		before, reader, writer := liveBytes(), s.writing(Snapshot, 0), s.writing(Snapshot, 0)
		for i := range c.writes {
			k, name := rowKey(i%c.rows), ""
			if c.inserts {
				k, name = Row(core.RowKey{Collection: "other", ID: uint64(1000 + i)}), strconv.Itoa(i)
			}
			_, err := writer.PutUnique(k, i, name)
			if c.inserts && err == nil {
				_, err = writer.Delete(k)
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		s.must(writer.Commit())
		for range c.vacuums {
			s.store.Vacuum()
		}
		s.must(reader.Commit())
		s.store.Vacuum()
		if grown, n := liveBytes()-before, s.store.Versions(); grown > kept || n != c.rows {
			t.Errorf("%s: %d versions of %d rows are left, and the heap has grown by %d bytes", name, n, c.rows, grown)
		}
	}
}

func TestHotRowKeepsItsArray(t *testing.T) {
	type interval struct {
		writes int
		keeps  bool
	}
	for name, intervals := range map[string][]interval{
		"idle":  {{50, false}, {50, true}, {40, true}, {0, false}},
		"burst": {{50, false}, {50, true}, {40, true}, {1000, false}, {50, true}},
		"drain": {{50, false}, {0, false}, {50, false}, {0, false}, {50, true}, {0, true}, {50, true}, {0, true},
			{0, true}, {0, true}, {0, true}, {0, false}},
	} {
		s := newSpied(t)
		s.store.limits.surplus = 0
		for i, c := range intervals {
			for range c.writes {
				s.must(putAlone(s.store, 0))
			}
			s.store.Vacuum()
			row := s.store.scope(new(rowKey(0)), true).rows.stripes[0].data.Read().chains.get(place{})
			if (cap(row.versions) > inlineVersions) != c.keeps {
				t.Errorf("%s: vacuum %d, after %d writes, leaves room for %d versions",
					name, i, c.writes, cap(row.versions))
			}
		}
	}
}

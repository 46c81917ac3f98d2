package mvcc

import (
	"errors"
	"slices"
	"strconv"
	"testing"
	"unsafe"

	"xidlab/core"
	"xidlab/variants"
	"xidlab/variants/epoch"
)

// Each read must be answered by the copy: that of a clean row, and those beside an open write and two newer commits.
//
//ci:skip race -- It runs one goroutine.
func TestUnlatchedReadsUseTheCopy(t *testing.T) {
	k := Row(core.RowKey{Collection: "c", ID: 1})
	for _, v := range slices.Concat(variants.All, variants.SessionsOnly) {
		s := Open[int64](v.New(), Options{Hints: true, Intervals: true, Unlatched: true})
		wantError(s.Fill("c", 2, -1), nil)
		begin := func() *Txn[int64] {
			x, err := s.Connect().Begin(Snapshot)
			wantError(err, nil)
			return x
		}
		put := func(value int64) *Txn[int64] {
			x := begin()
			_, err := x.Put(k, value)
			wantError(err, nil)
			return x
		}
		reads := func(x *Txn[int64], want int64) {
			t.Helper()
			r := s.scope(&k, true).filled(place{id: k.row.ID})
			if word, ok := x.readCopy(&r.copy); !ok || fromWord[int64](word) != want {
				t.Fatalf("%s: the copy answers %d, %v; want %d", v.Name, int64(word), ok, want)
			}
			latch := &s.scope(&k, true).rows.stripe(place{id: k.row.ID}).latch
			latch.Lock() // Value would wait for ever if it needed that
			defer latch.Unlock()
			if got, ok, err := x.Value(&k); got != want || !ok || err != nil {
				t.Errorf("%s: Value returns %d, %v, %v; want %d", v.Name, got, ok, err, want)
			}
		}
		old := begin()
		if !old.mayAskUnlatched() && !slices.Contains([]string{"osic", "hekaton", "pipeline"}, v.Name) {
			t.Logf("%s is skipped, because its sessions lack the optional ToleratesStaleMarks", v.Name)
			continue
		}
		reads(old, -1)
		wantError(errors.Join(put(7).Rollback(), put(2).Commit()), nil)
		open := put(3)
		reads(old, -1)
		reads(open, 3)
		reads(begin(), 2)
		wantError(open.Commit(), nil)
		reads(begin(), 3)
		for _, value := range []int64{4, 5, 6} { // the old reader's version leaves the copy, until a vacuum and a write
			wantError(put(value).Commit(), nil)
		}
		if got, _, _ := old.Value(&k); got != -1 {
			t.Errorf("%s: the old reader gets %d from the chain", v.Name, got)
		}
	}
}

// The compiler needs seconds for each further type of a store, so most types are only given to isWord.
func copies[V int64 | string](opt Options) int {
	var zero V
	s := Open[V](epoch.New(), opt)
	wantError(s.Fill("c", 3, zero), nil)
	return len(s.scope(new(Collection("c")), true).filledRows)
}

func TestOnlyWordsGetCopies(t *testing.T) {
	on := Options{Unlatched: true}
	got := []int{copies[int64](on), copies[int64](Options{Hints: true}), copies[string](on)}
	if want := []int{3, 0, 0}; !slices.Equal(got, want) {
		t.Errorf("got %v copies, want %v", got, want)
	}
	words := []bool{isWord[float64](), isWord[uint32](), isWord[*int](), isWord[[1]int64]()}
	if want := []bool{true, false, false, false}; !slices.Equal(words, want) {
		t.Errorf("isWord returns %v, want %v", words, want)
	}
}

//ci:skip sim -- Its atomics have other sizes.
func TestRowsFillCacheLines(t *testing.T) {
	if strconv.IntSize == 32 || unsafe.Sizeof(copiedVersion{}) != 16 {
		t.Skip("the sizes are those of a normal build with 64 bits")
	}
	got := [...]uintptr{unsafe.Sizeof(rowCopy{}), unsafe.Sizeof(chain[int64]{}), unsafe.Sizeof(stripe[int64]{})}
	if got != [...]uintptr{64, 192, 192} {
		t.Errorf("a copy, a chain and a stripe have %v bytes, want one, three and three cache lines", got)
	}
}

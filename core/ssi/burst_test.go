package ssi

import (
	"errors"
	"fmt"
	"runtime"
	"strings"
	"testing"

	"xidlab/core"
)

// capacity returns how many records the rings of k have room for.
func capacity(k *Tracker) (n int) {
	k.eachShelf(func(c *shelfCell) { n += c.Read().size() })
	return n
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func begin(t *testing.T, k *Tracker, h Host, x core.Xid, reads ...uint64) {
	t.Helper()
	_, err := k.Begin(h, x)
	must(t, err)
	for _, r := range rowsOf(reads...).Rows {
		must(t, k.RecordRead(h, x, r))
	}
}

// updateRows reads and writes the rows from 100 on, each in a transaction with that xid.
func updateRows(t *testing.T, k *Tracker, h Host, n uint64) {
	for id := uint64(100); id < 100+n; id++ {
		begin(t, k, h, core.Xid(id), id)
		must(t, k.Commit(h, core.Xid(id), rowsOf(id), nil))
	}
}

// TestIdleTransaction: the records that it keeps are capped, it still cannot commit a
// write skew, and its end frees the memory even if no transaction follows.
func TestIdleTransaction(t *testing.T) {
	k, h := New(Options{Parts: 4, Groups: 1, Stripes: 1, Buckets: 256, Most: 64}), &clock{} // the buckets of 64 CPUs
	begin(t, k, h, 1, 100)
	updateRows(t, k, h, 2000)
	if got, want := capacity(k), 5*64; got != want {
		t.Errorf("room for %d records beside an idle transaction, want %d", got, want)
	}
	err := k.Commit(h, 1, rowsOf(101), nil)
	if !errors.Is(err, core.ErrSerialization) || !strings.Contains(err.Error(), "1 read c[100], which a summarized transaction may have written") {
		t.Errorf("a conflict with summarized transactions: %v", err)
	}
	k.Rollback(h, 1)
	if got, want := capacity(k), 5*8; got != want {
		t.Errorf("room for %d records afterwards, want %d", got, want)
	}
}

// TestSummariesTellKeysApart: one busy key fills its partition, but an old transaction
// that uses other keys can commit.
func TestSummariesTellKeysApart(t *testing.T) {
	k, h := New(Options{Parts: 1, Most: 1024}), &clock{}
	begin(t, k, h, 1, 1)
	for x := core.Xid(2); x < 2000; x++ {
		begin(t, k, h, x, 7)
		must(t, k.Commit(h, x, rowsOf(7), nil))
	}
	must(t, k.Commit(h, 1, rowsOf(2), nil))
}

// TestLargeTransactionLeavesLittle: its own records are freed when it commits.
func TestLargeTransactionLeavesLittle(t *testing.T) {
	k, h := New(Options{Parts: 4, Groups: 1, Stripes: 1, Buckets: 4}), &clock{}
	var w core.Writes
	for id := range uint64(1000) {
		w.Rows = append(w.Rows, core.RowKey{ID: id})
	}
	begin(t, k, h, 1)
	must(t, k.Commit(h, 1, w, nil))
	if got, want := capacity(k), 5*8; got != want {
		t.Errorf("room for %d records, want %d", got, want)
	}
}

// TestBucketAfterBurst: many open transactions are indexed, and the index shrinks with them.
func TestBucketAfterBurst(t *testing.T) {
	const n = 1000
	k, h := New(Options{Buckets: 1}), &clock{}
	for x := core.Xid(1); x <= n; x++ {
		begin(t, k, h, x)
	}
	s := k.buckets[0].txs.Read()
	for x := core.Xid(1); x <= n; x++ {
		if s.n > 16 && len(s.byXid) != s.n || s.byXid != nil && s.peak > 4*s.n {
			t.Fatalf("%d transactions, %d in an index with room for %d", s.n, len(s.byXid), s.peak)
		}
		if got := k.oldest(never, 0); got != uint64(x) {
			t.Fatalf("the oldest snapshot is %d, want %d", got, x)
		}
		if !k.Rollback(h, x) {
			t.Fatalf("%d is not found", x)
		}
	}
	if s.byXid != nil || s.first != nil {
		t.Errorf("the empty bucket keeps %+v", s)
	}
}

// TestChainsAfterManyRecords: a search follows a chain however many records its ring has seen.
func TestChainsAfterManyRecords(t *testing.T) {
	for bit := range 33 {
		k, h := New(Options{Parts: 1, Least: 64, Collide: true}), &clock{}
		begin(t, k, h, 1, 100)
		s := k.parts[0].marks.Write()
		s.room(k, new(tx))
		s.next = uint32(uint64(1)<<bit - 3)
		updateRows(t, k, h, 5)
		if err := k.Commit(h, 1, rowsOf(101), nil); !errors.Is(err, core.ErrSerialization) {
			t.Errorf("a conflict across the place 2^%d: %v", bit, err)
		}
	}
}

// TestPromotesManyWholesAtOnce: one pass promotes just enough of the largest groups.
func TestPromotesManyWholesAtOnce(t *testing.T) {
	const tenants = 100
	r := reads{limit: 5 * tenants}
	for i := range r.limit { // even tenants get seven entries, and odd ones three
		tenant := i/10*2 + i%10/7
		r.add(hasher(true).vault(core.VaultKey{Tenant: fmt.Sprint(tenant), Key: fmt.Sprint(i)}))
	}
	if n := r.shrink(); n != 36 || len(r.wholes) != n || len(r.singles) != 5*tenants-7*n {
		t.Errorf("%d promotions leave %d predicates and %d single reads", n, len(r.wholes), len(r.singles))
	}
}

func TestSizesFollowCPUs(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(0))
	type want struct{ parts, stripes, buckets, warm, most int }
	for _, c := range []struct {
		cpus int
		o    Options
		want want
	}{
		{1, Options{}, want{256, 16, 64, 8, 1024}},
		{256, Options{}, want{1024, 64, 1024, 128, 1024}},
		{256, Options{Parts: 1, Unlocked: true}, want{1, 16, 64, 8, 1 << 18}},
		{256, Options{Buckets: 3, Least: 2000}, want{1024, 64, 4, 2048, 2048}},
		{256, Small(), want{2, 2, 4, 4, 8}},
	} {
		runtime.GOMAXPROCS(c.cpus)
		if s := c.o.sizes(); (want{s.parts, s.stripes, s.buckets, s.warm, s.most}) != c.want {
			t.Errorf("%d CPUs, %+v: %+v, want %+v", c.cpus, c.o, s, c.want)
		}
	}
}

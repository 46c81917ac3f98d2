package ssi

import (
	"errors"
	"flag"
	"fmt"
	"testing"

	"xidlab/core"
	"xidlab/internal/invariants"
)

// A clock is the smallest host: every commit and every snapshot moves on the
// number, and nothing is looked up.
type clock struct{ now uint64 }

func (c *clock) Register(x core.Xid) (core.Guard, error) {
	c.now++
	return core.NewGuard(core.NewSnapshot(nil, x, 0, 0, c.now), nil, 0), nil
}

func (c *clock) Commit(core.Xid, []core.Xid) (uint64, error) {
	c.now++
	return c.now, nil
}

func (c *clock) Rollback(core.Xid)           { c.now++ }
func (c *clock) Status(core.Xid) core.Status { return core.Active }

func counted(k *Tracker, name string) uint64 {
	for _, c := range k.Counters() {
		if c.Name == name {
			return c.Value
		}
	}
	panic("no counter " + name)
}

func rowsOf(ids ...uint64) (w core.Writes) {
	for _, id := range ids {
		w.Rows = append(w.Rows, core.RowKey{Collection: "c", ID: id})
	}
	return w
}

// overlap runs transactions, of which there are always so many in progress, each
// with one read of a row, one of a scope, and one write of each.
func overlap(tb testing.TB, k *Tracker, h *clock, active, n int) {
	for i := range n + active {
		if i < n {
			x := core.Xid(i + 1)
			if _, err := k.Begin(h, x); err != nil {
				tb.Fatal(err)
			}
			k.RecordRead(h, x, core.RowKey{Collection: "c", ID: uint64(i)})
			k.RecordVaultRead(h, x, core.VaultKey{Collection: "v", Tenant: fmt.Sprint(i), Whole: true})
		}
		if i >= active {
			j := i - active
			w := rowsOf(uint64(j))
			w.Vault = []core.VaultKey{{Collection: "v", Tenant: fmt.Sprint(j), Key: "k"}}
			if err := k.Commit(h, core.Xid(j+1), w, nil); err != nil {
				tb.Fatal(err)
			}
		}
	}
}

var long = flag.Bool("long", false, "count what is kept after a million transactions instead of some thousand; takes a minute")

// TestStateIsBounded counts, while there is never an idle moment: what is kept is
// proportional to what overlaps, and to nothing else. A mark is kept at each of a
// transaction's two reads, its two writes, and the two wholes that it wrote in. A ring
// is at most eight times as large as it has to be.
func TestStateIsBounded(t *testing.T) {
	const perTransaction, slack = 6, 8
	for _, o := range []Options{{Buckets: 64}, {Parts: 4, Groups: 2, Stripes: 2}, {Parts: 1, Groups: 1, Stripes: 1, Unlocked: true}, {Parts: 1, Collide: true}} {
		for _, active := range []int{1, 10, 300} {
			for _, n := range []int{2000, 6000} {
				if o.Collide || invariants.Enabled {
					n /= 10
				} else if *long && n == 6000 {
					n = 1_000_000
				}
				k, h := New(o), &clock{}
				overlap(t, k, h, active, n)
				least := 8 * (len(k.parts) + len(k.groups) + len(k.stripes))
				kept := counted(k, "ssi-reads-kept") + counted(k, "ssi-writes-kept")
				if most := uint64(least + slack*perTransaction*2*active); kept > most {
					t.Errorf("%+v: after %d transactions, %d at a time: %d marks are kept, want at most %d", o, n, active, kept, most)
				}
				if got := counted(k, "ssi-registered"); got != 0 {
					t.Errorf("%d are registered", got)
				}
			}
		}
	}
}

// TestStateShrinks: after many that overlapped, as few as there are now.
func TestStateShrinks(t *testing.T) {
	k, h := New(Options{Parts: 2, Groups: 1, Stripes: 1}), &clock{}
	k.sizes.slack = 1 << 30 // no trim: the rings must shrink by themselves
	overlap(t, k, h, 300, 600)
	before := counted(k, "ssi-reads-kept") + counted(k, "ssi-writes-kept")
	if before < 300 {
		t.Fatalf("only %d marks were kept", before)
	}
	for x := core.Xid(1_000_000); x < 1_010_000; x++ {
		k.Begin(h, x)
		k.RecordRead(h, x, core.RowKey{Collection: "c", ID: uint64(x)})
		k.RecordCollectionRead(h, x, "d")
		if err := k.Commit(h, x, rowsOf(uint64(x)), nil); err != nil {
			t.Fatal(err)
		}
	}
	if now := counted(k, "ssi-reads-kept") + counted(k, "ssi-writes-kept"); now > 100 {
		t.Errorf("%d marks are still kept", now)
	}
}

// BenchmarkOverlap is TestStateIsBounded at length: what is kept for each
// transaction in progress is a metric.
func BenchmarkOverlap(b *testing.B) {
	const active = 1000
	k, h := New(Options{}), &clock{}
	overlap(b, k, h, active, b.N)
	b.ReportMetric(float64(counted(k, "ssi-reads-kept")+counted(k, "ssi-writes-kept"))/active, "marks/active")
}

// TestPromotion: beyond the limit reads become reads of wholes, first of those that
// save most; and where there is nothing to save, they stay.
func TestPromotion(t *testing.T) {
	const limit = 8
	r := reads{limit: limit}
	x := hasher(true)
	promoted := 0
	for i := range uint64(100) {
		promoted += r.add(x.row(core.RowKey{Collection: "many", ID: i}))
		promoted += r.add(x.row(core.RowKey{Collection: "one", ID: 1}))
		if len(r.singles) > limit {
			t.Fatalf("%d single reads are kept, want at most %d", len(r.singles), limit)
		}
	}
	if many := x.collection("many"); promoted != 1 || len(r.wholes) != 1 || !r.wholes[0].equal(&many) {
		t.Errorf("%d promotions, wholes %v; want the collection of many", promoted, r.wholes)
	}
	one := x.row(core.RowKey{Collection: "one", ID: 1})
	if len(r.singles) == 0 || !r.singles[len(r.singles)-1].equal(&one) {
		t.Errorf("the other read is not kept as it was: %v", r.singles)
	}

	r = reads{limit: limit}
	for i := range uint64(limit) {
		r.add(x.row(core.RowKey{Collection: "many", ID: i}))
	}
	r.add(one) // it is too much, and lies elsewhere
	if len(r.wholes) != 1 || len(r.singles) != 1 || !r.singles[0].equal(&one) {
		t.Errorf("wholes %v, single reads %v: want many, and the read that was too much", r.wholes, r.singles)
	}

	r = reads{limit: limit}
	for i := range uint64(100) { // each in a whole of its own
		r.add(x.vault(core.VaultKey{Collection: "v", Tenant: fmt.Sprint(i), Key: "k"}))
	}
	if len(r.singles) != 100 || len(r.wholes) != 0 {
		t.Errorf("%d single reads and %d wholes, want 100 and 0", len(r.singles), len(r.wholes))
	}

	r = reads{limit: limit}
	for range 100 { // twice is once
		for i := range uint64(4) {
			r.add(x.row(core.RowKey{Collection: "c", ID: i}))
		}
	}
	if len(r.wholes) != 0 || len(r.singles) > limit {
		t.Errorf("%d single reads of 4 rows, and %d wholes", len(r.singles), len(r.wholes))
	}
}

// TestKeys: two keys are equal if they are, whatever their hashes, and are called as
// the public ones.
func TestKeys(t *testing.T) {
	for _, x := range []hasher{true, false} {
		var keys []key
		var names []string
		for _, c := range []string{"", "c", "cc"} {
			for id := range uint64(3) {
				r := core.RowKey{Collection: c, ID: id}
				keys, names = append(keys, x.row(r)), append(names, r.String())
			}
			keys, names = append(keys, x.collection(c)), append(names, c)
			for _, tenant := range []string{"", "c", "none"} {
				for _, name := range []string{"", "c"} {
					for _, v := range []core.VaultKey{{Collection: c, Tenant: tenant, Key: name}, {Collection: c, Tenant: tenant, Whole: true}, {Collection: c, NoTenant: true, Key: name}, {Collection: c, NoTenant: true, Whole: true}} {
						keys, names = append(keys, x.vault(v)), append(names, v.String())
					}
				}
			}
		}
		for i := range keys {
			if names[i] != keys[i].String() {
				t.Errorf("%s is called %s", names[i], keys[i].String())
			}
			for j := range keys {
				if got := keys[i].equal(&keys[j]); got != (names[i] == names[j] && keys[i].kind == keys[j].kind) {
					t.Errorf("hashes %v: %v and %v (%d, %d) are equal: %v", bool(x), names[i], names[j], keys[i].kind, keys[j].kind, got)
				}
				w := keys[i]
				if !w.isWhole() {
					w = w.in()
				}
				if keys[j].isWhole() && keys[i].liesIn(&keys[j]) != w.equal(&keys[j]) {
					t.Errorf("hashes %v: %v lies in %v (%d, %d): %v", bool(x), names[i], names[j], keys[i].kind, keys[j].kind, keys[i].liesIn(&keys[j]))
				}
			}
			if !keys[i].isWhole() {
				if w := keys[i].in(); !w.isWhole() || !keys[i].liesIn(&w) {
					t.Errorf("%v does not lie in %v", names[i], w.String())
				}
			}
		}
	}
}

// TestTrespassers: a place of 2^32 marks ago, which looks like one that is there, makes
// a search go on in another chain, and nothing else.
func TestTrespassers(t *testing.T) {
	k, h := New(Options{Parts: 1, Least: 4}), &clock{}
	k.allocate()
	s := k.parts[0].marks.Write()
	s.room(k, new(tx))
	s.next = 1<<32 - 6
	for x := core.Xid(1); x < 40; x++ { // the places wrap around
		k.Begin(h, x)
		k.RecordRead(h, x, core.RowKey{Collection: "c", ID: uint64(x)})
		if err := k.Commit(h, x, rowsOf(uint64(x)), nil); err != nil {
			t.Fatal(err)
		}
	}
	a, b := core.Xid(50), core.Xid(51)
	k.Begin(h, a)
	k.Begin(h, b)
	k.RecordRead(h, a, core.RowKey{Collection: "c", ID: 2})
	k.RecordRead(h, b, core.RowKey{Collection: "c", ID: 1})
	if err := k.Commit(h, a, rowsOf(1), nil); err != nil {
		t.Fatal(err)
	}
	if err := k.Commit(h, b, rowsOf(2), nil); !errors.Is(err, core.ErrSerialization) {
		t.Errorf("write skew after the places wrapped around: %v", err)
	}
}

// TestManyWholes: wholes are told apart, and each is kept once, also when there are
// many, and when what lies in one was read before it, and becomes too much.
func TestManyWholes(t *testing.T) {
	const n = 320
	for _, x := range []hasher{true, false} {
		r := reads{limit: 8, few: 16}
		for range 2 {
			for i := range n {
				tenant := fmt.Sprint(i % (n / 2))
				r.add(x.vault(core.VaultKey{Collection: "v", Tenant: tenant, Whole: true}))
				r.add(x.vault(core.VaultKey{Collection: "v", Tenant: tenant, Key: "k"}))
			}
		}
		if len(r.wholes) != n/2 || len(r.singles) != 0 {
			t.Errorf("%d wholes and %d single reads are kept, want %d and none", len(r.wholes), len(r.singles), n/2)
		}
		r.add(x.vault(core.VaultKey{Collection: "v", Tenant: "0", Key: "k"}))
		r.add(x.vault(core.VaultKey{Collection: "v", NoTenant: true, Key: "k"}))
		r.add(x.vault(core.VaultKey{Collection: "w", Tenant: "0", Key: "k"}))
		r.add(x.row(core.RowKey{Collection: "v"}))
		if len(r.singles) != 3 {
			t.Errorf("%d single reads are kept of what lies in none of the wholes, want 3", len(r.singles))
		}

		r = reads{limit: 8, few: 16}
		for i := range uint64(6) {
			r.add(x.row(core.RowKey{Collection: "c", ID: i}))
		}
		r.add(x.collection("c"))
		for i := range uint64(6) {
			r.add(x.row(core.RowKey{Collection: "d", ID: i}))
		}
		if len(r.wholes) != 1 {
			t.Errorf("wholes %v: want c, which was read after its rows, once", r.wholes)
		}
	}
}

// TestNothingIsKeptOfOneThatEnded: the record of a transaction is used again. Until
// then it keeps neither the room for all that it had read and written, nor the
// caller's strings.
func TestNothingIsKeptOfOneThatEnded(t *testing.T) {
	for _, n := range []uint64{10, 5000} {
		for _, commits := range []bool{true, false} {
			k, h := New(Options{Buckets: 1}), &clock{}
			const x = core.Xid(1)
			k.Begin(h, x)
			var w core.Writes
			for i := range n {
				tenant := fmt.Sprint(i)
				k.RecordVaultRead(h, x, core.VaultKey{Collection: "v", Tenant: tenant, Key: "k"})
				k.RecordVaultRead(h, x, core.VaultKey{Collection: "u", Tenant: tenant, Whole: true})
				w.Vault = append(w.Vault, core.VaultKey{Collection: "w", Tenant: tenant, Key: "k"})
			}
			if k.WouldBeDangerous(x, w) {
				t.Fatal("one alone would be dangerous")
			}
			if !commits {
				k.Rollback(h, x)
			} else if err := k.Commit(h, x, w, nil); err != nil {
				t.Fatal(err)
			}
			for _, r := range []*tx{k.buckets[0].txs.Read().spare} {
				for what, s := range map[string][]key{"single reads": r.reads.singles, "wholes read": r.reads.wholes, "writes": r.writes, "wholes written in": r.wholes} {
					if cap(s) > 128 {
						t.Errorf("%d keys, committed %v: room for %d %s is kept", n, commits, cap(s), what)
					}
					for _, k := range s[:cap(s)] {
						if k != (key{}) {
							t.Errorf("%d keys, committed %v: %v is kept of the %s", n, commits, k.String(), what)
							break
						}
					}
				}
				if r.reads.among != nil {
					t.Errorf("%d keys, committed %v: a map of wholes is kept", n, commits)
				}
			}
		}
	}
}

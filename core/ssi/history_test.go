package ssi

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/internal/test/testsize"
)

// A lazyClock is a host whose commits share a number until a snapshot tells them
// apart.
type lazyClock struct {
	clock
	seen bool // a snapshot has the number
}

func (c *lazyClock) Register(x core.Xid) (core.Guard, error) {
	c.seen = true
	return core.NewGuard(core.NewSnapshot(nil, x, 0, 0, c.now), nil, 0), nil
}

func (c *lazyClock) Commit(core.Xid, []core.Xid) (uint64, error) {
	if c.seen {
		c.now, c.seen = c.now+1, false
	}
	return c.now, nil
}

// Keys are numbers: half are rows of two collections, half entries of two scopes.
const keys, wholes = 12, 4

func rowOf(i int) (core.RowKey, bool) {
	return core.RowKey{Collection: fmt.Sprint(i % wholes), ID: uint64(i)}, i%wholes < 2
}

func entryOf(i int) core.VaultKey {
	return core.VaultKey{Collection: "v", NoTenant: i%wholes == 2, Key: fmt.Sprint(i)}
}

// A store has the versions of each key, which are installed when their writers commit.
type store [keys][]version

type version struct {
	csn uint64
	by  core.Xid
}

// An attempt is a transaction, and what it has read.
type attempt struct {
	x     core.Xid
	at    uint64
	reads []int
}

// read records a read of a key, or of all in its whole.
func (a *attempt) read(k *Tracker, h Host, i int, all bool) error {
	a.reads = append(a.reads, i)
	row, isRow := rowOf(i)
	if !all {
		if isRow {
			return k.RecordRead(h, a.x, row)
		}
		return k.RecordVaultRead(h, a.x, entryOf(i))
	}
	for j := i % wholes; j < keys; j += wholes {
		a.reads = append(a.reads, j)
	}
	if isRow {
		return k.RecordCollectionRead(h, a.x, row.Collection)
	}
	return k.RecordVaultRead(h, a.x, entryOf(i).Scope())
}

// commit commits a, which writes those of the keys that nobody has written since its
// snapshot. One that is refused is rolled back. The advice is what the commit does.
func (s *store) commit(k *Tracker, h *lazyClock, a *attempt, wrote []int) error {
	wrote = slices.DeleteFunc(wrote, func(i int) bool { return len(s[i]) > 0 && s[i][len(s[i])-1].csn > a.at })
	var w core.Writes
	for _, i := range wrote {
		if row, isRow := rowOf(i); isRow {
			w.Rows = append(w.Rows, row)
		} else {
			w.Vault = append(w.Vault, entryOf(i))
		}
	}
	advice := k.WouldBeDangerous(a.x, w)
	err := k.Commit(h, a.x, w, nil)
	if advice != errors.Is(err, core.ErrSerialization) {
		return fmt.Errorf("would be dangerous: %v; commit: %v", advice, err)
	}
	if err != nil {
		k.Rollback(h, a.x)
		return err
	}
	for _, i := range wrote {
		s[i] = append(s[i], version{h.now, a.x})
	}
	return nil
}

// unordered returns how many transactions no serial order has a place for: those in
// cycles, and those that come after them.
func (s *store) unordered(committed []*attempt) int {
	before := map[core.Xid]map[core.Xid]bool{} // whom each one comes after
	for _, a := range committed {
		before[a.x] = map[core.Xid]bool{}
	}
	for _, vs := range s {
		for i := 1; i < len(vs); i++ {
			before[vs[i].by][vs[i-1].by] = true
		}
	}
	for _, a := range committed {
		for _, i := range a.reads {
			for _, v := range s[i] {
				switch {
				case v.csn <= a.at:
					before[a.x][v.by] = true
				case v.by != a.x:
					before[v.by][a.x] = true
				}
			}
		}
	}
	for n := -1; n != len(before); {
		n = len(before)
		for x, those := range before {
			for y := range those {
				if before[y] == nil {
					delete(those, y)
				}
			}
			if len(those) == 0 {
				delete(before, x)
			}
		}
	}
	return len(before)
}

// TestHistories: of random transactions those that commit have a serial order,
// whatever the sizes of the tracker: chains, rings and promotions are all small.
func TestHistories(t *testing.T) {
	defer testsize.RelaxGC()()
	const txns = 150
	refused, counts := 0, uint64(0)
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 6))
		o := Options{Parts: 1 + rng.IntN(3), Groups: 1 + rng.IntN(3), Stripes: 1 + rng.IntN(2), Buckets: 1 + rng.IntN(4),
			Reads: 1 + rng.IntN(8), Least: 1 << rng.IntN(4), Most: 8 << rng.IntN(3), Collide: rng.IntN(4) == 0}
		k, h, s := New(o), &lazyClock{}, &store{}
		var open, committed []*attempt
		overlap := 2 + rng.IntN(6)
		for x := core.Xid(1); x <= txns || len(open) > 0; {
			if x <= txns && len(open) < overlap {
				open = append(open, &attempt{x: x, at: h.now})
				if _, err := k.Begin(h, x); err != nil {
					t.Fatal(err)
				}
				x++
			}
			i := rng.IntN(len(open)) * rng.IntN(2) // the oldest more often
			a := open[i]
			if rng.IntN(5) > 0 {
				if err := a.read(k, h, rng.IntN(keys), rng.IntN(10) == 0); err != nil {
					t.Fatal(err)
				}
				continue
			}
			open = slices.Delete(open, i, i+1)
			switch err := s.commit(k, h, a, rng.Perm(keys)[:rng.IntN(4)]); {
			case err == nil:
				committed = append(committed, a)
			case errors.Is(err, core.ErrSerialization):
				refused++
			default:
				t.Fatal(err)
			}
		}
		if n := s.unordered(committed); n > 0 {
			t.Fatalf("seed %d, %+v: %d of %d that committed have no serial order", seed, o, n, len(committed))
		}
		counts += counted(k, "ssi-refused-pivots") + counted(k, "ssi-refused-ins")
	}
	if refused == 0 || counts != uint64(refused) {
		t.Errorf("%d were refused, and %d counted", refused, counts)
	}
}

package ssi

import (
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"xidlab/core"
)

// updateEntries commits n transactions, each of which reads and writes one entry.
func updateEntries(t *testing.T, k *Tracker, h Host, n int, entry func(i int) core.VaultKey) {
	t.Helper()
	for i := range n {
		x, e := core.Xid(100+i), entry(i)
		begin(t, k, h, x)
		must(t, k.RecordVaultRead(h, x, e))
		must(t, k.Commit(h, x, core.Writes{Vault: []core.VaultKey{e}}, nil))
	}
}

// finishJob lets x read an entry and its scope, and commit a write of the entry.
func finishJob(k *Tracker, h Host, x core.Xid, e core.VaultKey) error {
	return errors.Join(k.RecordVaultRead(h, x, e), k.RecordVaultRead(h, x, e.Scope()),
		k.Commit(h, x, core.Writes{Vault: []core.VaultKey{e}}, nil))
}

func entryIn(collection, tenant, key int) core.VaultKey {
	return core.VaultKey{Collection: fmt.Sprint(collection), Tenant: fmt.Sprint(tenant), Key: fmt.Sprint(key)}
}

func TestLongJobBesideOtherWork(t *testing.T) {
	const most = 64
	for name, c := range map[string]struct {
		other func(i int) core.VaultKey
		want  error
	}{
		"another collection":                 {func(i int) core.VaultKey { return entryIn(1, 0, i) }, nil},
		"other tenants":                      {func(i int) core.VaultKey { return entryIn(0, 1+i%32, i) }, nil},
		"many tenants of other collections":  {func(i int) core.VaultKey { return entryIn(1+i%16, i, i) }, nil},
		"the same tenant":                    {func(i int) core.VaultKey { return entryIn(0, 0, i) }, core.ErrSerialization},
		"too many tenants of its collection": {func(i int) core.VaultKey { return entryIn(0, 1+i, i) }, core.ErrSerialization},
		"too many collections":               {func(i int) core.VaultKey { return entryIn(1+i, 0, i) }, core.ErrSerialization},
	} {
		k, h := New(Options{Parts: 1, Groups: 1, Stripes: 1, Most: most}), &clock{}
		begin(t, k, h, 1)
		updateEntries(t, k, h, 1000, c.other)
		if n := len(k.parts[0].marks.Read().summaries.byName); n > most*3/4 {
			t.Errorf("%s: %d summaries beside a ring of %d", name, n, most)
		}
		if err := finishJob(k, h, 1, entryIn(0, 0, -1)); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

// Overlapping jobs keep the ring full, while the busy tenants change.
func TestSummariesForgetFormerTenants(t *testing.T) {
	k, h := New(Options{Parts: 1, Groups: 1, Stripes: 1, Most: 64}), &clock{}
	begin(t, k, h, 1)
	for job := 1; job < 30; job++ {
		begin(t, k, h, core.Xid(job+1))
		updateEntries(t, k, h, 200, func(i int) core.VaultKey { return entryIn(0, 4*job+i%4, i) })
		must(t, finishJob(k, h, core.Xid(job), entryIn(0, -job, 0)))
	}
}

func TestLargestMostSummarizesNothing(t *testing.T) {
	k, h := New(Options{Parts: 1, Most: math.MaxInt}), &clock{}
	begin(t, k, h, 1, 1)
	updateRows(t, k, h, 100)
	if k.parts[0].marks.Read().summaries != nil {
		t.Error("the partition has summaries")
	}
	must(t, k.Commit(h, 1, rowsOf(1), nil))
}

// The summaries must be at least as dangerous as each evicted record that a transaction may need.
func TestSummariesCoverEveryRecord(t *testing.T) {
	for seed := range uint64(200) {
		rng, k := rand.New(rand.NewPCG(seed, 0)), New(Options{})
		s := &shelf{ring: newRing(8, 8)}
		var evicted []mark
		for csn, h := uint64(1), uint64(0); csn < 60; csn++ {
			if oldest := s.in(s.next); oldest.csn > h {
				evicted = append(evicted, *oldest)
				s.summarize(k, h)
			}
			m := mark{role: role(rng.IntN(2)), csn: csn, limit: 1 + rng.Uint64N(csn)}
			if m.role == writer && rng.IntN(2) == 0 {
				m.limit = never
			}
			s.put(new(k.hash.vault(entryIn(rng.IntN(4), rng.IntN(3), rng.IntN(3)))), &m)
			if seed%2 == 1 && rng.IntN(6) == 0 { // any list must be safe
				list := &watchList{csn: csn}
				for range rng.IntN(12) {
					of := k.hash.vault(entryIn(rng.IntN(4), rng.IntN(3), 0))
					list.scopes = append(list.scopes, watchedScope{name: nameOf(&of)})
				}
				k.watchList.Store(list)
			}
			if rng.IntN(10) == 0 {
				h += rng.Uint64N(csn - h)
			}
			for _, m := range evicted {
				of := k.hash.vault(core.VaultKey{Collection: m.collection, Tenant: m.tenant, Key: m.name})
				got, ok := s.evictedWriter(&of, m.csn-1)
				if m.role == writer && m.csn > h && (!ok || got.limit > m.limit) ||
					m.role == reader && m.limit > h && !s.evictedReader(&of, m.limit) {
					t.Fatalf("seed %d, CSN %d, horizon %d: the summaries miss %+v", seed, csn, h, m)
				}
			}
		}
	}
}

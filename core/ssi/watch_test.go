package ssi

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"xidlab/core"
)

// Each job begins while an older one keeps the rings full, and reads its own scope before the others go on.
func TestWatchedJobBesideManyScopes(t *testing.T) {
	const most = 64
	for name, c := range map[string]struct {
		other func(job, i int) core.VaultKey
		want  error
	}{
		"tenants":     {func(_, i int) core.VaultKey { return entryIn(0, 100+i, 0) }, nil},
		"collections": {func(_, i int) core.VaultKey { return entryIn(1+i, 0, 0) }, nil},
		"a real conflict": {func(job, i int) core.VaultKey { return entryIn(0, job+100*(i-200), 0) },
			core.ErrSerialization},
	} {
		for _, unlocked := range []bool{false, true} {
			k, h := New(Options{Parts: 2, Groups: 1, Stripes: 1, Most: most, Unlocked: unlocked}), &clock{}
			begin(t, k, h, 99)
			for job := 1; job <= 4; job++ {
				x, own := core.Xid(job), entryIn(0, job, 0)
				begin(t, k, h, x)
				must(t, k.RecordVaultRead(h, x, []core.VaultKey{own, own.Scope()}[job%2]))
				updateEntries(t, k, h, 500, func(i int) core.VaultKey { return c.other(job, i) })
				if n := len(k.parts[0].marks.Read().summaries.watched); n != 1 {
					t.Errorf("%s: a ring watches %d scopes for job %d, want 1", name, n, job)
				}
				if err := finishJob(k, h, x, own); !errors.Is(err, c.want) {
					t.Errorf("%s, job %d: got %v, want %v", name, job, err, c.want)
				}
				k.Rollback(h, x)
			}
		}
	}
}

func TestWatchListHasTheOldestScopes(t *testing.T) {
	for seed := range uint64(50) {
		rng := rand.New(rand.NewPCG(seed, 0))
		k, h := New(Options{Buckets: 4, Most: 16}), &clock{}
		var want []watchedScope
		for _, x := range rng.Perm(1 + rng.IntN(30)) {
			begin(t, k, h, core.Xid(1+x))
			for tenant := range rng.IntN(1 + rng.IntN(12)) {
				for key := range 2 {
					must(t, k.RecordVaultRead(h, core.Xid(1+x), entryIn(x, tenant, key)))
				}
				want = append(want, watchedScope{h.now, nameOf(new(k.hash.vault(entryIn(x, tenant, 0))))})
			}
		}
		got, want := k.oldestScopes(), want[:min(len(want), 8)]
		missing := func(s watchedScope) bool { return !slices.Contains(got, s) }
		if len(got) != len(want) || slices.ContainsFunc(want, missing) {
			t.Errorf("seed %d: got %v, want %v", seed, got, want)
		}
	}
}

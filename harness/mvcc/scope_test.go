package mvcc

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"testing"

	"xidlab/core"
	"xidlab/variants/epoch"
)

func tenantKey(i int, key string) Key {
	return Vault(core.VaultKey{Collection: "settings", Tenant: strconv.Itoa(i), Key: key})
}

func collectionKey(i int, key string) Key {
	return Row(core.RowKey{Collection: strconv.Itoa(i), ID: uint64(len(key))})
}

func errorOf[R Wrote | Found[int] | []Found[int]](_ R, err error) error { return err }

//ci:skip sim,race -- It measures the heap of one goroutine.
func TestScopesKeepOnlyTheirRows(t *testing.T) {
	const scopes, kept = 5000, 512 << 10 // for nine sets of tables, and the noise of the runtime
	for name, c := range map[string]struct {
		perScope int64
		use      func(x *Txn[int], k Key) error
	}{
		"get":    {0, func(x *Txn[int], k Key) error { return errorOf(x.Get(k)) }},
		"value":  {0, func(x *Txn[int], k Key) error { _, _, err := x.Value(&k); return err }},
		"scan":   {0, func(x *Txn[int], k Key) error { return errorOf(x.Scan(k.Scope())) }},
		"delete": {0, func(x *Txn[int], k Key) error { return errorOf(x.Delete(k)) }},
		"aborted write": {0, func(x *Txn[int], k Key) error {
			p, err := x.Savepoint()
			return errors.Join(err, errorOf(x.PutUnique(k, 1, "name")), x.RollbackTo(p))
		}},
		"deleted row": {0, func(x *Txn[int], k Key) error {
			return errors.Join(errorOf(x.PutUnique(k, 1, "name")), errorOf(x.Delete(k)))
		}},
		"one row": {1 << 10, func(x *Txn[int], k Key) error { return errorOf(x.Put(k, 1)) }},
	} {
		for _, key := range []func(int, string) Key{tenantKey, collectionKey} {
			s := Open[int](epoch.New(), Options{})
			s.limits.surplus = 0
			before := liveBytes()
			for i := range scopes {
				x := begun(s.Begin(Snapshot))
				if err := errors.Join(c.use(x, key(i, "key")), x.Commit()); err != nil {
					t.Fatal(err)
				}
			}
			s.Vacuum()
			if grown, n := liveBytes()-before, s.Versions(); grown > kept+scopes*c.perScope {
				t.Errorf("%s of keys like %v: %d versions take %d bytes", name, key(0, "key"), n, grown)
			}
		}
	}
}

// Each tenant in turn has many rows, so the store as a whole never shrinks much.
//
//ci:skip sim,race -- It measures the heap of one goroutine.
func TestShrunkTenantsFreeTheirIndex(t *testing.T) {
	s := Open[int](epoch.New(), Options{Stripes: 1})
	before := liveBytes()
	for tenant := range 50 {
		x := begun(s.Begin(Snapshot))
		for i := range 1000 {
			k := tenantKey(tenant, strconv.Itoa(i))
			if wantError(errorOf(x.Put(k, i)), nil); i > 0 {
				wantError(errorOf(x.Delete(k)), nil)
			}
		}
		wantError(x.Commit(), nil)
		s.Vacuum()
	}
	if grown, n := liveBytes()-before, s.Versions(); grown > 512<<10 {
		t.Errorf("%d versions take %d bytes", n, grown)
	}
}

// The fields of these keys give equal strings if they are simply joined.
func TestSharedTablesKeepScopesApart(t *testing.T) {
	var keys []Key
	parts := []string{"", "a", "aa", "c", "v", "1:a", "0:"}
	for _, collection := range parts {
		keys = append(keys, Row(core.RowKey{Collection: collection}), Row(core.RowKey{Collection: collection, ID: 1 << 63}))
		for _, key := range parts {
			keys = append(keys, Vault(core.VaultKey{Collection: collection, NoTenant: true, Key: key}))
			for _, tenant := range parts {
				keys = append(keys, Vault(core.VaultKey{Collection: collection, Tenant: tenant, Key: key}))
			}
		}
	}
	s := Open[int](epoch.New(), Options{Stripes: 2})
	s.limits.tables = 1
	x, want := begun(s.Begin(Snapshot)), map[Key][]string{}
	for i, k := range keys {
		if err := errorOf(x.PutUnique(k, i, fmt.Sprint(k.row.ID, k.vault.Key))); err != nil {
			t.Fatal(err)
		}
		want[k.Scope()] = append(want[k.Scope()], fmt.Sprint(k, i))
	}
	for scope, rows := range want {
		found, err := x.Scan(scope)
		var got []string
		for _, f := range found {
			got = append(got, fmt.Sprint(f.Key, f.Value))
		}
		if slices.Sort(rows); err != nil || !slices.Equal(slices.Sorted(slices.Values(got)), rows) {
			t.Errorf("a scan of %v returns %v, %v; want %v", scope, got, err, rows)
		}
	}
}

func TestOnlyWritesMakeACollection(t *testing.T) {
	s := Open[int](epoch.New(), Options{})
	s.limits.tables = 1
	x, unwritten := begun(s.Begin(Snapshot)), collectionKey(0, "")
	wantError(errors.Join(errorOf(x.Get(unwritten)), errorOf(x.Scan(unwritten.Scope())), errorOf(x.Delete(unwritten)),
		errorOf(x.Put(collectionKey(1, ""), 1)), errorOf(x.Put(collectionKey(2, ""), 1)), x.Commit()), nil)
	for i, exists := range []bool{false, true, true} {
		if err := s.Fill(strconv.Itoa(i), 1, 7); (err != nil) != exists {
			t.Errorf("Fill of collection %d returns %v", i, err)
		}
	}
}

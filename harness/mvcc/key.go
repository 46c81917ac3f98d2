package mvcc

import (
	"cmp"
	"encoding/binary"
	"strconv"

	"github.com/cespare/xxhash/v2"

	"xidlab/core"
)

// A Key identifies a row of a collection or an entry of a vault. For a scan, it
// identifies a whole collection or a vault scope. Keys are comparable.
type Key struct {
	kind  kind
	row   core.RowKey
	vault core.VaultKey
}

type kind uint8

const (
	row kind = iota
	collection
	vault
)

// Row returns the key of a row.
func Row(k core.RowKey) Key { return Key{kind: row, row: k} }

// Collection returns the key of a whole collection, for [Txn.Scan].
func Collection(name string) Key {
	return Key{kind: collection, row: core.RowKey{Collection: name}}
}

// Vault returns the key of a vault entry. If k.Whole is set, it returns the key of
// the whole scope, for [Txn.Scan].
func Vault(k core.VaultKey) Key {
	if k.Whole {
		k = k.Scope()
	}
	return Key{kind: vault, vault: k}
}

func (k Key) String() string {
	switch k.kind {
	case row:
		return k.row.String()
	case collection:
		return k.row.Collection
	}
	return k.vault.String()
}

// IsScope reports whether k is a collection or a scope, which can only be
// scanned.
func (k Key) IsScope() bool { return k.kind == collection || k.vault.Whole }

// Scope returns the collection or scope that contains k, or k itself if it is
// one.
func (k Key) Scope() Key {
	switch k.kind {
	case row:
		return Collection(k.row.Collection)
	case vault:
		return Key{kind: vault, vault: k.vault.Scope()}
	}
	return k
}

// A place is where a key is in its table. A row of a collection with its own tables has only an id. Every other place
// has a name, whose first id bytes are the prefix of its scope.
type place struct {
	id   uint64
	name string
}

// place returns where k is among the rows of sc.
func (sc *scope[V]) place(k *Key) place {
	if sc.shared {
		return k.sharedPlace()
	}
	return place{id: k.row.ID}
}

func (k *Key) sharedPlace() place {
	if k.kind == vault {
		return k.named(k.vault.Key)
	}
	return k.named(string(binary.BigEndian.AppendUint64(nil, k.row.ID)))
}

// named returns the place of a name in the scope of k. No two scopes have the same prefix.
func (k *Key) named(name string) place {
	var full string
	switch v := &k.vault; {
	case k.kind != vault:
		full = "c" + k.row.Collection + name
	case v.NoTenant:
		full = "v" + v.Collection + name
	default:
		full = strconv.Itoa(len(v.Collection)) + ":" + v.Collection + v.Tenant + name
	}
	return place{uint64(len(full) - len(name)), full}
}

// prefix returns the prefix of p's scope, or "" if p has no name.
func (p place) prefix() string { return p.name[:min(p.id, uint64(len(p.name)))] }

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.id, q.id), cmp.Compare(p.name, q.name))
}

func (p place) hash() uint64 {
	if p.name == "" {
		return p.id
	}
	return xxhash.Sum64String(p.name)
}

// at returns the key at p, which is a place in scope.
func (scope Key) at(p place) Key {
	if scope.kind == vault {
		scope.vault.Key, scope.vault.Whole = p.name[p.id:], false
		return scope
	}
	if p.name != "" {
		p.id = binary.BigEndian.Uint64([]byte(p.name[p.id:]))
	}
	return Row(core.RowKey{Collection: scope.row.Collection, ID: p.id})
}

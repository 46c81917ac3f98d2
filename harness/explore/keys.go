package explore

import (
	"fmt"
	"strconv"
	"strings"

	"xidlab/core"
)

// A collection is the name of one, as an argument.
type collection string

// parseKey reads what serializable transactions read and write: a row, a
// collection, or an entry or scope of a vault. See Program.
func parseKey(text string, want sort) (any, error) {
	if want == collectionName {
		if !isName(text) {
			return nil, fmt.Errorf("%q is not a collection name: want a letter, then letters and digits", text)
		}
		return collection(text), nil
	}
	name, inside, ok := strings.Cut(text, "[")
	inside, closed := strings.CutSuffix(inside, "]")
	tenant, entry, vault := strings.Cut(inside, "/")
	switch {
	case !ok || !closed || !isName(name):
	case vault && want != rowKey:
		k := core.VaultKey{Collection: name, Tenant: tenant, Key: entry}
		if k.NoTenant = tenant == "-"; k.NoTenant {
			k.Tenant = ""
		}
		if entry == "*" {
			k = k.Scope()
		}
		if (k.NoTenant || isName(tenant)) && (k.Whole || isName(entry)) {
			return k, nil
		}
	case !vault && want != vaultKey:
		if id, err := strconv.ParseUint(inside, 10, 64); err == nil {
			return core.RowKey{Collection: name, ID: id}, nil
		}
	}
	forms := map[sort]string{
		rowKey:   "a row such as a[1]",
		vaultKey: "a key such as v[t/k], v[-/k] without tenant, or v[t/*] for all",
		written:  "a row such as a[1], or a key such as v[t/k]",
	}
	return nil, fmt.Errorf("%q: want %s", text, forms[want])
}

func keyText(key any) string {
	switch k := key.(type) {
	case core.VaultKey:
		tenant, entry := k.Tenant, k.Key
		if k.NoTenant {
			tenant = "-"
		}
		if k.Whole {
			entry = "*"
		}
		return k.Collection + "[" + tenant + "/" + entry + "]"
	case core.RowKey:
		return k.String()
	}
	return string(key.(collection))
}

// writes returns the keys among the arguments.
func (st *step) writes() (w core.Writes) {
	for _, a := range st.args {
		switch k := a.key.(type) {
		case core.RowKey:
			w.Rows = append(w.Rows, k)
		case core.VaultKey:
			w.Vault = append(w.Vault, k)
		}
	}
	return w
}

// subs returns the transactions among the arguments, but for the first.
func (s *script) subs(st *step, xs []core.Xid) (subs []core.Xid) {
	for i, a := range st.args {
		if i > 0 && a.key == nil {
			subs = append(subs, s.xid(st, xs, i))
		}
	}
	return subs
}

// record tells m that x reads a key.
func record(m core.Serializer, x core.Xid, key any) error {
	switch k := key.(type) {
	case core.RowKey:
		return m.RecordRead(x, k)
	case core.VaultKey:
		return m.RecordVaultRead(x, k)
	}
	return m.RecordCollectionRead(x, string(key.(collection)))
}

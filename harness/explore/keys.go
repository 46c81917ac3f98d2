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

// add appends an argument of the given sort.
func (st *step) add(a arg, want sort) {
	st.args = append(st.args, a)
	switch k := a.key.(type) {
	case core.RowKey:
		st.Keys.Rows = append(st.Keys.Rows, k)
	case collection:
		st.Keys.Rows = append(st.Keys.Rows, core.RowKey{Collection: string(k)})
	case core.VaultKey:
		st.Keys.Vault = append(st.Keys.Vault, k)
	default:
		if want == xid || want == writtenOrXid {
			st.xidArgs, st.Xids = append(st.xidArgs, a), append(st.Xids, core.None)
		} else {
			st.Of = a.v
		}
	}
}

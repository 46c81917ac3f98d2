package workloads

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"xidlab/harness/internal/oltp"
	"xidlab/harness/internal/patterns"
	"xidlab/harness/internal/workload"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
)

// Choose returns the entries that the names select, each once. Without names, it returns the command's defaults.
// A name selects one workload, a workload with parameters, or a family such as "txn-snapshot".
func Choose(by Command, names []string) (chosen []Entry, err error) {
	if len(names) == 0 {
		return usual(by, false), nil
	}
	if names, err = parameter.Expand(names, Names(func(Entry) bool { return true })); err != nil {
		return nil, fmt.Errorf("workload %w", err)
	}
	for _, name := range names {
		found, err := find(by, name)
		if err != nil {
			return nil, err
		}
		for _, e := range found {
			if why := e.Refusal(by); why != "" {
				return nil, fmt.Errorf("workload %q %s", name, why)
			}
			if !slices.ContainsFunc(chosen, func(have Entry) bool { return have.Name == e.Name }) {
				chosen = append(chosen, e)
			}
		}
	}
	return chosen, nil
}

func usual(by Command, withOperations bool) []Entry {
	return slices.DeleteFunc(All(), func(e Entry) bool {
		return !e.usual && !(withOperations && e.IsOperation()) || e.Refusal(by) != ""
	})
}

// spelled returns a name outside the store with its parameters as the catalogue writes them.
func spelled(name string) string {
	base, specs := parameter.Base(name), []parameter.Spec{{Key: "active", Max: math.MaxInt32}}
	if values, err := parameter.Parse(name, specs); err == nil {
		return values.Name(base, specs)
	}
	return base + strings.ToLower(name[len(base):])
}

// ungated returns why the gate refuses the parameters of a workload of the store, or "".
func ungated(name string) string {
	if preset, _ := oltp.Find(parameter.Base(name)); preset == nil {
		return ""
	}
	l, err := oltp.Find(name)
	if err != nil {
		return "has an invalid parameter" // err would suggest others that the gate refuses too
	}
	if !slices.ContainsFunc(oltp.Gated(), func(g *oltp.Load) bool { return g.Name() == l.Name() }) {
		return notGated
	}
	return ""
}

func find(by Command, name string) ([]Entry, error) {
	if name == Every {
		return usual(by, by == Run), nil
	}
	if by == Gate {
		if why := ungated(name); why != "" {
			return nil, fmt.Errorf("workload %q %s; the gate takes only the parameters rows=%d and workers=%d",
				name, why, oltp.GateRows, oltp.GateWorkers)
		}
	}
	if l, err := oltp.Find(name); err != nil && store.Refusal(by) != "" {
		return []Entry{{group: store}}, nil // correct parameters would not help
	} else if err != nil {
		return nil, err
	} else if l != nil {
		if err := parameter.CheckPercents(name, l.Parameters()); err != nil {
			return nil, fmt.Errorf("workload %w", err)
		}
		return add(nil, store, l), nil
	}
	if strings.HasPrefix(name, Guarded+"/") {
		if by == Gate {
			return nil, fmt.Errorf("workload %q %s", name, notGated)
		}
		mixes, err := workload.Find(name)
		return add(nil, operations, mixes...), err
	}
	name = spelled(name)
	base := parameter.Base(name)
	other := func(e Entry) bool { return e.Name != name && parameter.Base(e.Name) != name }
	if found := slices.DeleteFunc(All(), other); len(found) > 0 {
		return found, nil
	}
	if found, err := findPatterns(name); found != nil || err != nil {
		return found, err
	}
	storeNames, _ := StoreParameters()
	family, keys := Names(func(e Entry) bool { return parameter.Base(e.Name) == base }), parameter.Keys(name)
	switch idle := base == "txn-snapshot" && slices.Equal(keys, []string{"active"}); {
	case idle && by == Gate:
		return nil, fmt.Errorf("workload %q is not among the gate's benchmarks: choose %s",
			name, format.List(family, "or"))
	case idle:
		mixes, err := workload.Find(name)
		return add(nil, defaults, mixes...), err
	case len(keys) > 0 && len(family) > 0:
		return nil, fmt.Errorf("unknown workload %q: choose %s; only %s take the parameters of the store",
			name, format.List(family, "or"), format.List(storeNames, "and"))
	case len(keys) > 0:
		name = base
	}
	known := Names(func(e Entry) bool { return e.Kind != measured.KindStore && e.Refusal(by) == "" })
	if store.Refusal(by) == "" {
		known = append(known, storeNames...)
	}
	if usage.Refusal(by) == "" {
		unlike := func(p string) bool { return !strings.HasPrefix(p, name) && format.EditDistance(name, p) > 2 }
		known = slices.Concat(known, []string{Patterns}, slices.DeleteFunc(PatternNames(), unlike))
	}
	return nil, format.CheckName("workload", name, known)
}

// PatternNames returns the names of the usage patterns, without their sizes.
func PatternNames() []string {
	return format.Distinct(patterns.All(), func(l workload.Load) string { return parameter.Base(l.Name()) })
}

// findPatterns returns all usage patterns, the sizes of one, or one size. It returns nil for any other name.
func findPatterns(name string) (found []Entry, err error) {
	var sizes []string
	for _, l := range patterns.All() {
		base := parameter.Base(l.Name())
		if name == Patterns || name == base || name == l.Name() {
			found = append(found, Entry{Name: l.Name(), Load: l, Kind: Facts(l).Kind, group: usage})
		} else if _, own := l.(*patterns.Load); own && base == parameter.Base(name) {
			sizes = append(sizes, l.Name())
		}
	}
	if found == nil && sizes != nil {
		return nil, fmt.Errorf("unknown workload %q: choose %s", name, format.List(sizes, "or"))
	}
	return found, nil
}

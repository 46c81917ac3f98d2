package compiled

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"golang.org/x/arch/x86/x86asm"
)

// storesOf returns the addresses of all copies of the nth StorePlain of a function, from 0.
func storesOf(t *testing.T, code []function, name string, nth int) []uint64 {
	byLine := map[int][]uint64{}
	for _, f := range code {
		for i, from := range f.plainStores() {
			if call := from[len(from)-1]; strings.HasSuffix(call.function, "/"+name) {
				byLine[call.line] = append(byLine[call.line], f[i].pc)
			}
		}
	}
	lines := slices.Sorted(maps.Keys(byLine))
	if nth >= len(lines) {
		t.Fatalf("%s has only %d plain stores", name, len(lines))
	}
	return byLine[lines[nth]]
}

// TestPausedKillsMutants removes one store from the machine code, as a compiler might. Each mutant gives correct
// answers to a single thread, so only a pause can show it.
func TestPausedKillsMutants(t *testing.T) {
	code, all := productCode(t), subjects()
	for _, m := range []struct {
		name, subject, function string
		store                   int
	}{
		{"no odd version in a commit", "sharded/shipped", "sharded.(*shard).moveBase", 0},
		{"no odd sequence number in a row", "epoch/store", "mvcc.(*chain[...]).publish", 0},
		{"no flag before the timestamp", "osic/small", "osic.(*session).Commit", 0},
		{"no state before the timestamp", "hekaton/small", "hekaton.(*session).Commit", 0},
	} {
		t.Run(m.name, func(t *testing.T) {
			of := all[slices.IndexFunc(all, func(s subject) bool { return s.name == m.subject })]
			s := search{omit: storesOf(t, code, m.function, m.store)}
			for _, p := range of.programs {
				if v := s.run(t, of, p); v != nil {
					if t.Log(v); v.paused == nil {
						t.Error("the mutant fails without a pause")
					}
					return
				}
			}
			t.Error("the mutant survives")
		})
	}
}

// TestPlainStoresComplains edits the decoded code of moveBase, which stores a version, a base and a version.
func TestPlainStoresComplains(t *testing.T) {
	callers, code := callersInSource(t), productCode(t)
	var stores [3][]uint64
	for n := range stores {
		stores[n] = storesOf(t, code, "sharded.(*shard).moveBase", n)
	}
	index := func(f function, n int) int {
		return slices.IndexFunc(f, func(in instruction) bool { return slices.Contains(stores[n], in.pc) })
	}
	k := slices.IndexFunc(code, func(f function) bool { return index(f, 0) >= 0 })
	a, b, c := index(code[k], 0), index(code[k], 1), index(code[k], 2)
	for _, m := range []struct {
		name, want string
		edit       func(f function) function
	}{
		{"deleted", "lacks", func(f function) function { return slices.Delete(f, a, a+1) }},
		{"merged", "lacks", func(f function) function { f[a].Op, f[a].MemBytes = x86asm.MOVUPS, 16; return f }},
		{"split", "lacks", func(f function) function { f[a].MemBytes = 4; return f }},
		{"reordered", "comes before", func(f function) function {
			return slices.Concat(f[:a], f[b:c], f[a:b], f[c:])
		}},
		{"unprotected", "lacks", func(f function) function { return slices.Delete(f, a+1, b) }},
	} {
		edited := slices.Clone(code)
		edited[k] = m.edit(slices.Clone(code[k]))
		if found := strings.Join(compare(callers, edited), "\n"); !strings.Contains(found, m.want) {
			t.Errorf("%s: the comparison finds %q, want %q", m.name, found, m.want)
		}
	}
	absent := append(callers, caller{"absent.go", 1, 3, []int{2}})
	if found := compare(absent, code); len(found) != 1 || !strings.Contains(found[0], "absent.go:2 is not in") {
		t.Errorf("a caller without machine code: the comparison finds %q", found)
	}
}

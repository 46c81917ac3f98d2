package progen

import (
	"slices"
	"strings"
	"testing"

	"xidlab/harness/explore"
)

func TestProgramsAreValidAndDistinct(t *testing.T) {
	for _, lacks := range [][]string{nil, {"Snapshot", "Begin", "Commit", "PeekNext"}, {"Pin", "Unpin"}, {"Retain", "RetainSnapshot", "Release", "OldestRequired", "PruneAborted"}} {
		has := func(operation string) bool { return !slices.Contains(lacks, operation) }
		for _, f := range Families {
			seen, texts := map[string]bool{}, f.Texts(has, 1)
			if len(texts) == 0 || !slices.Equal(texts, f.Texts(has, 1)) {
				t.Errorf("%s is empty, or does not repeat", f.Name)
			}
			for _, text := range texts {
				setup, threads, _ := strings.Cut(text, "; ")
				key := setup + strings.Join(slices.Sorted(strings.SplitSeq(threads, " || ")), "|")
				words := strings.FieldsFunc(text, func(r rune) bool { return strings.ContainsRune(" =(;", r) })
				if _, err := explore.Find(text); err != nil || seen[key] || len(slices.DeleteFunc(words, has)) > 0 {
					t.Fatalf("%s: %v; repeated: %v; the manager lacks %v", text, err, seen[key], lacks)
				}
				seen[key] = true
			}
		}
	}
}

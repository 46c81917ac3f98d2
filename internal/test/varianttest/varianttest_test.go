package varianttest

import (
	"slices"
	"testing"

	"xidlab/core"
	"xidlab/variants"
	"xidlab/variants/rwmutex"
)

func TestOnlyVariantsWithoutTheInterfaceAreSkipped(t *testing.T) {
	bare := variants.Variant{Name: "bare", New: func() core.Manager { return struct{ core.Manager }{rwmutex.New()} }}
	plain := []variants.Variant{bare, variants.All[0]}
	var names []string
	for _, v := range With[Guarded](t, plain, variants.SessionsOnly[:1]) {
		names = append(names, v.Name)
	}
	if want := []string{variants.All[0].Name, variants.SessionsOnly[0].Name}; !slices.Equal(names, want) {
		t.Errorf("got %q, want %q", names, want)
	}
	if alone := With[Guarded](t, plain); len(alone) != 1 || plain[0].Name != "bare" {
		t.Errorf("one list gives %d variants, and then starts with %q", len(alone), plain[0].Name)
	}
}

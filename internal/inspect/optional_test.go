package inspect

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"xidlab/internal/test/enginetest"
	"xidlab/variants"
)

type mistyped struct{}

func (mistyped) HorizonLag() bool      { return true }
func (mistyped) ListReaders() []uint64 { return nil }
func (*mistyped) MaxOpen() int         { return 1 }
func (mistyped) Clone()                {}
func (mistyped) Horizon() int          { return 0 }

func TestMistypedMethods(t *testing.T) {
	got := mistypedMethods(reflect.TypeFor[mistyped]())
	want := []string{"HorizonLag() bool, which", "MaxOpen only on a pointer", "ListReaders() []uint64, which"}
	if !slices.EqualFunc(got, want, strings.Contains) {
		t.Errorf("%q", got)
	}
	for _, v := range append(slices.Clip(Own), variants.Variant{New: enginetest.Options{Lists: true}.New}) {
		if got := mistypedMethods(designOf(v.Small()).Type()); got != nil {
			t.Errorf("%s: %q", v.Name, got)
		}
	}
}

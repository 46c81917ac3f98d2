package reach

import (
	"fmt"
	"strings"
	"testing"
)

// chain returns a package whose benchmark calls the symbol through n functions.
func chain(t *testing.T, n int, symbol string) *Change {
	t.Helper()
	var text strings.Builder
	text.WriteString("# m\nm.BenchmarkOther STEXT size=1\nm.BenchmarkX STEXT size=1\n")
	for i := range n {
		fmt.Fprintf(&text, "\trel 1+4 t=R_CALL m.f%d+0\nm.f%[1]d STEXT size=1\n", i)
	}
	fmt.Fprintf(&text, "\trel 1+4 t=R_CALL %s+0\n", symbol)
	listing, err := Parse(strings.NewReader(text.String()))
	if err != nil {
		t.Fatal(err)
	}
	return Compare("m", [2]Listing{listing, listing})
}

func TestOpenerOfASymbol(t *testing.T) {
	for symbol, want := range map[string]Opener{
		"os.ReadFile": {"m.f1", true}, "os.Stat": {"m.f1", false}, "os.NameOfALaterGo": {"m.f1", false},
		"golang.org/x/sys/unix.Fstatat": {"m.f1", false}, "runtime.cgocall": {"m.f1", false},
		"os.(*File).Write": {}, "type:*os.dirInfo": {}, "os.hostname": {}, "syscall.rawSyscallNoError": {}, "m/os.Open": {},
	} {
		c := chain(t, 2, symbol)
		if got, other := c.Opener("BenchmarkX"), c.Opener("BenchmarkOther"); got != want || other.Function != "" {
			t.Errorf("%s: got %+v and %+v, want %+v", symbol, got, other, want)
		}
	}
}

func TestEachBenchmarkCostsAConstant(t *testing.T) {
	allocations := func(n int) float64 {
		c := chain(t, n, "os.ReadFile")
		return testing.AllocsPerRun(2, func() {
			c.Opener("BenchmarkX")
			c.Reaches("BenchmarkX", nil)
		})
	}
	if small, large := allocations(1), allocations(1000); large > 2*small {
		t.Errorf("a further query allocates %v times in a large program, and %v times in a small one", large, small)
	}
}

func TestPackageOfALaterGoIsUnreviewed(t *testing.T) {
	if !Unreviewed("later", []string{"io", "os"}) || Unreviewed("later", []string{"io"}) || Unreviewed("crypto/rand", []string{"os"}) {
		t.Error("exactly an unknown package that imports os is unreviewed")
	}
}

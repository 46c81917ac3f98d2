package reach

//ci:skip-package race

import (
	"strings"
	"testing"
)

const listing = `go: downloading example.com/d v1.0.0
# m [m.test]
m.BenchmarkX STEXT size=2 args=0x8 locals=0x0
	0x0000 00000 (m.go:3)	CALL	m/a.F(SB)
	0x0000 e8 c3                                            ..
	rel 0+0 t=R_USEIFACE type:int+0
	rel 1+4 t=R_CALL m/a.F+0
	rel 5+4 t=R_CALL m/ab.F+0
	rel 9+4 t=R_PCREL m..stmp_1+8
	rel 13+4 t=R_CALL d.init.func1+0
m.BenchmarkY STEXT size=1
	rel 1+4 t=R_CALL m/a.F+0
m..stmp_1 SDATA static size=16
	rel 0+8 t=R_ADDR go:string."a SDATA size=1+2"+0
go:string."a SDATA size=1+2" SRODATA dupok size=16
	0x0000 61                                               a
# m/a
m/a.F STEXT size=10
	rel 1+4 t=R_CALL m/a.F+0
	rel 5+4 t=R_CALL m/a/b.F+0
m/a..inittask SNOPTRDATA size=16
	rel 8+8 t=R_ADDR m/a.init.0+0
m/a.init.0 STEXT size=20
# m/a/b
m/a/b.F STEXT size=30
# m/ab
m/ab.F STEXT size=40
	rel 1+4 t=R_CALL m/ab.F+0
m/ab.F STEXT dupok size=50
`

func TestReaches(t *testing.T) {
	for _, c := range []struct{ old, new, uncalled, want string }{
		{"m.go:3", "m.go:4", "", ""},
		{"stmp_1", "stmp_22", "", ""},
		{"type:int", "type:uint", "", ""},
		{"# m/ab\n", "# m/ab\nm/ab..inittask SNOPTRDATA size=8\n", "", ""},
		{"# m/ab\n", "# m/ab\nm/a/b.F STEXT size=30\n", "", ""},
		{"e8 c3", "e8 c4", "", "X"},
		{"stmp_1+8", "stmp_1+16", "", "X"},
		{"rel 9+4", "rel 10+4", "", "X"},
		{"R_PCREL", "R_ADDR", "", "X"},
		{"0x0000 61", "0x0000 62", "", "X"},
		{"init.func1", "init.func2", "", "X"},
		{"size=40", "size=41", "", "X"},
		{"size=50", "size=51", "", "X"},
		{"m.BenchmarkY", "m.BenchmarkZ", "", "Y"},
		{"size=30", "size=31", "", "XY"},
		{"size=20", "size=21", "", "init"},
		{"size=10", "size=11", "m/a", ""},
		{"size=30", "size=31", "m/a", ""},
		{"size=40", "size=41", "m/a", "X"},
		{"size=20", "size=21", "m/a", "init"},
	} {
		var sides [2]Listing
		for side, text := range []string{listing, strings.ReplaceAll(listing, c.old, c.new)} {
			var err error
			if sides[side], err = Parse(strings.NewReader(text)); err != nil || !strings.Contains(listing, c.old) {
				t.Fatalf("%+v: %v", c, err)
			}
		}
		change, got := Compare("m", sides), ""
		if itself, _ := change.Reaches("BenchmarkAbsent", nil); !itself {
			t.Error("a function without a symbol counts as unchanged")
		}
		for _, name := range []string{"X", "Y"} {
			if itself, initialization := change.Reaches("Benchmark"+name, strings.Fields(c.uncalled)); initialization {
				got = "init"
			} else if itself {
				got += name
			}
		}
		if got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestMarkersAndMethods(t *testing.T) {
	const listing = `# m
m.BenchmarkX STEXT size=1
	rel 0+0 t=MARKER type:m.T+0
	rel 1+4 t=R_PCREL type:m.T+0
type:m.T SRODATA size=32
	0x0000 08 00 00 00 00 00 00 00 01 00 01 00 10 00 00 00  ................
	rel 4+4 t=R_ADDROFF type:.importpath.m.+0
	rel 16+4 t=R_ADDROFF type:.namedata.M.+0
	rel 24+4 t=METHOD m.T.M+0
m.T.M STEXT size=2
`
	for _, c := range []struct {
		marker, method, old, new string
		want                     bool
	}{
		{"R_USETYPE", "R_METHODOFF", "size=2", "size=3", false},
		{"R_USETYPE", "R_METHODOFF", "01 00 01 00", "02 00 02 00", false},
		{"R_USETYPE", "R_METHODOFF", "0x0000 08", "0x0000 10", true},
		{"R_USETYPE", "R_METHODOFF", "00 10 00", "00 20 00", true},
		{"R_USETYPE", "26", "size=2", "size=3", true},
		{"R_USETYPE", "R_METHODOFF", "R_USETYPE", "R_USEIFACE", false},
		{"R_USEIFACE", "R_METHODOFF", "size=2", "size=3", true},
		{"R_USEIFACE", "R_METHODOFF", "01 00 01 00", "02 00 02 00", true},
		{"R_UNKNOWN", "R_METHODOFF", "size=2", "size=3", true},
		{"23", "26", "size=2", "size=3", true},
	} {
		text := strings.NewReplacer("MARKER", c.marker, "METHOD", c.method).Replace(listing)
		a, _ := Parse(strings.NewReader(text))
		b, err := Parse(strings.NewReader(strings.Replace(text, c.old, c.new, 1)))
		if got, _ := Compare("m", [2]Listing{a, b}).Reaches("BenchmarkX", nil); err != nil || got != c.want {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}

func TestFunctions(t *testing.T) {
	const listing = `# m
m.BenchmarkX STEXT size=1 funcid=0x0
	rel 1+4 t=R_CALL m.(*T).M+0
	rel 5+4 t=R_CALL m.Near+0
m.(*T).M STEXT dupok size=2 funcid=0x17
	rel 1+4 t=R_CALL m.T.M+0
m.T.M STEXT size=3 funcid=0x0
	rel 5+4 t=R_CALL os/exec.(*Cmd).Run+0
	rel 1+4 t=R_CALL m.Near+0
m.Near STEXT size=4 funcid=0x0
	rel 1+4 t=R_PCREL m..stmp_1+0
m..stmp_1 SRODATA size=5
m..inittask SNOPTRDATA size=16
	rel 8+8 t=R_ADDR m.init+0
m.init STEXT size=6 funcid=0x0
`
	for _, c := range []struct{ edits, want string }{
		{"stmp_1 stmp_2", ""},
		{"size=2 size=9", ""},
		{"size=5 size=9", "m.Near"},
		{"size=6 size=9", "m.init"},
		{"size=6 size=9 size=3 size=9", "m.T.M"},
		{"size=5 size=9 size=3 size=9", "m.T.M m.Near"},
		{"Near Other", "m.BenchmarkX m.Other m.T.M"},
		{"size=1 size=9 size=2 size=9 size=3 size=9 size=4 size=9 size=5 size=9", "m.BenchmarkX m.Near m.T.M"},
	} {
		a, _ := Parse(strings.NewReader(listing))
		b, _ := Parse(strings.NewReader(strings.NewReplacer(strings.Fields(c.edits)...).Replace(listing)))
		if got := Compare("m", [2]Listing{a, b}).Functions("BenchmarkX", nil); strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestUnknownLines(t *testing.T) {
	for _, text := range []string{
		"m.F STEXT size=1", "# m\n\t0x0000 c3  .", listing + "m.F STEXT bytes=1", listing + "m.go:3: a warning",
		listing + "\t0x0000 c3c3  ..", listing + "\t0x0000 c3", listing + "\treloc 1+4 t=R_CALL m.F+0",
		listing + "\trel 1+4 t=R_CALL m.F",
	} {
		if _, err := Parse(strings.NewReader(text)); err == nil {
			t.Errorf("%q is accepted", strings.TrimPrefix(text, listing))
		}
	}
}

// A large listing names the same targets many times. Only the first time may cost a name and its patterns.
func TestRepeatedTargetsCostLittle(t *testing.T) {
	const repeats, most = 1000, 8
	text := "# m\nm.F STEXT size=1\n" + strings.Repeat("\trel 1+4 t=R_PCREL type:m.T+0\n", repeats)
	each := testing.AllocsPerRun(1, func() {
		if _, err := Parse(strings.NewReader(text)); err != nil {
			t.Fatal(err)
		}
	}) / repeats
	if t.Log(each); each > most {
		t.Errorf("%.1f allocations for each relocation", each)
	}
}

package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

func goTestLines(name string, count, ns int) string {
	return strings.Repeat(fmt.Sprintf("Benchmark%s-2   \t    1000\t   %d ns/op\n", name, ns), count)
}

func goTestOutput(pkg, body string) string {
	return "goos: linux\ngoarch: amd64\npkg: " + pkg + "\ncpu: Zen\n" + body + "PASS\nok  \t" + pkg + "\t0.1s\n"
}

func TestCompareGoTest(t *testing.T) {
	t.Chdir(t.TempDir())
	x, y, sub := goTestLines("X", 10, 100), goTestLines("Y", 10, 100), strings.ReplaceAll
	p := func(body string) string { return goTestOutput("p", body) }
	base, slow := p(x), p(goTestLines("X", 10, 400))
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(sub(slow, "\n", "\r\n"))
	if err != nil {
		t.Fatal(err)
	}
	events := ""
	for i, piece := range strings.SplitAfter(slow, "\t") {
		const event = `{"Action":"output","Package":%q,"Output":%q}` + "\n"
		events += fmt.Sprintf(event+event, "p", piece, "q", strings.SplitAfter(goTestOutput("q", x), "\t")[i])
	}
	prefixed := regexp.MustCompile(`(?m)^`).ReplaceAllString
	q := goTestOutput("q", x)
	x1, x400 := goTestLines("X", 1, 100), goTestLines("X", 10, 400)
	data := func(count int, figures string) string {
		return "pkg: p\n" + strings.Repeat("BenchmarkX-2 1 "+figures+"\n", count)
	}
	stores := func(memory, disk string) string { return "store: memory\n" + memory + "store: disk\n" + disk }
	numbered := func(from int, text string) (all string) {
		for i := range 5 {
			all += sub(text, "#", fmt.Sprint(from+i))
		}
		return all
	}
	asEvents := func(text string) string {
		return fmt.Sprintf(`{"Action":"output","Package":"p","Output":%q}`+"\n"+`{"Action":"pass","Package":"p"}`+"\n", text)
	}
	printing := func(text, lines string) string { return p(sub(lines, "-2   \t", "-2   \t"+text+"\n")) }
	const exact, swapped = "Unit size assume=exact better=lower\n", `store=memory .* slower\nX-2 store=disk .* faster`
	const slower, twoPackages = `(?s)X-2 +100 +400 +4.00 +4.00 to 4.00 +10 +slower.*unpaired`, `p.X-2 .* slower\nq.X-2 .* same`
	for _, c := range []struct {
		name, a, b, flags string
		code              int
		want              string
	}{
		{"slower", base, slow, "", 1, slower},
		{"faster", slow, base, "", 0, ` faster\n`},
		{"within the margin", base, p(goTestLines("X", 10, 104)), "", 0, ` same\n`},
		{"-margin", base, p(goTestLines("X", 10, 104)), "-margin 2", 1, ` slower\n`},
		{"across the margin", base, p(goTestLines("X", 5, 102) + goTestLines("X", 5, 108)), "", 3, `higher -count`},
		{"one sample", base, p(goTestLines("X", 1, 400)), "", 3, `have 1; run go test with -count 10`},
		{"more rows need more samples", p(x + y), p(goTestLines("X", 4, 400) + y), "", 3, `need at least 5`},
		{"-row", p(x + y), p(goTestLines("X", 4, 400) + y), "-row ^X", 1, `1 of 1 benchmark cases`},
		{"-row without a match", base, base, "-row Z", 2, `no benchmark matches -row`},
		{"UTF-16 and CRLF", base, utf16, "", 1, slower},
		{"BOM and no header", "\ufeff" + x, slow, "", 1, slower + `.*machines may differ`},
		{"spaces", base, regexp.MustCompile(`[ \t]+`).ReplaceAllString(slow, " "), "", 1, slower},
		{"Print", base, "." + sub(slow, "-2   \t", "-2   \t.7"), "", 1, slower},
		{"Println", base, sub(slow, "-2   \t", "-2   \t1 2 x\ncpu: 5\npkg: z\n"), "", 1, slower},
		{"Print with -v", base, sub(slow, "BenchmarkX", "BenchmarkX\n..BenchmarkX"), "", 1, slower},
		{"printed # with -v", base, sub(slow, "BenchmarkX", "BenchmarkX\n#BenchmarkX"), "", 1, slower},
		{"comment", base, p(x + "# " + goTestLines("Y", 1, 5)), "", 0, ` same\n`},
		{"printed figures", base, sub(slow, "-2   \t", "-2   \t1 100 ns/op\n"), "", 3, `result without a name in B`},
		{"long line", base, strings.Repeat("x", 70000) + "\n" + slow, "", 1, slower},
		{"packages", goTestOutput("p", x) + goTestOutput("q", x), goTestOutput("q", x) + slow, "", 1, twoPackages},
		{"go test -json", base + goTestOutput("q", x), events, "", 1, twoPackages},
		{"truncated JSON", events, events + `{"Act`, "", 3, `B: damaged JSON event`},
		{"one side", p(x + y), p(x + sub(y, "Y", "Z\x1b")), "", 3, `Y-2 +only in A\nZ\\x1b-2 +only in B`},
		{"failure", base, p(x + "BenchmarkX-2 \t--- FAIL: BenchmarkX-2\n"), "", 3, `it failed in B`},
		{"failure before the header", base, "--- FAIL: BenchmarkY\n" + base, "", 3, `(?s)Y +only in B.*BenchmarkY failed`},
		{"skip", p(x + "--- SKIP: BenchmarkY\n"), p(x + "--- SKIP: BenchmarkY\n"), "", 3, `skipped in A`},
		{"panic", base, x + "BenchmarkX-2 \t0\tNaN ns/op\npanic: boom\n", "", 3, `(?s)no readable ns/op in B.*panic: boom`},
		{"build failure", base, base + "FAIL\tq [build failed]\n", "", 3, `q \[build failed`},
		{"truncated line", base, x + "BenchmarkX-2 \t1000\t10", "", 3, `no readable ns/op in B`},
		{"truncated run", base, strings.Split(base, "PASS")[0], "", 3, `may be truncated`},
		{"started only", base, x + "BenchmarkY\n", "", 3, `Y +only in B`},
		{"no time", base, p(goTestLines("X", 10, 0)), "", 3, `no readable ns/op in B`},
		{"allocations", sub(base, "op\n", "op\t0 B/op\t0 allocs/op\n"), sub(base, "op\n", "op\t8 B/op\t1 allocs/op\n"), "", 0, `(?s)0 → 8 +0 → 1.*Not compared: B/op, allocs/op`},
		{"other CPU", base, sub(base, "Zen", "M1"), "", 2, `cpu is "Zen" in A and "M1" in B; measure both`},
		{"two machines in a file", base, base + sub(base, "amd64", "arm64"), "", 2, `goarch`},
		{"other GOMAXPROCS", base, sub(base, "-2", "-8"), "", 2, `A has X-2, B has X-8.*-cpu`},
		{"-across", base, base, "-across", 2, `do not apply`},
		{"equal samples are not correlated", p(x + y), p(x + y), "", 0, `gate -pkg.\n$`},
		{"JSON array", base, "[" + sub(events, "}\n{", "},\n{") + "]", "", 2, `one JSON document`},
		{"CI logs", prefixed(base+q, "2026-03-02T10:00:00.1Z "), prefixed(events, "[10:00:00] "), "", 1, twoPackages},
		{"unknown prefix", base, prefixed(base, "app | "), "", 3, `B: lines start with an unknown prefix`},
		{"unknown prefix and packages", base, prefixed("pkg: p\n"+x+"pkg: q\n"+x, "app | "), "", 2, `unknown prefix: remove it.* has the line: app \| BenchmarkX`},
		{"key", p(stores(x, x400)), p(stores(x400, x)), "", 1, swapped},
		{"key between runs", stores(base, slow), stores(asEvents(slow), asEvents(base)), "", 1, swapped},
		{"key in a data file", stores(data(5, "1 ns/op"), data(5, "4 ns/op")), stores(data(5, "4 ns/op"), data(5, "1 ns/op")), "", 1, swapped},
		{"-row with a key", p(stores(x, x400)), p(stores(x400, x)), "-row store=disk", 0, `0 slower, 1 faster`},
		{"key differs between files", "commit: a\n" + base, "commit: b\n" + slow, "", 1, slower},
		{"key varies in one file", "store: disk\n" + base, stores(slow, base), "", 3, `disk .* same\nX-2 store=memory +only in B`},
		{"key is in one file", base, stores(slow, base), "", 2, `separated by store; to pool them`},
		{"cpu changes after the header", base, p(x + "cpu: M1\n" + x), "", 3, `cpu=M1 +only in B`},
		{"printed key describes runs", printing("store: memory", x) + printing("store: disk", x400), printing("store: memory", x400) + printing("store: disk", x), "", 1, swapped},
		{"printed key with -v", base, p("BenchmarkX\n" + numbered(0, "n: #\n"+x1)), "", 0, `pooled: n\.`},
		{"seeds", numbered(0, "seed: #\n"+p(x1)), numbered(5, "seed: #\n"+p(x1)), "", 0, `pooled: seed\.`},
		{"tool messages", base, numbered(0, "go: downloading m#\n"+p(x1+"done: #\n")), "", 0, ` 5 +same\n`},
		{"pkg before goos", base + q, "pkg: p\ngoos: linux\n" + x400 + "PASS\npkg: q\ngoos: linux\n" + x + "PASS\n", "", 1, twoPackages},
		{"sec/op and no PASS", base, "goos: linux\n" + data(10, "4e-07 sec/op"), "", 1, slower},
		{"no PASS", base, "goos: linux\n" + data(10, "100 ns/op"), "", 0, ` same\n`},
		{"truncated unit", base, data(10, "100 ns/op") + "BenchmarkX-2 1 100 ns/", "", 3, `no readable ns/op in B`},
		{"exact", exact + data(1, "100 size"), data(1, "130 size"), "", 1, `X-2 \(size\) +100 +130 +1.30 .* slower`},
		{"exact from zero", data(1, "0 B/op"), data(1, "8 B/op") + "Unit B/op assume=exact", "", 1, ` 0 +8 .* slower`},
		{"exact zeros", exact + data(1, "0 size"), data(1, "0 size"), "", 0, ` same\n`},
		{"negative", exact + data(1, "-1 size"), data(1, "-2 size"), "", 3, `no ratio`},
		{"exact but varying", exact + data(1, "1 size"), data(1, "1 size") + data(1, "2 size"), "", 3, `values vary`},
		{"no direction", "Unit size assume=exact\n" + data(1, "1 size"), data(1, "2 size"), "", 3, `add better=`},
		{"higher is better", "Unit MB/s better=higher\n" + data(5, "1 ns/op 2 MB/s"), data(5, "1 ns/op 1e6 B/s"), "", 1, `same\n.* 0.500 .* slower`},
		{"undeclared unit", data(5, "1 size"), data(5, "1 size"), "", 3, `Unit NAME better=lower`},
		{"unit on one side", "Unit z\x1b better=lower\n" + data(5, "100 ns/op 1 z\x1b"), base, "", 3, `no readable z\\x1b in B`},
		{"bad Unit line", base, "Unit size better=less\n" + base, "", 3, `cannot use a Unit line.* has the line: Unit size better=less\n`},
		{"Unit lines disagree", exact + base, "Unit size better=higher\n" + base, "", 3, `make the Unit lines agree`},
		{"prose", base, "Unit tests passed\n" + base, "", 0, ` same\n`},
		{"goos keeps the package", base + q, data(5, "400 ns/op") + "goos: linux\n" + x400 + "PASS\n" + q, "", 1, `q.X-2 .* same\n\n`},
		{"printed key agrees by chance", numbered(0, printing("n: #", x1)), numbered(0, printing("n: #", x1)), "", 0, `pooled: n\.`},
		{"empty", base, "", "", 2, `new.json: no benchmark results`},
	} {
		testfile.Write(t, "old.bench", c.a)
		testfile.Write(t, "new.json", c.b)
		args := append([]string{"compare", "old.bench", "new.json"}, strings.Fields(c.flags)...)
		code, out, log := command(t, args...)
		if code != c.code || !regexp.MustCompile(c.want).MatchString(out+log) || strings.Count(log, "\n") > 1 {
			t.Errorf("%s: exit code %d, want %d with %q:\n%s%s", c.name, code, c.code, c.want, out, log)
		}
		if c.code == exit.Usage {
			continue
		}
		var found compared
		code, out, _ = command(t, append(args, "-json")...)
		if err := json.Unmarshal([]byte(out), &found); err != nil || code != c.code || !found.GoTest || found.Paired || found.Lines[0].Package != "p" {
			t.Errorf("%s with -json: exit code %d, %v:\n%s", c.name, code, err, out)
		}
	}
}

func TestCompareRecognisesContent(t *testing.T) {
	run := recorded(t, "performance", 20, 100, 130)
	raw, err := os.ReadFile(run)
	if err != nil {
		t.Fatal(err)
	}
	text := goTestOutput("p", goTestLines("X", 10, 100))
	pipe := func(content string) string {
		if runtime.GOOS == "windows" {
			t.Log("Windows has no /dev/fd, so a file without an extension stands in for a pipe")
			file := filepath.Join(t.TempDir(), "3")
			testfile.Write(t, file, content)
			return file
		}
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { r.Close() })
		go func() {
			defer w.Close()
			w.WriteString(content)
		}()
		return fmt.Sprintf("/dev/fd/%d", r.Fd())
	}
	t.Chdir(t.TempDir())
	for name, content := range map[string]string{
		"run.txt": string(raw), "old.txt": text, "old.txt.json": string(raw), "stem": "", "stem.json": string(raw),
		"cut": string(raw[:100]), "alone.bench": "# xbench v1\n" + text,
	} {
		testfile.Write(t, name, content)
	}
	for _, c := range []struct {
		a, b string
		code int
		want string
	}{
		{"run.txt", pipe(string(raw)), exit.OK, "3 the same"},
		{"old.txt", pipe(text), exit.OK, "1 the same"},
		{"stem", "stem.bench", exit.OK, "3 the same"},
		{"old.txt", run, exit.Usage, "two files of one kind"},
		{"cut", run, exit.Usage, "cut is damaged"},
		{"alone.bench", run, exit.Usage, ".json file beside it"},
		{"a.txt", "b.txt", exit.Usage, "a.txt and b.txt are not files"},
	} {
		if code, out, log := command(t, "compare", c.a, c.b); code != c.code || !strings.Contains(out+log, c.want) {
			t.Errorf("%+v: exit code %d:\n%s%s", c, code, out, log)
		}
	}
}

package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// secret has white space, which a message must not fold.
const secret = "MADEUP  MADEUP-0123456789"

// wantOnlyInTheLog checks that the log has the whole secret and no other part of it, and that the rest has none.
func wantOnlyInTheLog(t *testing.T, log string, rest ...string) {
	t.Helper()
	masked := strings.ReplaceAll(log, secret, "***")
	if masked == log || strings.Contains(masked+strings.Join(rest, ""), "MADEUP") {
		t.Errorf("the log is:\n%s\nThe other outputs are:\n%s", log, strings.Join(rest, "\n"))
	}
}

func TestGateReportsQuoteNoProgram(t *testing.T) {
	testsize.Compiles(t)
	for name, c := range map[string]struct {
		files repotest.Files
		flags []string
	}{
		"compiler": {repotest.Files{"key.go": "package scratch\nvar _ []byte = `" + secret + "`"}, nil},
		"loader":   {repotest.Files{"key.go": "package scratch\nimport _ `embed`\n//go:embed `" + secret + "`\nvar key string"}, nil},
		"go.mod":   {repotest.Files{"go.mod": "module example.com/scratch\nrequire m.test/m \"" + secret + "\""}, nil},
		"git hook": {repotest.Files{".git/hooks/post-checkout": "#!/bin/sh\necho '" + secret + "'; exit 1"}, nil},
		"-with":    {repotest.Files{"go.mod": "module example.com/scratch\nrequire m.test/m \"" + secret + "\""}, []string{"-pkg=", "-with", "."}},
	} {
		t.Run(name, func(t *testing.T) {
			c.files.Write(t, inScratch(t))
			junit, summary := filepath.Join(t.TempDir(), "gate.xml"), filepath.Join(t.TempDir(), "summary.md")
			code, out, log := command(t, gateArgs(append(c.flags, "-json", "-junit", junit, "-summary", summary)...)...)
			if code != exit.Usage && code != exit.Environment {
				t.Errorf("exit code %d", code)
			}
			xml, _ := os.ReadFile(junit) // a run without a verdict has none
			wantOnlyInTheLog(t, log, out, string(xml), testfile.Read(t, summary))
		})
	}
}

func TestCompareQuotesLinesOnlyInTheLog(t *testing.T) {
	t.Chdir(t.TempDir())
	results := goTestOutput("p", goTestLines("X", 10, 100))
	testfile.Write(t, "a.txt", results)
	long := strings.Repeat("cannot connect; ", 20) + secret
	event := `{"Action":"output","Package":"p","Output":"BenchmarkX 1 1 ns/op\n"}` + "\n"
	for name, text := range map[string]string{
		"panic":           results + "panic: " + long + "\n",
		"only a panic":    "panic: " + long + "\n",
		"nothing shared":  goTestLines("Y", 1, 100) + "fatal error: " + long + "\n",
		"status":          results + "it said --- FAIL: " + secret + "\n",
		"package":         results + "FAIL\tp\t0.1s " + long + "\n",
		"nameless result": results + long + " 1\t5 ns/op\n",
		"Unit line":       results + "Unit size better=" + long + "\n",
		"event":           event + `{"Output":"` + long + "\n",
		"prefix":          long + " pkg: p\n" + long + " BenchmarkX 1 1 ns/op\n",
	} {
		for _, flags := range []string{"-json=false", "-json"} {
			t.Run(name+flags, func(t *testing.T) {
				testfile.Write(t, "b.txt", text)
				_, out, log := command(t, "compare", flags, "a.txt", "b.txt")
				wantOnlyInTheLog(t, log, out)
			})
		}
	}
}

package gotool_test

import (
	"strings"
	"syscall"
	"testing"

	"xidlab/internal/foreign"
	"xidlab/internal/gotool"
)

func TestRefusal(t *testing.T) {
	const fetch, download = "a.go:1:2: m@v1.0.0: ", "cannot be downloaded"
	for line, want := range map[string]string{
		"a.go:1:2: module lookup disabled by GOPROXY=off":                               download,
		fetch + `Get "https://p.test/m.zip": dial tcp: lookup p.test: no such host`:     download,
		fetch + `Get "https://p.test/m.zip": tls: failed to verify certificate`:         download,
		fetch + `read "https://p.test/m.zip": unexpected EOF`:                           download,
		fetch + "reading https://p.test/m.zip: 404 Not Found":                           download,
		fetch + "reading https://p.test/m.zip: 403 Forbidden":                           download,
		fetch + "reading http://p.test:3000/m.zip: 502 Bad Gateway":                     download,
		"\tfatal: unable to access 'https://g.test/m/': Could not resolve host: g.test": download,
		"xidlab/cli: /go/pkg/tool/linux_amd64/compile: signal: killed":                  "lacks memory",
		"write /cache/x.a: " + syscall.ENOSPC.Error():                                   syscall.ENOSPC.Error(),

		"a.go:1:2: cannot find module providing package p: module lookup disabled by GOPROXY=off": "",
		fetch + "reading https://p.test/m.mod: 404 Not Found":                                     "",
		"a.go:1:2: cannot find module providing package p: import lookup disabled by -mod=vendor": "",
		`a.go:1:2: cannot use "https://p.test" (untyped string constant) as int value`:            "",
	} {
		got := gotool.Refusal(foreign.New("go: downloading m v1.0.0\n" + line + "\nFAIL\n"))
		if (got == "") != (want == "") || !strings.Contains(got, want) || strings.Contains(got, ".test") {
			t.Errorf("of %q: %q, want %q", line, got, want)
		}
	}
}

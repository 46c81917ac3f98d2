package gotool_test

import (
	"errors"
	"strings"
	"testing"

	"xidlab/internal/gotool"
)

// TestComplaint: of what the go tool says, the line is shown that says what is wrong, and
// what to do if that is the next one.
func TestComplaint(t *testing.T) {
	for log, want := range map[string]string{
		"":                                    "exit status 1",
		"go: downloading x v1.0.0\n# a/b\n\n": "exit status 1",
		"# a/b\n./x.go:3:2: undefined: y\n./x.go:4:2: undefined: z\n":                          "./x.go:3:2: undefined: y",
		"x.go:4:2: missing go.sum entry for module providing package p; to add:\n\tgo get a\n": "x.go:4:2: missing go.sum entry for module providing package p; to add: go get a",
		"go: updates to go.mod needed:\n":                                                      "go: updates to go.mod needed:",
	} {
		if got := gotool.Complaint(log, errors.New("exit status 1")); got != want {
			t.Errorf("of %q: %q, want %q", log, got, want)
		}
	}
}

func TestComplaintAmongOtherLines(t *testing.T) {
	for _, c := range []struct{ log, want string }{
		{"warning: GOPATH set to GOROOT\ngo: finding module for package p\ngo: bad\n", "go: bad"},
		{"package a\n\timports b\n\timports a: import cycle not allowed\nFAIL\n", "package a imports b imports a: import cycle not allowed"},
		{"go: a@v1 requires\n\tb@v1: missing go.sum entry; to add it:\n\tgo mod download b\n", "go: a@v1 requires b@v1: missing go.sum entry; to add it: go mod download b"},
		{"x.c: In function 'f':\nx.c:1:2: warning: unused\n    1 | int a;\n      | ^\nx.c:2:2: error: no b\n", "x.c:2:2: error: no b"},
		{"/go/link: running gcc failed: exit status 1\ngcc -m64 -lz\nld: cannot find -lz\ncollect2: error: ld returned 1\n", "ld: cannot find -lz"},
	} {
		if got := gotool.Complaint(c.log, errors.New("exit status 1")); got != c.want {
			t.Errorf("of %q: %q, want %q", c.log, got, c.want)
		}
	}
}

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

		"a.go:1:2: cannot find module providing package p: module lookup disabled by GOPROXY=off": "",
		fetch + "reading https://p.test/m.mod: 404 Not Found":                                     "",
		"a.go:1:2: cannot find module providing package p: import lookup disabled by -mod=vendor": "",
		`a.go:1:2: cannot use "https://p.test" (untyped string constant) as int value`:            "",
	} {
		got := gotool.Refusal("go: downloading m v1.0.0\n" + line + "\n")
		if (got == "") != (want == "") || !strings.Contains(got, want) {
			t.Errorf("of %q: %q, want %q", line, got, want)
		}
	}
}

func TestFailureLine(t *testing.T) {
	for _, c := range []struct{ log, want string }{
		{"", ""},
		{"warning: old\nUpdating files: 5%\rerror: disk\nfatal: could not reset\nhint: retry\n", "error: disk"},
		{"start\nbad schema\nmake: *** [gen] Error 1\n", "bad schema (make: *** [gen] Error 1)"},
		{"start\npanic: boom\n\ngoroutine 1:\n\tx.go:3 +0x1\nexit status 2\n", "panic: boom (exit status 2)"},
	} {
		if got := gotool.FailureLine(c.log); got != c.want {
			t.Errorf("of %q: %q, want %q", c.log, got, c.want)
		}
	}
}

package main

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"testing/fstest"
)

func TestCheck(t *testing.T) {
	t.Setenv("GOOS", "windows")
	t.Setenv("GOARCH", "amd64")
	for code, want := range map[string]string{
		"func f() { g() }":                           "<nil>",
		"func f() { onLinux() }":                     "undefined: onLinux",
		"func f() { unused := 1 }":                   "unused",
		"//go:linkname f m.h\nfunc f()\nfunc h() {}": "<nil>",
		"func f()":            "f has no body",
		`import _ "m/absent"`: "m/absent",
	} {
		t.Chdir(t.TempDir())
		if err := os.CopyFS(".", fstest.MapFS{
			"go.mod":         {Data: []byte("module m\ngo 1.26")},
			"p/p.go":         {Data: []byte("package p\nfunc g() {}")},
			"p/p_linux.go":   {Data: []byte("package p\nfunc onLinux() {}")},
			"p/p_windows.go": {Data: []byte("package p\n" + code)},
		}); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(check()); !strings.Contains(got, want) {
			t.Errorf("%s: got %s, want %s", code, got, want)
		}
	}
}

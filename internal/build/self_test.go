package build

//ci:skip-package race

import (
	"runtime/debug"
	"testing"
)

func TestRecordedVersion(t *testing.T) {
	const vcs = "build\tvcs.revision=0123456789abcdef\nbuild\tvcs.modified=true\n"
	for text, want := range map[string]string{
		"mod\txidlab\tv1.2.3\t\n":                                             "v1.2.3",
		"mod\txidlab\t(devel)\t\n" + vcs:                                      "0123456789ab+",
		"mod\txidlab\tv0.0.0\n=>\thost/x.git\tv0.2.0\th1:\n":                  "v0.2.0",
		"mod\txidlab\tv0.0.0\n=>\t../x\t(devel)\t\n" + vcs:                    "",
		"mod\tuser\tv9.0.0\t\ndep\txidlab\tv0.0.0\n=>\th/x\tv0.2.0\th1:\n":    "v0.2.0",
		"mod\tuser\tv9.0.0\t\ndep\txidlab\tv0.0.0\n=>\t..\t(devel)\t\n" + vcs: "",
	} {
		info, err := debug.ParseBuildInfo(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := recordedVersion(info); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

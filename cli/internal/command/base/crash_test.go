package base

//ci:skip-package race

import (
	"path"
	"runtime"
	"strings"
	"testing"

	"xidlab/internal/build"
	"xidlab/internal/exit"
)

func TestOnlyAManagersCrashIsAViolation(t *testing.T) {
	const header, frame = "panic: x\n\ngoroutine 1 [running]:\n", "m/mine.New()\n\t/m/mine/mine.go:7 +0x1\n"
	designs := []build.Design{{Variant: "mine", ImportPath: "m/mine"}}
	_, file, _, _ := runtime.Caller(0)
	own := header + "xidlab/cli/internal/command.check()\n\t" + path.Dir(file) + "/check.go:7 +0x1\n"
	for crash, want := range map[string]int{header + frame: exit.Failed, header + "runtime.(*mcache).allocLarge(0x1)\n\tmcache.go:1\n" + frame: exit.Environment, own: exit.Environment} {
		if err := crashError(crash, designs); exit.Code(err) != want || want == exit.Failed && !strings.Contains(err.Error(), "mine crashed at /m/mine/mine.go:7 ") {
			t.Errorf("%v: exit code %d, want %d", err, exit.Code(err), want)
		}
	}
}

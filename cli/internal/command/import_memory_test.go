package command

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/prometheus/procfs"

	"xidlab/internal/test/testfile"
)

func TestMemoryLeft(t *testing.T) {
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, "meminfo"), "MemAvailable: 900 kB\nSwapFree: 100 kB\n")
	testfile.Write(t, filepath.Join(dir, "7", "status"), "VmSize:\t 30 kB\nVmData:\t 20 kB\n")
	if err := os.Symlink("7", filepath.Join(dir, "self")); err != nil {
		t.Skipf("this system cannot imitate /proc: %v", err)
	}
	proc, err := procfs.NewFS(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		address, data string
		kiB           uint64
	}{{"unlimited", "unlimited", 1000}, {"102400", "unlimited", 70}, {"unlimited", "102400", 80}, {"1024", "unlimited", 0}} {
		const limits = "Limit  Soft Limit  Hard Limit  Units\nMax address space  %s  unlimited  bytes\nMax data size  %s  unlimited  bytes\n"
		testfile.Write(t, filepath.Join(dir, "7", "limits"), fmt.Sprintf(limits, c.address, c.data))
		if got := memoryLeft(proc); got != c.kiB<<10 {
			t.Errorf("%+v: %d", c, got)
		}
	}
}

package importcmd

//ci:skip-package race

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"xidlab/cli/internal/render"
	"xidlab/harness/trace/pglog"
	"xidlab/internal/test/testfile"
)

// A tickingReader makes the import show its progress before the end of the input.
type tickingReader struct{ ticks chan<- time.Time }

func (r tickingReader) Read([]byte) (int, error) {
	later := time.Now().Add(time.Hour)
	r.ticks <- later
	r.ticks <- later // it is taken once the first has been shown, and comes too soon for another line
	return 0, io.EOF
}

func TestImportShowsProgress(t *testing.T) {
	var shown strings.Builder
	ticks := make(chan time.Time)
	log := testfile.Read(t, "../../../../harness/trace/pglog/testdata/reference.csv")
	stdin := io.MultiReader(strings.NewReader(log), tickingReader{ticks})
	_, _, err := importLogs(t.Context(), pglog.Options{Stdin: stdin}, []string{"-"}, render.NewProgress(&shown), ticks)
	if _, line, _ := strings.Cut(shown.String(), "  "); err != nil || line != "0 MB  reading standard input\n" {
		t.Errorf("%q, %v", &shown, err)
	}
}

func TestMemoryLeft(t *testing.T) {
	dir := t.TempDir()
	testfile.Write(t, filepath.Join(dir, "meminfo"), "MemAvailable: 900 kB\nSwapFree: 100 kB\n")
	testfile.Write(t, filepath.Join(dir, "7", "status"), "VmSize:\t 30 kB\nVmData:\t 20 kB\n")
	self := filepath.Join(dir, "self")
	err := os.Symlink("7", self)
	if err == nil {
		_, err = os.Readlink(self) // Wine reports success, but makes no link
	}
	if err != nil {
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

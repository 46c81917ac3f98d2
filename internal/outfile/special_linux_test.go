package outfile

import (
	"errors"
	"fmt"
	"io"
	"os"
	"syscall"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

func TestALinkStandsForItsTarget(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "a/b/log", "text")
	err := errors.Join(os.Symlink("a/b", "b"), os.Symlink("../t", "b/link"), os.Symlink("b/log", "to-log"), os.Symlink("a/t", "to-t"))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{aTrace, anotherTrace} { // the target is missing at first
		if err := Trace.Write("b/link", []byte(text)); err != nil || testfile.Read(t, "a/t") != text {
			t.Errorf("%q: %v", text, err)
		}
	}
	if err := Trace.Write("to-log", nil); exit.Code(err) != exit.Usage {
		t.Errorf("a link to a log: %v", err)
	}
	if err := Trace.Remove("to-t"); err != nil {
		t.Error(err)
	}
	if _, err := os.Stat("a/t"); err == nil {
		t.Error("the target is left")
	}
	for _, link := range []string{"b/link", "to-log", "to-t"} {
		if _, err := os.Readlink(link); err != nil {
			t.Error(err)
		}
	}
}

func TestAPipeIsWrittenInPlace(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := syscall.Mkfifo("pipe", 0o600); err != nil {
		t.Fatal(err)
	}
	if data, err := Trace.Read("pipe"); data != nil || err != nil {
		t.Errorf("read %q, %v", data, err)
	}
	r, err := os.OpenFile("pipe", os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	if err := errors.Join(Trace.Truncate("pipe", 0), Trace.Remove("pipe"), Trace.Write("pipe", []byte(aTrace))); err != nil {
		t.Fatal(err)
	}
	if data, err := io.ReadAll(r); string(data) != aTrace {
		t.Errorf("the reader got %q, %v", data, err)
	}
}

func TestRedirectedStandardOutputKeepsItsText(t *testing.T) {
	t.Chdir(t.TempDir())
	log, err := os.Create("log")
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	old := os.Stdout
	os.Stdout = log
	defer func() { os.Stdout = old }()
	link := fmt.Sprint("/dev/fd/", log.Fd())
	fmt.Print("before ")
	err = errors.Join(JUnit.Remove(link), JUnit.Write(link, []byte("report")))
	fmt.Print(" after")
	if text := testfile.Read(t, "log"); err != nil || text != "before report after" {
		t.Errorf("%q, %v", text, err)
	}
	if err := JUnit.Check("log"); exit.Code(err) != exit.Usage {
		t.Errorf("the log by its own name: %v", err)
	}
}

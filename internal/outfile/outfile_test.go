package outfile

import (
	"io"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/test/testfile"
)

const aTrace, anotherTrace = "xidtrace\x01a", "xidtrace\x01b"

func TestNoMethodChangesAnotherKind(t *testing.T) {
	t.Chdir(t.TempDir())
	testfile.Write(t, "log", "text")
	nothing := func(io.Writer) error { return nil }
	for _, path := range []string{"log", "."} {
		_, appended := Trace.Append(path)
		_, read := Trace.Read(path)
		for i, err := range []error{
			appended, read, Trace.Write(path, nil), Trace.Replace(path, nothing), Trace.Create(path, nothing),
			Trace.WritePerm(path, 0o600, nothing), Trace.Truncate(path, 0),
		} {
			if exit.Code(err) != exit.Usage {
				t.Errorf("%s, method %d: %v", path, i, err)
			}
		}
		if err := Trace.Remove(path); err != nil {
			t.Error(err)
		}
	}
	if text := testfile.Read(t, "log"); text != "text" {
		t.Errorf("the log became %q", text)
	}
}

func TestEmptyAndOwnFilesAreReplaced(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, old := range []string{"", aTrace} {
		testfile.Write(t, "t", old)
		if err := Trace.Write("t", []byte(anotherTrace)); err != nil || testfile.Read(t, "t") != anotherTrace {
			t.Errorf("over %q: %v", old, err)
		}
	}
}

func TestAnInputIsRefusedWhateverItsKind(t *testing.T) {
	t.Chdir(t.TempDir())
	for _, text := range []string{"", aTrace} {
		testfile.Write(t, "t", text)
		if err := Trace.Check("t", "missing", "./t"); exit.Code(err) != exit.Usage {
			t.Errorf("%q: %v", text, err)
		}
	}
}

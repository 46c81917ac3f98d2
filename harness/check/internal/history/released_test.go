package history

import (
	"archive/zip"
	"bytes"
	"errors"
	"io"
	"os"
	"testing"

	"xidlab/internal/test/testfile"
)

func TestReleasedFilesOpenWhole(t *testing.T) {
	for _, c := range []struct {
		release, read, want string
		write               func(*History, io.Writer) error
	}{
		{"8fed4c3", "every.history", "every.txt", (*History).WriteText},
		{"8fed4c3", "every.txt", "every.history", (*History).WriteBinary},
		{"9177428", "failed.history", "failed.history", (*History).WriteBinary},
	} {
		archive, err := zip.OpenReader("../../../../cli/internal/compat/testdata/" + c.release + ".zip")
		if err != nil {
			t.Fatal(err)
		}
		dir := t.TempDir() + "/"
		if err := errors.Join(os.CopyFS(dir, archive), archive.Close()); err != nil {
			t.Fatal(err)
		}
		h, err := ReadFile(dir + c.read)
		if err != nil {
			t.Fatal(err)
		}
		var got bytes.Buffer
		if err := c.write(h, &got); err != nil || got.String() != testfile.Read(t, dir+c.want) {
			t.Errorf("%s of %s does not give %s (%v):\n%s", c.read, c.release, c.want, err, &got)
		}
	}
}

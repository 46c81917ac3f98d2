package textfile

//ci:skip-package race

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

func read(data string) (string, error) {
	r, err := NewReader(strings.NewReader(data))
	if err != nil {
		return "", err
	}
	defer r.Close()
	text, err := io.ReadAll(io.LimitReader(r, 1<<20))
	return string(text), err
}

// The files hold the output of seq 300, compressed by each format's own command.
var compressed = []string{"testdata/lines.gz", "testdata/lines.bz2", "testdata/lines.zst", "testdata/lines.xz"}

func TestCompressed(t *testing.T) {
	var want strings.Builder
	for i := range 300 {
		fmt.Fprintln(&want, i+1)
	}
	for _, name := range compressed {
		data := testfile.Read(t, name)
		for _, copies := range []int{1, 2} {
			if got, err := read(strings.Repeat(data, copies)); err != nil || got != strings.Repeat(want.String(), copies) {
				t.Errorf("%s, %d times: %d bytes, %v", name, copies, len(got), err)
			}
		}
		for n := 10; n < len(data); n++ {
			if n > 30 && n < len(data)-40 && n%16 != 0 {
				continue
			}
			if _, err := read(data[:n]); !errors.Is(err, io.ErrUnexpectedEOF) {
				t.Errorf("%s, cut off after %d of %d bytes: %v", name, n, len(data), err)
			}
		}
	}
}

func TestEncodings(t *testing.T) {
	for data, want := range map[string]string{
		"": "", "é\n": "é\n", "BZh is text": "BZh is text", "\xe9 stays": "\xe9 stays",
		"\xef\xbb\xbf\xe9": "\xe9", "\xef\xbb\xbfé\n": "é\n", "\xff\xfe\xe9\x00\n\x00": "é\n", "\xfe\xff\x00\xe9\x00\n": "é\n",
	} {
		if got, err := read(data); got != want || err != nil {
			t.Errorf("%q: got %q, %v, want %q", data, got, err, want)
		}
	}
}

func TestRefusals(t *testing.T) {
	for data, want := range map[string]string{
		testfile.Read(t, "testdata/wide.xz"):  "limit of 128 MiB",
		testfile.Read(t, "testdata/wide.zst"): "limit of 128 MiB",
	} {
		if _, err := read(data); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

// Package textfile reads text as users store it: compressed, with a byte order mark, or
// as the UTF-16 that a redirection in Windows PowerShell writes.
package textfile

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/zstd"
	"github.com/ulikunitz/xz"
	"golang.org/x/text/encoding/unicode"
)

// MaxWindow limits the memory that a zstd window or an xz dictionary may ask for. It is
// the default limit of the zstd command, and twice what xz -9 needs.
const MaxWindow = 128 << 20

var errWindow = fmt.Errorf("the compression window exceeds the limit of %d MiB; decompress the file first", MaxWindow>>20)

// NewReader returns the text in r. It recognises gzip, bzip2, zstd and xz by their first
// bytes. Input that is cut off gives [io.ErrUnexpectedEOF]. Close does not close r.
func NewReader(r io.Reader) (io.ReadCloser, error) {
	raw, err := decompress(bufio.NewReaderSize(r, 1<<16))
	if err != nil {
		return nil, err
	}
	text := bufio.NewReaderSize(&sticky{r: raw}, 1<<16)
	head, _ := text.Peek(tarMagicAt + len("ustar")) // a later Read returns the error
	if name := archive(head); name != "" {
		raw.Close()
		return nil, fmt.Errorf("this is %s, not text; unpack it first", name)
	}
	var decoded io.Reader = text
	switch {
	case bytes.HasPrefix(head, []byte("\xef\xbb\xbf")):
		text.Discard(3)
	case bytes.HasPrefix(head, []byte("\xff\xfe")), bytes.HasPrefix(head, []byte("\xfe\xff")):
		decoded = unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().Reader(text)
	}
	return struct {
		io.Reader
		io.Closer
	}{decoded, raw}, nil
}

// A sticky reader repeats its first error, which bufio reports only once.
type sticky struct {
	r   io.Reader
	err error
}

func (s *sticky) Read(p []byte) (n int, err error) {
	if s.err == nil {
		n, s.err = s.r.Read(p)
		if errors.Is(s.err, zstd.ErrWindowSizeExceeded) || errors.Is(s.err, zstd.ErrDecoderSizeExceeded) {
			s.err = fmt.Errorf("zstd: %w", errWindow)
		}
	}
	return n, s.err
}

func decompress(b *bufio.Reader) (io.ReadCloser, error) {
	head, err := b.Peek(64)
	if err != nil && err != io.EOF {
		return nil, err
	}
	has := func(at int, magic string) bool { return len(head) >= at && bytes.HasPrefix(head[at:], []byte(magic)) }
	switch {
	case has(0, "\x1f\x8b"):
		z, err := gzip.NewReader(b)
		if err != nil {
			return nil, headerError("gzip", err)
		}
		return z, nil
	case has(0, "BZh") && (has(4, "1AY&SY") || has(4, "\x17rE8P\x90")): // a block, or the end
		return io.NopCloser(bzip2.NewReader(b)), nil
	case has(0, "\x28\xb5\x2f\xfd"), has(1, "\x2a\x4d\x18") && head[0]>>4 == 5: // a frame, or a skippable one
		z, err := zstd.NewReader(b, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxWindow(MaxWindow), zstd.WithDecoderMaxMemory(MaxWindow))
		if err != nil {
			return nil, headerError("zstd", err)
		}
		return z.IOReadCloser(), nil
	case has(0, "\xfd7zXZ\x00"):
		if xzDictionary(head) > MaxWindow {
			return nil, headerError("xz", errWindow)
		}
		end := &xzEnd{r: b}
		z, err := xz.NewReader(bufio.NewReader(end))
		if err != nil {
			return nil, headerError("xz", err)
		}
		return io.NopCloser(xzReader{z, end}), nil
	}
	return io.NopCloser(b), nil
}

func headerError(format string, err error) error {
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return fmt.Errorf("%s: %w", format, err)
}

const tarMagicAt = 257

// archive names the container that starts with head, if any.
func archive(head []byte) string {
	switch {
	case bytes.HasPrefix(head, []byte("PK\x03\x04")):
		return "a zip archive"
	case bytes.HasPrefix(head, []byte("\x04\x22\x4d\x18")):
		return "lz4 data"
	case bytes.HasPrefix(head, []byte("7z\xbc\xaf")):
		return "a 7z archive"
	case bytes.HasPrefix(head, []byte("\x1f\x8b")):
		return "gzip data compressed again"
	case len(head) > tarMagicAt && head[tarMagicAt-1] == 0 && bytes.HasPrefix(head[tarMagicAt:], []byte("ustar")):
		return "a tar archive"
	}
	return ""
}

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
	"golang.org/x/text/transform"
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
	return struct {
		io.Reader
		io.Closer
	}{transform.NewReader(explained{raw}, unicode.BOMOverride(transform.Nop)), raw}, nil
}

// An explained reader gives the remedy for a zstd window above the limit.
type explained struct{ io.Reader }

func (e explained) Read(p []byte) (int, error) {
	n, err := e.Reader.Read(p)
	if errors.Is(err, zstd.ErrWindowSizeExceeded) || errors.Is(err, zstd.ErrDecoderSizeExceeded) {
		err = fmt.Errorf("zstd: %w", errWindow)
	}
	return n, err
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

// Package limit has the limits on input files, which docs/measuring.md lists. The worst file within them fits into 2
// GiB.
package limit

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"sync"
)

// A Limit bounds one cause of a reader's memory.
type Limit struct {
	Most  int64
	unit  string
	grows bool // Most counts once for each 2 GiB of available memory, so that a large machine reads large files
}

var (
	Bytes        = Limit{64 << 20, "bytes after decompression", true}
	SmallBytes   = Limit{4 << 20, "bytes after decompression", false}
	Line         = Limit{1 << 20, "bytes in a line", false}
	Lines        = Limit{400_000, "lines", true}
	Settings     = Limit{1_000_000, "configuration values that differ between the samples of a benchmark", false}
	Objects      = Limit{500_000, "JSON objects", true}
	Values       = Limit{6_000_000, "values", true}
	Transactions = Limit{2_000_000, "transactions, operations and named values", true}
	Scanned      = Limit{4_000_000, "keys that scans cover", true}
	TraceRecords = Limit{4_000_000, "sessions, objects and operations", true}
	Window       = Limit{192 << 20, "bytes for the operations that must be checked together", true}
)

var ErrExceeded = errors.New("exceeds the limit")

// Memory returns the available memory, or 0 if it is unknown. The command sets it, so that a test with xidtest
// does not compile the libraries for that.
var Memory = func() int64 { return 0 }

var growth = sync.OnceValue(func() int64 { return max(cmp.Or(Memory(), 16<<30)>>31, 1) })

// Check returns an error if n exceeds the limit.
func (l Limit) Check(n int64) error {
	if l.grows {
		l.Most *= growth()
	}
	if n <= l.Most {
		return nil
	}
	return fmt.Errorf("the file %w of %d %s; if it is the right file, shorten it, or see docs/measuring.md", ErrExceeded, l.Most, l.unit)
}

// Reader returns a reader that fails once r has given more bytes than the limit.
func (l Limit) Reader(r io.Reader) io.Reader { return &reader{r: r, limit: l} }

type reader struct {
	r     io.Reader
	limit Limit
	n     int64
}

func (r *reader) Read(p []byte) (int, error) {
	n, err := r.r.Read(p)
	r.n += int64(n)
	if err := r.limit.Check(r.n); err != nil {
		return 0, err
	}
	return n, err
}

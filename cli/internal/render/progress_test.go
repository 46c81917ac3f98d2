package render

import (
	"bytes"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"xidlab/internal/test/testtext"
)

func TestProgressFitsTheTerminal(t *testing.T) {
	var out bytes.Buffer
	p := &Progress{w: &out, columns: 40}
	p.show(1, 2, time.Minute, strings.Repeat("long/", 20))
	p.Clear()
	for _, line := range strings.Split(out.String(), "\r") {
		if n := utf8.RuneCountInString(line); n >= 40 {
			t.Errorf("%d columns: %q", n, line)
		}
	}
	testtext.Contains(t, out.String(), "50%")
}

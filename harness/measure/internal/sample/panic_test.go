package sample

import (
	"strings"
	"testing"
)

func TestPanicNamesItsLine(t *testing.T) {
	defer func() {
		if err := panicError(recover()); !strings.HasSuffix(err.Error(), "(panic_test.go:14)") {
			t.Error(err)
		}
	}()
	t.Log(t.Name()[100])
}

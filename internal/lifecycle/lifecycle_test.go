package lifecycle

import (
	"testing"
	"testing/synctest"
	"time"

	"xidlab/core"
)

type closing struct {
	core.Manager
	close func()
}

func (c closing) Close() { c.close() }

func TestCloseMayPanicOrBlock(t *testing.T) {
	defer blocking.Clear()
	synctest.Test(t, func(t *testing.T) {
		began, calls, end := time.Now(), make(chan bool, 3), make(chan bool)
		defer close(end)
		Close(nil)
		Close(closing{close: func() { calls <- true; panic("open transactions") }})
		for range 2 {
			Close(closing{close: func() { calls <- true; <-end }})
		}
		if synctest.Wait(); len(calls) != 3 || time.Since(began) != patience {
			t.Errorf("%d calls in %v", len(calls), time.Since(began))
		}
	})
}

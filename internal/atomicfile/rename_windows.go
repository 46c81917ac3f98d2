package atomicfile

import (
	"errors"
	"os"
	"time"

	"golang.org/x/sys/windows"
)

// A virus scanner or an indexer opens a new file for a moment. The go command waits as long for them.
const patience, pause = 2 * time.Second, 20 * time.Millisecond

// rename retries while either file may be open. Windows reports an open target as it does a missing permission.
func rename(from, to string, sleep func(time.Duration)) error {
	for waited := time.Duration(0); ; waited += pause {
		err := os.Rename(from, to)
		held := errors.Is(err, windows.ERROR_ACCESS_DENIED) || errors.Is(err, windows.ERROR_SHARING_VIOLATION)
		if !held || waited >= patience {
			return err
		}
		sleep(pause)
	}
}

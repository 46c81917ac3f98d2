// Package cases has benchmarks as ordinary repositories have them. They report fixed times.
package cases

import (
	"os"
	"testing"
	"time"
)

// changed is true in the working tree, which has a data file that the base lacks.
var changed = func() bool {
	_, err := os.Stat("data.bin")
	return err == nil
}()

// takes reports the ns/op of this side.
func takes(b *testing.B, base, work float64) {
	if changed {
		base = work
	}
	b.ReportMetric(base, "ns/op")
	b.ReportMetric(0, "B/op")
	b.ReportMetric(0, "allocs/op")
}

func same(b *testing.B) { takes(b, 1e4, 1e4) }

// tick advances the gate's clock, which is the size of a file in seconds.
func tick(seconds int) {
	f, err := os.OpenFile(os.Getenv("CASES_CLOCK"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		panic(err)
	}
	defer f.Close()
	if _, err := f.Write(make([]byte, seconds)); err != nil {
		panic(err)
	}
}

func TestMain(m *testing.M) {
	switch os.Getenv("CASES_MAIN") {
	case "slow":
		tick(3)
	case "busy": // the gate counts this time as that of other programs
		changed = false
		tick(1000)
	case "hangs":
		for changed {
			tick(1)
			time.Sleep(time.Millisecond)
		}
	case "fails":
		println("no database")
		os.Exit(1)
	case "returns":
		if changed {
			println("no docker")
			return
		}
	}
	m.Run()
}

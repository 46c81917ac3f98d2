package cases

import (
	"fmt"
	"log"
	"os"
	"runtime"
	"testing"
	"time"
)

func BenchmarkHealthy(b *testing.B) { same(b) }

func BenchmarkPrint(b *testing.B) {
	fmt.Print(".")
	takes(b, 1e4, 4e4)
}

func BenchmarkPrintln(b *testing.B) {
	fmt.Println("BenchmarkFake 1 2 ns/op\n--- SKIP: BenchmarkPrintln\nPASS")
	b.Log("a message")
	same(b)
}

func BenchmarkSleep(b *testing.B) {
	if changed && b.N > 100 {
		b.Fatal("the iterations of the base would take minutes")
	}
	takes(b, 250, 5e6)
}

func BenchmarkRoute(b *testing.B) {
	b.Run("/users", same)
	b.Run("/users/1", func(b *testing.B) { takes(b, 1e4, 2e4) })
}

func BenchmarkBytes(b *testing.B) {
	takes(b, 1e4, 1200)
	b.ReportMetric(8208, "B/op")
	if changed {
		b.ReportMetric(8216, "B/op")
	}
}

func BenchmarkData(b *testing.B) {
	if !changed {
		b.Skip("no data.bin")
	}
	b.Run("small", same)
}

func BenchmarkTwin(b *testing.B) { takes(b, 1e4, 4e4) }

func BenchmarkGlob(b *testing.B) {
	b.Run("empty", same)
	if changed {
		b.Run("file=data.bin", same)
	}
}

func BenchmarkSkips(b *testing.B) { b.Skip("no GPU") }

func BenchmarkRenamed(b *testing.B) { b.Run(fmt.Sprint(changed), same) }

func BenchmarkBroken(b *testing.B) {
	b.Run("panics", func(b *testing.B) {
		log.Print("connecting")
		if changed {
			panic("no route")
		}
		same(b)
	})
	b.Run("base", func(b *testing.B) {
		if !changed {
			b.Log("loading")
			b.Fatal("bad checksum")
		}
		same(b)
	})
	b.Run("hangs", func(b *testing.B) {
		for changed {
			tick(1)
			time.Sleep(time.Millisecond)
		}
		same(b)
	})
	b.Run("exits", func(*testing.B) { os.Exit(0) })
	b.Run("late", func(b *testing.B) {
		if changed && b.N > 1 {
			panic("second iteration")
		}
		same(b)
	})
	b.Run("sound", same)
}

var procs = runtime.GOMAXPROCS(0)

func BenchmarkProcs(b *testing.B) { b.Run(fmt.Sprint("procs=", procs), same) }

func BenchmarkNumCPU(b *testing.B) { b.Run(fmt.Sprint("cpus=", runtime.NumCPU()), same) }

func BenchmarkMutex(b *testing.B) {
	if b.N == 1 {
		b.RunParallel(func(pb *testing.PB) {
			for pb.Next() {
			}
		})
	}
	takes(b, 1e4, 1e4*float64(procs))
}

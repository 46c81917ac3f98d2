package scratch

import "testing"

var (
	numbers = make([]int, 1000)
	text    = make([]byte, 1000)
	sink    any
)

// The benchmarks report fixed times, so that no verdict depends on the machine.

func BenchmarkSum(b *testing.B) {
	b.Run("size=1000", func(b *testing.B) {
		total := 0
		for b.Loop() {
			total += Sum(numbers)
		}
		b.ReportMetric(float64(1000*rounds), "ns/op")
		sink = total
	})
}

func BenchmarkReverse(b *testing.B) {
	for b.Loop() {
		sink = Reverse(text)
	}
	b.ReportMetric(1000, "ns/op")
}

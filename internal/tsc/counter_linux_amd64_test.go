package tsc

import "testing"

func useFence(t testing.TB, f fence) {
	before := readFence
	t.Cleanup(func() { readFence = before })
	readFence = f
}

// Both sequences run on any processor. On one CPU, their readings ascend when interleaved.
func TestBothFencesReadTheCounter(t *testing.T) {
	useFence(t, lfence)
	err := runOn(allowedAtStart.members()[0], func(read func() uint64) {
		last := read()
		for i := range 100 {
			readFence = []fence{mfenceLfence, lfence}[i%2]
			now := read()
			if now == 0 || now < last {
				t.Errorf("fence %d read %d after %d", readFence, now, last)
			}
			last = now
		}
	})
	if err != nil {
		t.Skip(err)
	}
}

func BenchmarkRead(b *testing.B) {
	for f, name := range []string{mfenceLfence: "mfence+lfence", lfence: "lfence"} {
		b.Run(name, func(b *testing.B) {
			useFence(b, fence(f))
			for b.Loop() {
				read()
			}
		})
	}
}

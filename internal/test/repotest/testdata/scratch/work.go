// Package scratch is a module of somebody else's.
package scratch

// rounds is how often Sum does its work. To change it moves no code.
var rounds = 1

// Sum adds up the numbers.
func Sum(numbers []int) (sum int) {
	for range rounds {
		sum = 0
		for _, n := range numbers {
			sum += n
		}
	}
	return sum
}

// Reverse returns a copy of the text, last byte first.
func Reverse(text []byte) []byte {
	out := make([]byte, len(text))
	for i, c := range text {
		out[len(text)-1-i] = c
	}
	return out
}

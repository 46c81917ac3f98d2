package format

import "fmt"

// Reach describes how far the scale check went.
func Reach(workers, readers, age int) string {
	return fmt.Sprintf("%d workers, %d open readers and a reader %s commits old", workers, readers, Compact(age))
}

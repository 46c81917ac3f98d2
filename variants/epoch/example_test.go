package epoch_test

import (
	"fmt"

	"xidlab/core"
	"xidlab/variants/epoch"
)

// A reader keeps seeing a deleted row, and the vacuum may remove the row only after that reader.
func Example() {
	m := epoch.New()

	row := core.Version{Xmin: m.Begin()} // insert a row
	fmt.Println(m.Commit(row.Xmin))      // <nil>

	reader := m.Retain(core.None) // a guard: a snapshot that the vacuum respects

	row.Xmax = m.Begin()            // delete the row
	fmt.Println(m.Commit(row.Xmax)) // <nil>

	fmt.Println(core.Visible(reader.Snapshot, row.Xmin, row.Xmax)) // true: the reader is older
	horizon, _ := m.OldestRequired()
	fmt.Println(row.Xmax < horizon) // false: the vacuum must keep the row

	reader.Release()
	horizon, _ = m.OldestRequired()
	fmt.Println(row.Xmax < horizon) // true: the vacuum may remove it

	// Output:
	// <nil>
	// <nil>
	// true
	// false
	// true
}

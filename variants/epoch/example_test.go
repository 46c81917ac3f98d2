package epoch_test

import (
	"fmt"

	"xidlab/core"
	"xidlab/variants/epoch"
)

// A reader keeps seeing a deleted row, and the vacuum may remove the row only after that reader.
func Example() {
	m := epoch.New()
	writer, reader := core.Open(m), core.Open(m) // one session for each connection
	defer writer.Close()
	defer reader.Close()

	var row core.Version
	row.Xmin, _ = writer.Begin() // insert a row; only a busy or closed session returns an error
	fmt.Println(writer.Commit()) // <nil>

	snap, _ := reader.Retain() // a guard: a snapshot that the vacuum respects

	row.Xmax, _ = writer.Begin() // delete the row
	fmt.Println(writer.Commit()) // <nil>

	fmt.Println(core.Visible(snap, row.Xmin, row.Xmax)) // true: the reader is older
	horizon, _ := m.OldestRequired()
	fmt.Println(row.Xmax < horizon) // false: the vacuum must keep the row

	fmt.Println(reader.Release()) // <nil>
	horizon, _ = m.OldestRequired()
	fmt.Println(row.Xmax < horizon) // true: the vacuum may remove it

	// Output:
	// <nil>
	// <nil>
	// true
	// false
	// <nil>
	// true
}

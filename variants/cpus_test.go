package variants

import (
	"fmt"
	"runtime"

	"xidlab/core"
)

// A machine has GOMAXPROCS at one value while a manager is created, and at another while it is used.
type machine struct{ atNew, inUse int }

func (c machine) String() string { return fmt.Sprintf("%d CPUs, then %d", c.atNew, c.inUse) }

// The other machines are compared with the first.
var machines = []machine{{2, 2}, {32, 32}, {256, 256}, {2, 256}, {256, 2}}

// open returns a new manager of v. The caller restores GOMAXPROCS.
func (c machine) open(v Variant) core.Manager {
	runtime.GOMAXPROCS(c.atNew)
	defer runtime.GOMAXPROCS(c.inUse)
	return v.New()
}

// updateRow reads and writes a row in a serializable transaction. A manager without those gets a plain transaction.
func updateRow(m core.Manager, id uint64) {
	x, rows := m.Begin(), [1]core.RowKey{{Collection: "c", ID: id}}
	s, ok := m.(core.Serializer)
	if !ok {
		must(m.Commit(x))
		return
	}
	_, err := s.BeginSerializable(x)
	must(err)
	must(s.RecordRead(x, rows[0]))
	must(s.CommitSerializable(x, core.Writes{Rows: rows[:]}))
}

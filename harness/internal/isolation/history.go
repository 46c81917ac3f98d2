package isolation

import (
	"math"
	"strconv"
)

// A History records the operations of transactions and their results. Txns may
// be in any order, so goroutines can record separately and concatenate their
// lists. Operations refer to Keys and Scopes by index.
type History struct {
	Title  string   // a short description
	Keys   []Key    // the lists and registers
	Scopes []string // names of sets of registers
	Txns   []Txn

	// Values maps version numbers back to the values in an imported Jepsen history, for
	// values that cannot be version numbers themselves: 0, strings and keywords.
	// Explanations show these values; the text form keeps only the version numbers.
	Values map[int64]string

	// Skipped counts the client operations that could not be parsed as transactions, and
	// SkippedLine is the line of the first. If there are any, the history cannot be
	// proven to satisfy any level.
	Skipped, SkippedLine int

	noRealTime string // why the reader discarded the times of the file, if it did
}

// A Key names a list or a register.
type Key struct {
	Name  string
	Scope uint32 // an index into History.Scopes plus one, or 0 for no scope
}

// A Txn is one attempt of a transaction.
type Txn struct {
	Name    string // the display name; if empty, T followed by its index
	Process int32  // the worker or session
	Level   Level  // the requested isolation level
	Status  Status

	// Invoked and Completed are timestamps from one clock, in any unit. Invoked is
	// no later than the first operation, and Completed no earlier than the commit.
	// A transaction precedes another in real time if its Completed is below the
	// other's Invoked. If all timestamps are 0, the history has no real-time order.
	// Completed is Never if the transaction did not complete.
	Invoked, Completed int64

	Ops []Op // the operations, in the order in which they ran

	// Sequence orders the transactions of one process in a history without times: the
	// one with the lower Sequence ran first. It is 0 if the order is unknown. The text
	// form does not keep it.
	Sequence int64
}

func (tx *Txn) timed() bool     { return tx.Invoked != 0 || tx.Completed != 0 }
func (tx *Txn) sequenced() bool { return tx.Sequence != 0 }

// Never is the completion time of a transaction that never completed.
const Never = math.MaxInt64

// A Status is the outcome of a transaction.
type Status uint8

const (
	Committed Status = iota // it is known to have committed
	Aborted                 // it is known to have no effect
	Unknown                 // it may have committed, for example if its commit did not return
)

var statusNames = [...]string{"committed", "aborted", "unknown"}

func (s Status) String() string { return statusNames[s] }

// An Op is one operation of a transaction.
type Op struct {
	Kind Kind
	Gone bool   // for ReadRegister: the read found no value, because version Value is a deletion
	Knew bool   // for Write and Delete: Over is known; for Scan: the keys not in Seen were at their initial version
	Key  uint32 // an index into History.Keys, or History.Scopes for a Scan

	// Value is the version that was written (Append, Write, Delete) or read
	// (ReadRegister). Version 0 is the initial one, which has no value.
	Value int64
	// Over is the version that a Write or Delete replaced: its immediate
	// predecessor in the key's version order, counting committed versions and this
	// transaction's own.
	Over int64
	List []int64 // ReadList: the elements, oldest first
	Seen []Seen  // Scan: the registers found
}

// A Kind says what an Op does.
type Kind uint8

const (
	// Append adds Value to the end of a list.
	Append Kind = iota
	// ReadList reads a whole list.
	ReadList
	// Write inserts or updates a register, installing version Value.
	Write
	// Delete removes a register's value. Value is the version number of the
	// tombstone.
	Delete
	// ReadRegister returns the version of a register.
	ReadRegister
	// Scan reads the versions of all registers in a scope that have a value.
	Scan

	numKinds
)

var kindNames = [numKinds]string{"append", "list", "write", "delete", "read", "scan"}

func (k Kind) String() string { return kindNames[k] }

// writes reports whether k installs a version.
func (k Kind) writes() bool { return k == Append || k == Write || k == Delete }

// A Seen is one register in the result of a scan. A register of the scope that is
// not listed had no value. Such an unlisted register was at its initial version if
// the scan's Knew field is set or if no transaction deletes it; otherwise its version
// is unknown.
type Seen struct {
	Key   uint32
	Gone  bool // it had no value, because version Value is a deletion
	Value int64
}

// KeyName returns a key in the notation of the text form: its scope, "/", its name.
func (h *History) KeyName(key uint32) string {
	k := h.Keys[key]
	if k.Scope == 0 {
		return k.Name
	}
	return h.Scopes[k.Scope-1] + "/" + k.Name
}

// valueName returns a version's number as the history's file wrote it.
func (h *History) valueName(value int64) string {
	if name, ok := h.Values[value]; ok {
		return name
	}
	return strconv.FormatInt(value, 10)
}

// TxnName returns the name of a transaction, by its index.
func (h *History) TxnName(i int) string {
	if n := h.Txns[i].Name; n != "" {
		return n
	}
	return "T" + strconv.Itoa(i)
}

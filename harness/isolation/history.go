package isolation

import (
	"fmt"
	"math"
	"strconv"
)

// A History is what transactions did and saw. Its transactions stand in any
// order. It may be built by several goroutines, each its own Txns, joined at the
// end; Keys and Scopes are what their operations refer to by index.
type History struct {
	Title  string   // what it is, in a few words
	Keys   []Key    // of lists and registers
	Scopes []string // names of sets of registers
	Txns   []Txn

	// Values names the versions whose value in the file cannot be their number: 0, strings
	// and keywords. Explanations show the name; the text form keeps only the number.
	Values map[int64]string

	// Skipped counts the operations of clients that the reader could not read as
	// transactions; SkippedLine is the line of the first. With any, no level is shown to be kept.
	Skipped, SkippedLine int
}

// A Key names a list or a register.
type Key struct {
	Name  string
	Scope uint32 // an index of History.Scopes, plus one; 0: the key is in none
}

// A Txn is one attempt of a transaction.
type Txn struct {
	Name    string // for people; "": T and its index
	Process int32  // the worker or session
	Level   Level  // the isolation that it asked for
	Status  Status

	// Invoked and Completed are instants of one clock, of any unit: the first
	// is not after its first operation, the second not before its commit. What
	// completed below another's Invoked came before it in real time; with all
	// of them 0 the history knows no real time. Completed is Never if it did
	// not complete.
	Invoked, Completed int64

	Ops []Op // in order

	// Sequence orders the transactions of one process in a history without times: the lower
	// ran first. 0: not known. The text form does not keep it.
	Sequence int64
}

func (tx *Txn) timed() bool     { return tx.Invoked != 0 || tx.Completed != 0 }
func (tx *Txn) sequenced() bool { return tx.Sequence != 0 }

// Never is when a transaction completes of which nobody heard again.
const Never = math.MaxInt64

// A Status is what became of a transaction.
type Status uint8

const (
	Committed Status = iota // it is known to have committed
	Aborted                 // it is known to have no effect
	Unknown                 // it may have committed, as one whose commit did not return
)

var statusNames = [...]string{"committed", "aborted", "unknown"}

func (s Status) String() string {
	if int(s) < len(statusNames) {
		return statusNames[s]
	}
	return fmt.Sprintf("Status(%d)", uint8(s))
}

// An Op is one operation of a transaction.
type Op struct {
	Kind Kind
	Gone bool   // of ReadRegister: there was no value, as Value deleted it
	Knew bool   // of Write and Delete: Over is known; of Scan: what is not Seen is known
	Key  uint32 // an index of History.Keys; of Scan, of History.Scopes

	// Value is the version that was written (Append, Write, Delete) or read
	// (ReadRegister; 0 is the initial one, which is no value either).
	Value int64
	// Over is the version that a Write or Delete replaced: the one right below
	// it in the order in which versions of the key are installed, be it this
	// transaction's own, among those of transactions that commit.
	Over int64
	List []int64 // of ReadList: the elements, the oldest first
	Seen []Seen  // of Scan
}

// A Kind says what an Op does.
type Kind uint8

const (
	// Append adds Value to the end of a list.
	Append Kind = iota
	// ReadList returns a list as a whole.
	ReadList
	// Write gives a register the value, that is the version, Value: it inserts
	// or updates.
	Write
	// Delete takes the register's value away. Value names the version without
	// value that it installs.
	Delete
	// ReadRegister returns the version of a register.
	ReadRegister
	// Scan returns which registers of a scope have a value, and which.
	Scan

	numKinds
)

var kindNames = [numKinds]string{"append", "list", "write", "delete", "read", "scan"}

func (k Kind) String() string {
	if k < numKinds {
		return kindNames[k]
	}
	return fmt.Sprintf("Kind(%d)", uint8(k))
}

// writes reports whether k installs a version.
func (k Kind) writes() bool { return k == Append || k == Write || k == Delete }

// A Seen is what a scan found of one register. A register of the scope that is
// not among those seen had no value: it was its initial version if the scan's Knew
// says so, or if nobody in the history deletes it; otherwise it is not known which.
type Seen struct {
	Key   uint32
	Gone  bool // it had no value, as the version Value deleted it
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

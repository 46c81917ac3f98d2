package isolation

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ReadEDN reads a history as Jepsen writes it, in EDN or JSON: a sequence or a vector of
// operation maps, such as
//
//	{:process 0, :type :invoke, :f :txn, :value [[:append :x 1] [:r :y nil]], :time 10}
//	{"process": 0, "type": "ok", "f": "txn", "value": [["append", "x", 1], ["r", "y", [2]]]}
//
// Each operation is a transaction of list appends and reads, or of register writes (:w) and
// reads. Type :ok means committed and :fail aborted. With :info, or with no completion, the
// outcome and the reads are unknown. Other map keys and nemesis operations are ignored. An
// operation whose :f is not :txn and whose :value is not a transaction is counted in
// [History].Skipped, unless it failed.
//
// Values are integers, strings or keywords. A read of 0 from a register to which no
// transaction writes 0 is a read of its initial version.
//
// Operations are ordered by :time if all have one, otherwise by :index if all have one,
// otherwise by position in the file. A :time is a number or an RFC 3339 string. A time is
// rounded down, and increased by one if it ties with the previous one. Without invocations
// the history has no real-time order. Nor has it one if the order rests on an :index that
// repeats, or if a process would run two transactions at once.
//
// The format has no isolation levels, so all transactions request Serializable. Errors in
// the contents are of type *SyntaxError.
func ReadEDN(file string, r io.Reader) (h *History, err error) {
	defer recoverRead(&err)
	j := &jepsen{lexer: newLexer(file, r), h: &History{}, invoked: map[int32]*operation{}}
	j.values = newValueReader(j.lexer, j.h)
	for {
		outside := len(j.open) == 0
		switch t := j.next(); {
		case t.kind == tokenMap:
			j.add(j.operation(t.position))
		case t.kind == tokenEnd && outside:
			j.finish()
			return j.h, nil
		case t.kind != tokenEnd && (t.kind != tokenVector || !outside):
			j.fail(t.position, "expected an operation, a map such as {:type :ok, :value [[:append 1 2]]}")
		}
	}
}

// jepsen gathers the operations of a history.
type jepsen struct {
	*lexer
	values  *valueReader
	h       *History
	ops     int64                // how many there have been
	invoked map[int32]*operation // by process, waiting for the completion
	events  []event
	places  []position // by transaction
}

// An operation is one map of the file.
type operation struct {
	position
	kind   string // its :type
	kindAt position
	stamp

	process    int64
	hasProcess bool
	named      bool // its process is no number
	nemesis    bool
	txn, other bool // its :f is :txn, or something else; neither without one
	value      txnValue
}

// A stamp says when an operation happened.
type stamp struct {
	time, index, ordinal int64
	fraction             float64 // of time
	hasTime, hasIndex    bool
}

// An event is the invocation or the completion of a transaction.
type event struct {
	stamp
	line      int
	txn       int32
	role      eventRole
	inProcess bool // the operation names its process
}

type eventRole uint8

const (
	invocation     eventRole = iota
	completion               // of an invocation
	loneCompletion           // without one
)

// operation reads the rest of a map.
func (j *jepsen) operation(at position) *operation {
	j.ops++
	j.size.add(j.file)
	o := &operation{position: at, stamp: stamp{ordinal: j.ops}, value: txnValue{null: true}}
	for first := j.ops == 1; ; first = false {
		key := j.next()
		if key.kind == tokenEnd {
			return o
		}
		if first && key.kind == tokenString {
			j.json = j.colonFollows()
		}
		field := ""
		if key.kind == tokenKeyword || j.json {
			field = string(key.name())
		}
		j.skip(key)
		t := j.next()
		switch field {
		case "value":
			o.value = j.values.transaction(t)
			continue
		case "type":
			o.kind, o.kindAt = string(t.name()), t.position
		case "f":
			o.txn = string(t.name()) == "txn"
			o.other = !o.txn && t.kind != tokenNil
		case "process":
			o.process, o.hasProcess, o.named, o.nemesis = t.n, true, t.kind != tokenInt, string(t.name()) == "nemesis"
		case "time":
			o.time, o.fraction, o.hasTime = t.time()
		case "index":
			o.index, o.hasIndex = t.instant()
		}
		j.skip(t)
	}
}

// instant returns the value of :time or :index, if it is an integer that leaves room to separate ties.
func (t token) instant() (int64, bool) {
	return t.n, t.kind == tokenInt && t.n < Never-math.MaxInt32
}

// time returns the value of :time: an integer, a number with a fraction, or the Unix time in
// nanoseconds of an RFC 3339 string.
func (t token) time() (whole int64, fraction float64, ok bool) {
	switch t.kind {
	case tokenOther:
		f, err := strconv.ParseFloat(strings.TrimSuffix(string(t.text), "M"), 64)
		return int64(math.Floor(f)), f - math.Floor(f), err == nil && math.Abs(f) < 1<<62
	case tokenString:
		at, err := time.Parse(time.RFC3339, strings.Replace(string(t.text), " ", "T", 1))
		return at.UnixNano(), 0, err == nil && at.Year() > 1900 && at.Year() < 2200
	}
	whole, ok = t.instant()
	return whole, 0, ok
}

// add takes an invocation or a completion.
func (j *jepsen) add(o *operation) {
	switch {
	case o.kind == "":
		j.fail(o.position, "an operation has no :type; expected :invoke, :ok, :fail or :info")
	case o.nemesis, o.named && !o.txn && !o.value.isTransaction():
		return
	case o.named:
		j.fail(o.position, "a transaction's :process is not an integer; give each client an integer id")
	case o.process < 0 && o.other && !o.value.isTransaction():
		return // Jepsen's number for the nemesis
	case o.process < 0 || o.process > math.MaxInt32:
		j.fail(o.position, fmt.Sprintf("process %d: expected a number from 0 to %d", o.process, math.MaxInt32))
	}
	process := int32(o.process)
	invoked := j.invoked[process]
	delete(j.invoked, process)
	switch o.kind {
	case "invoke":
		if invoked != nil && !invoked.other {
			j.fail(o.position, fmt.Sprintf("process %d invokes a transaction before its previous one has completed", process))
		}
		if invoked != nil {
			j.transaction(invoked, nil, Unknown)
		}
		j.invoked[process] = o
	case "ok":
		j.transaction(invoked, o, Committed)
	case "fail":
		j.transaction(invoked, o, Aborted)
	case "info":
		if invoked != nil || !o.value.null {
			j.transaction(invoked, o, Unknown)
		}
	default:
		j.fail(o.kindAt, fmt.Sprintf("type :%s: expected :invoke, :ok, :fail or :info", shortened(o.kind)))
	}
}

// transaction adds a transaction from its invocation, its completion, or both.
func (j *jepsen) transaction(invoked, completed *operation, status Status) {
	last := cmp.Or(completed, invoked)
	value := last.value
	answered := status == Committed
	if invoked != nil && completed != nil && !completed.value.completes(invoked.value, status) {
		j.fail(completed.position, fmt.Sprintf("these operations are not those that process %d invoked in line %d; a completion must repeat them, and add only the results of reads", last.process, invoked.line))
	}
	if invoked != nil && (value.null || !answered && !invoked.value.null) {
		value, answered = invoked.value, false
	}
	if (last.other || invoked == nil && status == Unknown && !last.txn) && !value.isTransaction() {
		if status != Aborted {
			j.h.Skipped++
			j.h.SkippedLine = cmp.Or(j.h.SkippedLine, last.line)
		}
		return
	}
	isRead := func(o Op) bool { return !o.Kind.writes() }
	switch {
	case value.err != nil:
		panic(value.err)
	case answered && value.readErr != nil:
		panic(value.readErr)
	case !answered && status == Committed && slices.ContainsFunc(value.ops, isRead):
		j.fail(last.position, "an :ok operation has no :value, so its reads are unknown; record what it read")
	case !answered:
		value.ops = slices.DeleteFunc(value.ops, isRead)
	}
	tx := Txn{Process: int32(last.process), Level: Serializable, Status: status, Ops: value.ops}
	note := func(o *operation, role eventRole) {
		j.events = append(j.events, event{stamp: o.stamp, line: o.line, txn: int32(len(j.h.Txns)), role: role, inProcess: o.hasProcess})
	}
	switch {
	case invoked == nil:
		note(completed, loneCompletion)
	case status == Unknown:
		note(invoked, invocation)
		tx.Completed = Never
	default:
		note(invoked, invocation)
		note(completed, completion)
	}
	j.h.Txns, j.places = append(j.h.Txns, tx), append(j.places, last.position)
}

// finish adds the transactions that nothing completes, and validates the history.
func (j *jepsen) finish() {
	for _, process := range slices.Sorted(maps.Keys(j.invoked)) {
		j.transaction(j.invoked[process], nil, Unknown)
	}
	j.orderEvents()
	j.values.finish()
	if _, wrong := newIndex(j.h); wrong != nil {
		j.fail(j.places[wrong.txn], wrong.what)
	}
}

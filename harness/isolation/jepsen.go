package isolation

import (
	"bufio"
	"io"
	"maps"
	"math"
	"slices"
)

// ReadEDN reads a history as Jepsen writes it, in EDN: maps of operations, one after
// the other or in one vector, such as
//
//	{:process 0, :type :invoke, :f :txn, :value [[:append :x 1] [:r :y nil]], :time 10}
//	{:process 0, :type :ok,     :f :txn, :value [[:append :x 1] [:r :y [2]]], :time 20}
//
// An operation is a transaction: of list appends and reads, or of register writes
// (:w) and reads. What is :ok committed; :fail aborted; :info, or an invocation that
// nothing completes, is unknown, and so are its reads. Without invocations the history
// knows no real time; without :time and :index that of its operations is their
// order. Other keys are skipped, and operations of processes that are no integers
// (the nemesis).
//
// Transactions ask for Serializable, as EDN does not say. Errors in the contents
// are of type *SyntaxError.
func ReadEDN(file string, r io.Reader) (h *History, err error) {
	e := &ednReader{file: file, r: bufio.NewReader(r), line: 1, col: 1}
	defer recoverRead(&err)
	j := &jepsen{e: e, h: &History{}, open: map[int64]*invocation{}, keys: map[string]uint32{}, list: map[uint32]bool{}}
	for depth := 0; ; { // a vector around all operations is not read as a whole
		c, line, col := e.skip(), e.line, e.col
		if depth == 0 && (c == '[' || c == '(') {
			e.next()
			depth = int(closing[c])
			continue
		}
		var v ednValue
		if e.value(&v) {
			if v.kind != ednMap {
				e.fail(v.line, v.col, "expected an operation, a map such as {:type :ok, :value [[:append 1 2]]}")
			}
			j.operation(&v)
			continue
		}
		switch c := e.peek(); {
		case c == ednEOF && depth == 0:
			j.finish()
			if _, wrong := newIndex(j.h); wrong != nil {
				p := j.places[wrong.txn]
				e.fail(p.line, p.col, "%s", wrong.what)
			}
			return j.h, nil
		case c == ednEOF:
			e.fail(line, col, "the file ends inside a vector of operations; it is cut off")
		case c != depth:
			e.fail(line, col, "%q ends nothing that has begun", byte(c))
		}
		e.next()
		depth = 0
	}
}

// jepsen gathers the operations of a history.
type jepsen struct {
	e      *ednReader
	h      *History
	open   map[int64]*invocation
	ops    int // how many there have been
	timed  bool
	keys   map[string]uint32
	list   map[uint32]bool
	silent []struct{ txn, op int } // reads of nil
	places []struct{ line, col int }
}

// An invocation waits for its completion.
type invocation struct {
	at    int64
	value ednValue
}

func (j *jepsen) operation(v *ednValue) {
	typ := v.get("type")
	if typ == nil || typ.kind != ednKeyword {
		j.e.fail(v.line, v.col, "an operation without :type, which is :invoke, :ok, :fail or :info")
	}
	j.ops++
	process, ok := int64(0), true
	if p := v.get("process"); p != nil {
		process, ok = p.int()
	}
	if f := v.get("f"); !ok || f != nil && f.kind == ednKeyword && f.text != "txn" {
		return // the nemesis, or something that is no transaction
	}
	if process < 0 || process > math.MaxInt32 {
		j.e.fail(v.line, v.col, "process %d: expected a number from 0 to %d", process, math.MaxInt32)
	}
	at := int64(j.ops)
	for _, key := range []string{"index", "time"} {
		if t, ok := v.get(key).int(); ok {
			at = t
		}
	}
	value := v.get("value")
	if value == nil {
		value = &ednValue{line: v.line, col: v.col}
	}
	switch typ.text {
	case "invoke":
		if j.open[process] != nil {
			j.e.fail(v.line, v.col, "process %d invokes a transaction before it has completed the one before", process)
		}
		j.open[process] = &invocation{at, *value}
		j.timed = true
		return
	case "ok", "fail", "info":
	default:
		j.e.fail(typ.line, typ.col, "type :%s: expected :invoke, :ok, :fail or :info", typ.text)
	}
	tx := Txn{Process: int32(process), Level: Serializable}
	if inv := j.open[process]; inv != nil {
		if at < inv.at {
			j.e.fail(v.line, v.col, "it completed at %d, before its invocation at %d", at, inv.at)
		}
		tx.Invoked, tx.Completed = inv.at, at
		if value.kind == ednNil || typ.text != "ok" {
			value = &inv.value
		}
		delete(j.open, process)
	} else if typ.text == "info" && value.kind != ednVector && value.kind != ednList {
		return // about something else
	}
	switch typ.text {
	case "fail":
		tx.Status = Aborted
	case "info":
		tx.Status = Unknown
		if j.timed {
			tx.Completed = Never
		}
	}
	j.txn(tx, value, v)
}

// txn adds a transaction with the operations of value.
func (j *jepsen) txn(tx Txn, value, at *ednValue) {
	t := len(j.h.Txns)
	j.h.Txns = append(j.h.Txns, tx)
	j.places = append(j.places, struct{ line, col int }{at.line, at.col})
	if value.kind == ednNil {
		return
	}
	if value.kind != ednVector && value.kind != ednList {
		j.e.fail(value.line, value.col, "expected the operations of a transaction, such as [[:append 1 2] [:r 3 [4]]]")
	}
	for i := range value.all {
		j.micro(t, &value.all[i], tx.Status == Committed)
	}
}

func (j *jepsen) micro(t int, m *ednValue, answered bool) {
	if m.kind != ednVector && m.kind != ednList || len(m.all) < 2 || len(m.all) > 3 {
		j.e.fail(m.line, m.col, "expected an operation such as [:append 1 2], [:r 1 [2 3]] or [:w 1 2]")
	}
	f := &m.all[0]
	key := j.key(&m.all[1])
	var arg ednValue
	if len(m.all) == 3 {
		arg = m.all[2]
	}
	tx := &j.h.Txns[t]
	out := Op{Key: key}
	switch f.text {
	case "append", "w":
		n, ok := arg.int()
		if !ok || n == 0 {
			j.e.fail(m.line, m.col, "expected :%s of an integer other than 0, which is the version before the first", f.text)
		}
		out.Kind, out.Value = Write, n
		if f.text == "append" {
			out.Kind = Append
			j.list[key] = true
		}
	case "r":
		switch {
		case !answered:
			return // what it read is not known
		case arg.kind == ednNil:
			out.Kind = ReadRegister
			j.silent = append(j.silent, struct{ txn, op int }{t, len(tx.Ops)})
		case arg.kind == ednInt:
			out.Kind = ReadRegister
			out.Value, _ = arg.int()
		case arg.kind == ednVector || arg.kind == ednList:
			j.list[key] = true
			out.Kind = ReadList
			out.List = make([]int64, len(arg.all))
			for i := range arg.all {
				n, ok := arg.all[i].int()
				if !ok {
					j.e.fail(arg.all[i].line, arg.all[i].col, "expected an integer, an element of a list")
				}
				out.List[i] = n
			}
		default:
			j.e.fail(arg.line, arg.col, "expected what was read: nil, an integer or a vector of integers")
		}
	default:
		j.e.fail(f.line, f.col, "expected :append, :w or :r")
	}
	tx.Ops = append(tx.Ops, out)
}

// key returns the index of a key, which may be any value that is not a collection.
func (j *jepsen) key(v *ednValue) uint32 {
	name := v.text
	switch v.kind {
	case ednKeyword:
		name = ":" + name
	case ednList, ednVector, ednMap, ednSet:
		j.e.fail(v.line, v.col, "expected a key: a number, a keyword, a string")
	case ednNil:
		name = "nil"
	}
	k, ok := j.keys[name]
	if !ok {
		k = uint32(len(j.h.Keys))
		j.keys[name] = k
		j.h.Keys = append(j.h.Keys, Key{Name: name})
	}
	return k
}

// finish adds the transactions that nothing completes, and says what reads of nil are.
func (j *jepsen) finish() {
	for _, process := range slices.Sorted(maps.Keys(j.open)) {
		inv := j.open[process]
		tx := Txn{Process: int32(process), Level: Serializable, Status: Unknown, Invoked: inv.at, Completed: Never}
		j.txn(tx, &inv.value, &inv.value)
	}
	for _, p := range j.silent {
		if o := &j.h.Txns[p.txn].Ops[p.op]; j.list[o.Key] {
			o.Kind = ReadList
		}
	}
}

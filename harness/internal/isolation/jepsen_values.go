package isolation

import (
	"fmt"
	"math"
	"slices"
	"strconv"
)

// A txnValue is the :value of an operation, read as a transaction. Its errors count only if the
// rest of the operation says that it is one.
type txnValue struct {
	ops     []Op
	null    bool
	err     *SyntaxError
	readErr *SyntaxError // in the result of a read
}

func (v *txnValue) isTransaction() bool { return v.err == nil && len(v.ops) > 0 }

// completes reports whether v agrees with the value of its invocation. Unless it committed, it
// may end early. Values that are absent or are no transactions contradict nothing.
func (v *txnValue) completes(invoked txnValue, status Status) bool {
	if v.null || v.err != nil || !invoked.isTransaction() {
		return true
	}
	asked := invoked.ops
	if status != Committed {
		asked = asked[:min(len(asked), len(v.ops))]
	}
	return slices.EqualFunc(asked, v.ops, func(a, b Op) bool {
		return a.Key == b.Key && (!a.Kind.writes() && !b.Kind.writes() || a.Kind == b.Kind && a.Value == b.Value)
	})
}

// A valueReader reads transactions such as [[:append 1 2] [:r 3 [4]]], and numbers their keys
// and values.
type valueReader struct {
	*lexer
	h        *History
	keys     map[scalar]uint32
	keyNames map[string]bool
	named    map[string]int64 // the inverse of History.Values
	ops      []Op             // scratch
	list     []int64          // scratch
}

type scalar struct {
	kind tokenKind
	text string
}

// Values other than integers, and 0, get the numbers from firstNamed to lastNamed.
const (
	firstNamed = math.MinInt64
	lastNamed  = firstNamed + math.MaxUint32
)

func newValueReader(l *lexer, h *History) *valueReader {
	return &valueReader{lexer: l, h: h, keys: map[scalar]uint32{}, keyNames: map[string]bool{}, named: map[string]int64{}}
}

// transaction reads the value that starts with t.
func (r *valueReader) transaction(t token) (v txnValue) {
	if t.kind != tokenVector {
		if v.null = t.kind == tokenNil; !v.null {
			v.err = r.errorAt(t.position, "expected the operations of a transaction, such as [[:append 1 2] [:r 3 [4]]]")
		}
		r.skip(t)
		return v
	}
	outside := len(r.open) - 1
	r.ops = r.ops[:0]
	for t := r.next(); t.kind != tokenEnd; t = r.next() {
		if v.err = r.microOp(t, &v); v.err != nil {
			r.leave(outside)
			return v
		}
	}
	if len(r.ops) > 0 {
		v.ops = slices.Clone(r.ops)
	}
	return v
}

// microOp reads one operation of a transaction into the scratch.
func (r *valueReader) microOp(start token, v *txnValue) *SyntaxError {
	const malformed = "expected an operation such as [:append 1 2], [:r 1 [2 3]] or [:w 1 2]"
	if start.kind != tokenVector {
		return r.errorAt(start.position, malformed)
	}
	var o Op
	f := r.next()
	switch string(f.name()) {
	case "append":
		o.Kind = Append
	case "w":
		o.Kind = Write
	case "r":
		o.Kind = ReadRegister
	case "":
		return r.errorAt(start.position, malformed)
	default:
		return r.errorAt(f.position, "expected :append, :w or :r")
	}
	key := r.next()
	if key.kind == tokenEnd {
		return r.errorAt(start.position, malformed)
	}
	if key.kind.collection() {
		return r.errorAt(key.position, "expected a key: a number, a keyword or a string")
	}
	r.size.add(r.file)
	o.Key = r.key(key)
	arg, depth := r.next(), len(r.open)
	if arg.kind.collection() {
		depth--
	}
	if !o.Kind.writes() {
		if err := r.result(arg, &o); err != nil && v.readErr == nil {
			v.readErr = err
		}
		r.leave(depth)
	} else if o.Value = r.version(arg); o.Value == 0 {
		return r.errorAt(start.position, "expected a value to write: a 64-bit integer, a string or a keyword")
	}
	if arg.kind != tokenEnd && r.next().kind != tokenEnd {
		return r.errorAt(start.position, malformed)
	}
	r.ops = append(r.ops, o)
	return nil
}

// result reads what a read returned.
func (r *valueReader) result(t token, o *Op) *SyntaxError {
	switch t.kind {
	case tokenNil, tokenEnd:
	case tokenVector:
		r.list = r.list[:0]
		for e := r.next(); e.kind != tokenEnd; e = r.next() {
			element := r.version(e)
			if element == 0 {
				return r.errorAt(e.position, "expected an element of a list: a 64-bit integer, a string or a keyword")
			}
			if len(r.list) == cap(r.list) { // append would copy a long list more often
				r.list = slices.Grow(r.list, len(r.list)+1)
			}
			r.list = append(r.list, element)
		}
		o.Kind, o.List = ReadList, append([]int64{}, r.list...)
	default:
		if o.Value = r.version(t); o.Value == 0 {
			return r.errorAt(t.position, "expected a read result: nil, a 64-bit integer, a string, a keyword, or a vector of those")
		}
	}
	return nil
}

// version returns the number of a value, or 0 if the token is no value.
func (r *valueReader) version(t token) int64 {
	var name string
	switch {
	case t.kind == tokenInt && t.n != 0 && t.n > lastNamed:
		return t.n
	case t.kind == tokenInt:
		name = strconv.FormatInt(t.n, 10)
	case t.kind == tokenString:
		name = strconv.Quote(string(t.text))
	case t.kind == tokenKeyword:
		name = ":" + string(t.text)
	default:
		return 0
	}
	n, ok := r.named[name]
	if !ok {
		if r.h.Values == nil {
			r.h.Values = map[int64]string{}
		}
		r.size.add(r.file)
		n = firstNamed + int64(len(r.named))
		r.named[name], r.h.Values[n] = n, name
	}
	return n
}

// key returns the index of a key. The number 1 and the string "1" are different keys.
func (r *valueReader) key(t token) uint32 {
	if k, ok := r.keys[scalar{t.kind, string(t.text)}]; ok {
		return k
	}
	text := string(t.text)
	k, name := uint32(len(r.h.Keys)), text
	if t.kind == tokenKeyword {
		name = ":" + name
	}
	for r.keyNames[name] {
		name = fmt.Sprintf("%s (key %d)", name, k+1)
	}
	r.keys[scalar{t.kind, text}], r.keyNames[name] = k, true
	r.h.Keys = append(r.h.Keys, Key{Name: name})
	return k
}

// finish settles the reads whose meaning depends on the whole history: nil is an empty list if the
// key is a list, and 0 is the initial version if nobody writes it.
func (r *valueReader) finish() {
	zero := r.named["0"]
	list, zeroWritten := make([]bool, len(r.h.Keys)), make([]bool, len(r.h.Keys))
	for _, tx := range r.h.Txns {
		for _, o := range tx.Ops {
			list[o.Key] = list[o.Key] || o.Kind == Append || o.Kind == ReadList
			zeroWritten[o.Key] = zeroWritten[o.Key] || o.Kind == Write && o.Value == zero
		}
	}
	for _, tx := range r.h.Txns {
		for i := range tx.Ops {
			switch o := &tx.Ops[i]; {
			case o.Kind != ReadRegister:
			case o.Value == 0 && list[o.Key]:
				o.Kind = ReadList
			case o.Value == zero && !zeroWritten[o.Key]:
				o.Value = 0
			}
		}
	}
}

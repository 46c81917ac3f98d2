package isolation

import (
	"bufio"
	"fmt"
	"io"
	"strconv"
	"strings"
)

// textMagic is the first line of the text form.
const textMagic = "xidlab isolation 1"

// WriteText writes the history in the text form. The history must be valid.
func (h *History) WriteText(w io.Writer) error {
	b := bufio.NewWriter(w)
	b.WriteString(textMagic + "\n")
	if h.Title != "" {
		b.WriteString("title " + strings.Join(strings.Fields(h.Title), " ") + "\n")
	}
	level := ReadCommitted
	for t := range h.Txns {
		tx := &h.Txns[t]
		if tx.Level != level || t == 0 {
			level = tx.Level
			fmt.Fprintf(b, "level %v\n", level)
		}
		name := quoted(h.TxnName(t))
		if name == "level" || name == "title" {
			name = strconv.Quote(name)
		}
		b.WriteString(name)
		if tx.Process != 0 {
			fmt.Fprintf(b, " process %d", tx.Process)
		}
		if tx.Invoked != 0 || tx.Completed != 0 {
			end := "-"
			if tx.Completed != Never {
				end = strconv.FormatInt(tx.Completed, 10)
			}
			fmt.Fprintf(b, " at %d %s", tx.Invoked, end)
		}
		if tx.Status != Committed {
			b.WriteString(" " + tx.Status.String())
		}
		b.WriteByte(':')
		for i := range tx.Ops {
			if i > 0 {
				b.WriteByte(',')
			}
			b.WriteByte(' ')
			b.WriteString(h.OpText(&tx.Ops[i]))
		}
		b.WriteByte('\n')
	}
	return b.Flush()
}

// OpText returns an operation in the notation of the text form.
func (h *History) OpText(o *Op) string {
	return h.opText(o, func(value int64) string { return strconv.FormatInt(value, 10) })
}

func (h *History) opText(o *Op, name func(value int64) string) string {
	if o.Kind == Scan {
		var b strings.Builder
		fmt.Fprintf(&b, "scan %s {", quotedScope(h.Scopes[o.Key]))
		for i, s := range o.Seen {
			if i > 0 {
				b.WriteByte(' ')
			}
			b.WriteString(quoted(h.Keys[s.Key].Name) + "=")
			if s.Gone {
				b.WriteString("gone ")
			}
			b.WriteString(strconv.FormatInt(s.Value, 10))
		}
		b.WriteByte('}')
		if o.Knew {
			b.WriteString(" rest initial")
		}
		return b.String()
	}
	key := quoted(h.Keys[o.Key].Name)
	if s := h.Keys[o.Key].Scope; s > 0 {
		key = quotedScope(h.Scopes[s-1]) + "/" + key
	}
	switch o.Kind {
	case ReadList:
		return fmt.Sprintf("list %s [%s]", key, joinValues(o.List, name))
	case ReadRegister:
		switch {
		case o.Gone:
			return fmt.Sprintf("read %s gone %d", key, o.Value)
		case o.Value == 0:
			return fmt.Sprintf("read %s initial", key)
		}
		return fmt.Sprintf("read %s %s", key, name(o.Value))
	}
	s := fmt.Sprintf("%v %s %s", o.Kind, key, name(o.Value))
	if o.Knew && o.Kind != Append {
		s += " over " + versionText(o.Over)
	}
	return s
}

func joinValues(values []int64, name func(int64) string) string {
	var b strings.Builder
	for i, value := range values {
		if i > 0 {
			b.WriteByte(' ')
		}
		b.WriteString(name(value))
	}
	return b.String()
}

func versionText(v int64) string {
	if v == 0 {
		return "initial"
	}
	return strconv.FormatInt(v, 10)
}

func plain(r byte) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.IndexByte("_.-:$@+*!?", r) >= 0
}

// quoted returns a name as it is, or quoted if it must be. A ":" at the end would end
// a transaction's head.
func quoted(name string) string {
	ok := name != "" && name[len(name)-1] != ':'
	for i := range len(name) {
		ok = ok && plain(name[i])
	}
	if !ok {
		return strconv.Quote(name)
	}
	return name
}

// quotedScope quotes the parts of a scope between its slashes, or the whole.
func quotedScope(scope string) string {
	parts := strings.Split(scope, "/")
	for _, p := range parts {
		if quoted(p) != p {
			return strconv.Quote(scope)
		}
	}
	return scope
}

package explore

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/sched"
)

// failingMark follows the operation that a report objects to.
const failingMark = "  (!)"

// The widths of the columns of the table of steps. The step gets the rest.
const (
	threadWidth = 7
	callWidth   = 19
	placeWidth  = 31
	stepWidth   = textWidth - threadWidth - callWidth - placeWidth - 2
)

// A stepLine is a line of the table of steps: consecutive accesses of one thread in one call, or the end of a call.
type stepLine struct {
	thread, op int
	text       string        // of a line without accesses
	accesses   []sched.Event // several only if they belong together; see add
	times      int           // that the line is repeated
}

// stepTable returns the threads' steps in at most height lines.
func (r *Report) stepTable(height int) []string {
	all := r.stepLines()
	if len(all) == 0 {
		return nil
	}
	table := r.layOut(all)
	for kept := height / 2; len(table) > height && kept > 0; kept-- {
		table = r.layOut(thin(all, kept))
	}
	return format.Shorten(table, height, strings.Repeat(" ", threadWidth))
}

func (r *Report) stepLines() (lines []stepLine) {
	for _, row := range r.rows() {
		l := stepLine{thread: row.thread, op: row.op, times: 1}
		switch row.kind {
		case rowCall:
			continue
		case rowAccess:
			e := r.Events[row.event]
			if n := len(lines); n > 0 && lines[n-1].add(e) {
				continue
			}
			l.accesses = []sched.Event{e}
		default:
			o := &r.Ops[row.op]
			if l.text = o.ending(); o.Returned && o.Answer != "" {
				l.text = "returns " + l.text
			}
			if o.Failing {
				l.text += failingMark
			}
		}
		lines = append(lines, l)
	}
	var counted []stepLine
	for _, l := range lines {
		if n := len(counted) - 1; n >= 0 && l.continues(&counted[n]) && l.step() == counted[n].step() && l.place() == counted[n].place() {
			counted[n].times++
		} else {
			counted = append(counted, l)
		}
	}
	return counted
}

// continues reports whether l and before both have accesses of one thread in one call.
func (l *stepLine) continues(before *stepLine) bool {
	return l.thread == before.thread && l.op == before.op && l.accesses != nil && before.accesses != nil
}

// add appends e to l if both come from one line of source, or if e unlocks the lock that l has taken.
func (l *stepLine) add(e sched.Event) bool {
	longer := stepLine{thread: e.Thread, op: e.Op, accesses: append(slices.Clip(l.accesses), e)}
	if !longer.continues(l) {
		return false
	}
	last := &l.accesses[len(l.accesses)-1]
	sameLine := e.Line == last.Line && e.Line != 0
	unlocks := e.Object == last.Object && strings.HasSuffix(e.Kind, "unlock")
	if e.File != last.File || e.Via != last.Via || !sameLine && !unlocks || format.Width(longer.step()) > stepWidth {
		return false
	}
	l.accesses = longer.accesses
	return true
}

// prepositions join a step on a channel to the channel's name.
var prepositions = map[string]string{
	"send": " to", "sent": " to", "select: sent": " to", "select": " on", "select: default": ", not",
	"receive": " from", "received": " from", "select: received": " from", "len": " of", "go": " starts",
}

// step returns a text such as "Lock(), Unlock() m.mu #0".
func (l *stepLine) step() string {
	var objects []string
	done := map[string][]string{}
	for i := range l.accesses {
		what, object, _ := describe(&l.accesses[i])
		if done[object] == nil {
			objects = append(objects, object)
		}
		what = cmp.Or(map[string]string{"change": "wakes", "closed": "sees the close of"}[what], what)
		// The first half of a Lock or a Wait, says nothing more than what follows it.
		done[object] = slices.DeleteFunc(done[object], func(s string) bool {
			return what == "Lock()" && strings.HasPrefix(s, "Lock():") || s == "Wait()" && strings.HasPrefix(what, s)
		})
		done[object] = slices.Compact(append(done[object], what))
	}
	if len(objects) > 1 && objects[0] == "" && slices.Equal(done[""], []string{"wakes"}) { // the next step says whether the wait is over
		objects = objects[1:]
	}
	for i, object := range objects {
		whats := done[object]
		objects[i] = strings.TrimSpace(strings.Join(whats, ", ") + prepositions[whats[len(whats)-1]] + " " + object)
	}
	return l.text + strings.Join(objects, "; ")
}

// place returns a text such as "mine.go:56, 58 via 42".
func (l *stepLine) place() (place string) {
	for i := range l.accesses {
		if e := &l.accesses[i]; i == 0 {
			_, _, place = describe(e)
		} else if e.Line != l.accesses[i-1].Line {
			place += fmt.Sprint(", ", e.Line)
		}
	}
	if len(l.accesses) > 0 && l.accesses[0].Via != "" {
		_, caller := splitWhere(l.accesses[0].Via)
		place += " via " + strings.TrimPrefix(caller, path.Base(l.accesses[0].File)+":")
	}
	return place
}

// splitWhere splits a text such as "mine.New (mine.go:26)".
func splitWhere(where string) (function, place string) {
	function, place, _ = strings.Cut(strings.TrimSuffix(where, ")"), " (")
	return function, place
}

// thin keeps so many lines at each end of a run of accesses. The ends show where the threads switch.
func thin(lines []stepLine, kept int) (thinned []stepLine) {
	for len(lines) > 0 {
		n := 1
		for n < len(lines) && lines[n].continues(&lines[0]) {
			n++
		}
		run := lines[:n]
		if lines = lines[n:]; n > 2*kept+1 {
			gap := stepLine{thread: run[0].thread, op: run[0].op, text: fmt.Sprintf("(%d lines left out)", n-2*kept)}
			run = slices.Concat(run[:kept], []stepLine{gap}, run[n-kept:])
		}
		thinned = append(thinned, run...)
	}
	return thinned
}

// layOut names the thread and the call only where they change.
func (r *Report) layOut(lines []stepLine) (table []string) {
	add := func(thread, call, step, place string) {
		calls, steps, places := wrap(call, callWidth), wrap(format.Printable(step), stepWidth), wrap(format.Printable(place), placeWidth)
		for i := range max(len(calls), len(steps), len(places)) {
			cell := func(column []string) string {
				return strings.Join(column[min(i, len(column)):min(i+1, len(column))], "")
			}
			line := fmt.Sprintf("%-*s%-*s %-*s %s", threadWidth, thread, callWidth, cell(calls), stepWidth, cell(steps), cell(places))
			table, thread = append(table, strings.TrimRight(line, " ")), ""
		}
	}
	add("thread", "call", "step", "line")
	begun := map[int]bool{}
	for i, l := range lines {
		thread, call, step := "", "", l.step()
		switches := i == 0 || l.thread != lines[i-1].thread
		if switches {
			thread = threadName(l.thread)
		}
		if l.op >= 0 && (switches || l.op != lines[i-1].op) {
			if call = r.Ops[l.op].Text; begun[l.op] {
				call = "… " + call
			}
			begun[l.op] = true
		}
		if l.times > 1 {
			step += fmt.Sprintf(" (%d times)", l.times)
		}
		add(thread, call, step, l.place())
	}
	return table
}

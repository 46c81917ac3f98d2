package sched

import (
	"cmp"
	"fmt"
	"hash/maphash"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"unicode"
)

// A FailureKind is a way to fail that needs no judge.
type FailureKind int

const (
	Deadlock     FailureKind = iota // threads wait for ever
	Livelock                        // an execution does not end
	Panic                           // of the program's code
	DataRace                        // on plain memory
	LeakedLock                      // a lock is held at the end
	BadUnlock                       // a lock is given back that is not held
	Uncontrolled                    // an execution does not repeat
	Breached                        // a checker has found a wrong result; see [Breach]
)

var failureNames = [...]string{"deadlock", "livelock", "panic", "data race", "leaked lock", "unlock of an unlocked lock", "not repeatable", "contract violation"}

func (k FailureKind) String() string { return failureNames[k] }

// A Failure is what went wrong in an execution, whatever its results.
type Failure struct {
	Kind       FailureKind
	Text       string
	Thread, Op int       // whose it is, or -1
	Waiting    []Waiting // the threads of a deadlock
	Fatal      bool      // it is [Breached] because the program has recovered from a call of [Fatal]
	GaveUp     bool      // the program has panicked on purpose, or called Fatal, after it has [TimedOut]
}

// A Waiting is a thread that cannot go on.
type Waiting struct {
	Thread, Op int    // Op: -1 outside operations
	For        string // the access that it cannot make
	Object     string // of what
	Holder     int    // the thread that holds that, or -1

	on    *object
	where string // the call that waits, in a detailed execution
}

func (f *Failure) Error() string {
	s := f.Kind.String()
	if f.Text != "" {
		s += ": " + f.Text
	}
	for i, w := range f.Waiting {
		sep := "; "
		if i == 0 {
			sep = ": "
		}
		s += sep + w.Sentence()
	}
	return s
}

// Failure returns what went wrong, or nil.
func (x *Execution) Failure() *Failure { return x.failure }

// Schedule returns the decisions that led here.
func (x *Execution) Schedule() Schedule { return append(Schedule(nil), x.decisions...) }

// Steps returns the number of accesses.
func (x *Execution) Steps() int { return len(x.events) }

// ThreadSteps returns the number of accesses of a thread.
func (x *Execution) ThreadSteps(t int) int { return int(x.threads[x.actor(t)].clk[x.actor(t)]) }

// Deviated reports whether the schedule that was replayed did not fit.
func (x *Execution) Deviated() bool { return x.deviated }

var seed = maphash.MakeSeed()

// Trace returns a hash of the order of dependent accesses, and of the choices:
// equal for equivalent executions of this process.
func (x *Execution) Trace() (sum uint64) {
	type key struct {
		thread int8
		writes bool
		clk    clock
	}
	for i := range x.events {
		e := &x.events[i]
		sum += maphash.Comparable(seed, key{e.thread, e.kind.writes(), e.clk})
	}
	// Which choice it is depends on the order; whose, and his how manieth, does
	// not. Those before the first access are made in the order of the threads.
	var made [maxActors + 1]int
	chooser := maxActors
	for _, d := range x.decisions {
		if !d.Choice {
			chooser = d.N
			continue
		}
		made[chooser]++
		sum += maphash.Comparable(seed, [3]int{chooser, made[chooser], d.N})
	}
	return sum
}

// An Event is an access, for reports.
type Event struct {
	Thread, Op int    // Op: -1 outside operations
	Kind       string // such as "read"
	Object     string // such as "m.next #3", or "Uint64 #3" if its name is not known
	Detail     string // such as "Load() = 5"
	Where      string // the function and the line of the program's code
	File       string
	Line       int
	Via        string // the caller of that function, in the form of Where; "" if the function is the operation itself
}

// Events returns the accesses of an execution that was replayed.
func (x *Execution) Events() []Event {
	var events []Event
	for i := range x.events {
		e := &x.events[i]
		v := Event{Thread: x.lane(int(e.thread)), Op: int(e.op), Kind: kindNames[e.kind]}
		if e.obj != nil {
			v.Object = e.obj.name()
		}
		if i < len(x.details) {
			d := &x.details[i]
			v.Detail, v.Where, v.File, v.Line = d.text, d.where, d.file, d.line
			v.Object, v.Via = cmp.Or(d.object, v.Object), d.via
		}
		events = append(events, v)
	}
	return events
}

// nameObjects calls the objects what the program calls them, where it tells.
func (x *Execution) nameObjects() {
	for i := range x.details {
		if o := x.events[i].obj; o != nil && !strings.Contains(o.what, ".") {
			if name := x.details[i].variable(); name != "" {
				o.what = name
			}
		}
	}
	if x.failure != nil {
		for i := range x.failure.Waiting {
			if w := &x.failure.Waiting[i]; w.on != nil {
				w.Object = w.on.name()
			}
		}
	}
}

func (o *object) name() string { return fmt.Sprintf("%s #%d", o.what, o.id) }

// atomicCall matches a call such as AddUint64(&m.next, and captures Add and m.next.
var atomicCall = regexp.MustCompile(`(\w+)(?:(?:Int|Uint)(?:32|64|ptr)|Pointer)\(&([\w.\[\]]+)[,)]`)

// Sources holds the text of the files that were compiled from an overlay, and so are on no disk.
var Sources map[string]string

// variable returns what the program calls the object of an access, such as
// "m.next", from the line of its source; "" if that cannot be told.
func (d *detail) variable() string {
	method, _, ok := strings.Cut(d.text, "(")
	if !ok || d.file == "" {
		return ""
	}
	source, known := Sources[d.file]
	if !known {
		text, err := os.ReadFile(d.file)
		if err != nil {
			return "" // the program was built elsewhere
		}
		source = string(text)
	}
	lines := strings.Split(source, "\n")
	if d.line < 1 || d.line > len(lines) {
		return ""
	}
	line := lines[d.line-1]
	if m := atomicCall.FindAllStringSubmatch(line, -1); len(m) == 1 && m[0][1] == method {
		return m[0][2]
	}
	end := strings.Index(line, "."+method+"(")
	if end < 0 || strings.Count(line, "."+method+"(") > 1 {
		return ""
	}
	start := end
	for depth := 0; start > 0; start-- { // an index may hold any expression
		c := rune(line[start-1])
		if c == ']' {
			depth++
		} else if c == '[' && depth > 0 {
			depth--
		} else if depth == 0 && c != '.' && c != '_' && !unicode.IsLetter(c) && !unicode.IsDigit(c) {
			break
		}
	}
	name := line[start:end]
	if !strings.Contains(name, ".") {
		return "" // a local name says little
	}
	return name
}

// A detail is what a report says of an event.
type detail struct {
	text, where, file string
	line              int
	via               string // see Event
	object            string // of a step on channels, which has no single object
}

// locate notes where the current thread's next access is made.
func (x *Execution) locate(t *thread) {
	t.where = caller()
	t.where.via = t.callerOfHelper()
}

// note says what the access did that was recorded last.
func (x *Execution) note(format string, args ...any) {
	d := x.cur.where
	d.text = fmt.Sprintf(format, args...)
	for len(x.details) < len(x.events)-1 {
		x.details = append(x.details, detail{})
	}
	x.details = append(x.details, d)
}

// isSupport reports whether f belongs to the runtime or to a package below xidlab/sim. It
// goes by the file, since an inlined closure is named after the function that it is inlined in.
func isSupport(f *runtime.Frame) bool {
	_, self, _, _ := runtime.Caller(0)
	root := self[:max(0, strings.LastIndex(self, "internal/sched/"))]
	return strings.HasPrefix(f.File, root+"sim/") || strings.HasPrefix(f.Function, "runtime.") || strings.HasPrefix(f.Function, "iter.")
}

// caller returns the innermost frame outside this package and the named functions.
func caller(wrappers ...string) detail {
	var pcs [32]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	for {
		f, more := frames.Next()
		inside := (strings.Contains(f.Function, "internal/sched.") || strings.HasSuffix(f.Function, "atomic.StorePlain") || isSupport(&f)) && !strings.HasSuffix(f.File, "_test.go")
		if !inside && f.Function != "" && !slices.Contains(wrappers, f.Function) {
			name := f.Function[strings.LastIndexByte(f.Function, '/')+1:]
			return detail{where: fmt.Sprintf("%s (%s:%d)", name, f.File[strings.LastIndexByte(f.File, '/')+1:], f.Line), file: f.File, line: f.Line}
		}
		if !more {
			return detail{}
		}
	}
}

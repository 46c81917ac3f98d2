package explore

import (
	"strings"

	"xidlab/core"
	"xidlab/internal/follow"
)

// A Program is a small client of a manager, in three parts: a sequential setup, concurrent threads, and a
// sequential end.
//
// Its text is
//
//	setup; thread || thread ...; end
//
// where each part is a sequence of operations, named like the methods of package core and separated by spaces.
// There are 1 to 8 threads. Setup and end may be empty, and may be omitted if that is unambiguous: the part
// before a single semicolon is the setup, unless it contains threads. name=Operation names a result, and each
// name is defined once. A thread may use its own names and those of the setup; the end may use all. A
// transaction may also be given as a number, None, MaxXid or MaxXid+1:
//
//	x=Begin; Commit(x) || s=Snapshot Includes(s, x); Status(x)
//
// In the list of operations below, x and y are transactions, s is a snapshot or
// guard, g is a guard, and k is the name of a unique key. a[1] is row 1 of collection
// a. v[t/k] is entry k of tenant t in the vault of collection v, v[-/k] is an entry
// that belongs to no tenant, and v[t/*] is the tenant's whole scope.
//
//	Begin  AllocateCommitted  Commit(x)  Rollback(x)  CommitGroup(x, y, ...)
//	Snapshot  Snapshot(x)  WithOwner(s, x)  Includes(s, x)  Scan(s, x)  InProgress(s)
//	Status(x)  OldestActive  PeekNext
//	Retain  Retain(x)  RetainSnapshot(s)  Release(g)  Err(g)  OldestRequired
//	Pin(x)  Unpin(x)  PinCount(x)  OldestPinned
//	PruneAborted  PruneAborted(x)  ObserveCommitted(x)
//	CheckpointExcluded  CheckpointProjection
//	ReservesUniqueKey(xmin, xmax, own, ...)  Insert(k, x)  Delete(k, x)
//	BeginSerializable(x)  RecordRead(x, a[1])  RecordCollectionRead(x, a)
//	RecordVaultRead(x, v[t/*])  WouldBeDangerous(x, a[1], v[t/k], ...)
//	CommitSerializable(x, a[1], v[t/k], ..., y, ...)
//	CommitCSN(x)  OldestCSN  GuardCSNs
//	Wait(k, x)  Cancel(k)
//
// Scan asks the same question as Includes, but calls core.VisibleBatch on a row that
// x created. PruneAborted without a bound prunes all that it can. Insert and Delete
// model a client that holds a lock on the key. Insert calls ReservesUniqueKey for
// every version of the key, and adds a version created by x if none reserves it.
// Delete makes x the deleter of the version that reserves it. The arguments of
// CommitSerializable after x are its writes and its released savepoints. The results of
// CommitCSN, OldestCSN and GuardCSNs are compared with the guards that the program does not release.
// In Wait and Cancel, k is the name of a context. Another thread must end each wait.
//
// A prefix such as c. sends an operation through the [core.Session] of that name:
//
//	x=c.Begin  c.Commit(x)  c.Rollback(x)  g=c.Retain  g=c.Retain(x)  c.Release(g)  c.Close(g)
//
// The arguments must be the session's current transaction and guard. A session is opened
// at its first use. One thread may use it, besides the setup and the end. c.CommitCSN(x) takes any xid.
type Program struct {
	Name  string // one word, for the command line
	Text  string
	About string // the bug that the program looks for
	Large bool   // the program has too many schedules for a complete search in a CI run

	// Asked, if set, limits the check to the results of the program's own operations, to
	// show a bug as a client sees it. Otherwise the model checker also checks the
	// contents and bound of each snapshot, the allocator's bound after every operation
	// that runs alone, and the manager's whole final state.
	Asked bool

	// These fields are set only in programs from [Ladders]. They give the operation that
	// is measured in the first thread, and the number of rounds of interference that the
	// second thread runs.
	Measures string
	Rounds   int
}

// parse returns the program's script.
func (p *Program) parse() (*script, error) {
	s, err := parse(p.Text)
	if err == nil {
		s.asked = p.Asked
	}
	return s, err
}

// A script is a parsed program.
type script struct {
	setup, end []step
	threads    [][]step

	vars []variable // of the names, and of unnamed snapshots and guards
	keys []string

	needs capability
	asked bool // see Program.Asked
}

// A variable holds the answer of one operation.
type variable struct {
	name string // "" if only the explorer asks about it
	sort sort
}

// A sort is a type of the notation.
type sort byte

const (
	xid      sort = 'x'
	snapshot sort = 's' // as an argument, a guard will do
	guard    sort = 'g'
	key      sort = 'k'

	rowKey         sort = 'r'
	collectionName sort = 'c'
	vaultKey       sort = 'v' // or a scope
	written        sort = 'w' // a row or an entry of a vault
	writtenOrXid   sort = 'm'
)

func (s sort) String() string {
	switch s {
	case xid:
		return "transaction"
	case snapshot:
		return "snapshot"
	case guard:
		return "guard"
	}
	return "key"
}

// A step is one operation of a script. The slots of its call are variables, and Dst is -1 if it sets none.
type step struct {
	follow.Call
	args    []arg
	xidArgs []arg // those that are transactions
	via     route
}

// with returns the call of st if the variables have the values xs. The result is valid until the next use of st.
func (st *step) with(xs []core.Xid) *follow.Call {
	for i, a := range st.xidArgs {
		st.Xids[i] = a.xid(xs)
	}
	return &st.Call
}

// An arg is a variable, a unique key, an Xid, or something to read or write.
type arg struct {
	v   int      // index of the variable or unique key; -1 for an Xid
	x   core.Xid // if v is -1
	key any      // a core.RowKey, a core.VaultKey, a collection; or nil
}

func (a arg) xid(xs []core.Xid) core.Xid {
	if a.v >= 0 {
		return xs[a.v]
	}
	return a.x
}

// stepsOfThreads returns the operations of the threads, by number.
func (s *script) stepsOfThreads() (steps []*step) {
	for _, t := range s.threads {
		for i := range t {
			steps = append(steps, &t[i])
		}
	}
	return steps
}

// threadsOfSteps returns the thread of each of these.
func (s *script) threadsOfSteps() (threads []int) {
	for i, t := range s.threads {
		for range t {
			threads = append(threads, i)
		}
	}
	return threads
}

// String returns the script in the notation that parse reads.
func (s *script) String() string {
	var threads []string
	for _, t := range s.threads {
		threads = append(threads, s.sequence(t))
	}
	text := strings.Join(threads, " || ")
	if len(s.setup) > 0 || len(s.end) > 0 {
		text = s.sequence(s.setup) + "; " + text
	}
	if len(s.end) > 0 {
		text += "; " + s.sequence(s.end)
	}
	if len(s.threads) > 1 {
		text = strings.TrimPrefix(text, "; ")
	}
	return text
}

func (s *script) sequence(steps []step) string {
	var texts []string
	for i := range steps {
		texts = append(texts, s.text(&steps[i]))
	}
	return strings.Join(texts, " ")
}

// text returns a step in the notation, with its name.
func (s *script) text(st *step) string {
	if st.Dst >= 0 && s.vars[st.Dst].name != "" {
		return s.vars[st.Dst].name + "=" + s.call(st)
	}
	return s.call(st)
}

// call returns a step in the notation, without its name.
func (s *script) call(st *step) string {
	if len(st.args) == 0 {
		return st.opName()
	}
	args := make([]string, len(st.args))
	for i, a := range st.args {
		switch {
		case a.key != nil:
			args[i] = keyText(a.key)
		case operations[st.Op].takes(i) == key:
			args[i] = s.keys[a.v]
		case a.v >= 0:
			args[i] = s.vars[a.v].name
		default:
			args[i] = follow.Name(a.x)
		}
	}
	return st.opName() + "(" + strings.Join(args, ", ") + ")"
}

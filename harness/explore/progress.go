package explore

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/sched"
)

// An OpProgress summarizes the progress of one operation over the executions of
// one program, with and without a stalled thread.
type OpProgress struct {
	Program  string
	Op       string // its name, as in package core
	Steps    int    // the most memory accesses made by a call that returned
	Blocked  string // how it blocked while another thread was stalled, or ""
	On       string // the lock or other variable that it waited for
	Measured bool   // the program comes from [Ladders], and Op is the operation that it measures
	Rounds   int    // how many times the program's other thread repeats its conflicting calls

	Executions int
	Complete   bool // the search covered every schedule
}

// ProgressExecutions is an execution limit for [Progress] that is high enough
// for a complete search of two short threads.
const ProgressExecutions = 3000

// progressSteps bounds their executions: an operation that makes more accesses
// than this does not end.
const progressSteps = 1000

// Progress runs a program, and then runs it again with each thread stalled
// permanently after each possible number of accesses, to see whether the other
// threads finish. It returns one result per operation, in the order of the list
// in [Program], or none if the manager lacks an interface that the program needs.
// Each search stops at the given number of executions.
//
// An operation is blocking if it ever waits for a stalled thread, and lock-free
// otherwise. It is wait-free, as far as these programs show, if its number of
// accesses stays bounded as interference grows; see [Ladders].
func Progress(ctx context.Context, open func() core.Manager, p Program, executions int) ([]OpProgress, error) {
	defer sched.Control()()
	m, err := examineNew(open)
	if err != nil {
		return nil, err
	}
	p.Text = fitSetup(p.Text, m.have)
	s, err := p.parse()
	if err != nil {
		return nil, fmt.Errorf("program %s: %w", p.Name, err)
	}
	if len(m.lacks(s)) > 0 {
		return nil, nil
	}
	if err := s.checkVisible(m); err != nil {
		return nil, err
	}
	g := &progress{c: newClient(s, open), ops: map[follow.Op]*OpProgress{}, most: executions, complete: true}
	for _, st := range s.stepsOfThreads() {
		if st.Op != follow.Insert && st.Op != follow.Delete && st.Op != follow.Cancel { // the client's own, with a lock
			name := st.Op.String()
			g.ops[st.Op] = &OpProgress{Program: p.Name, Op: name, Measured: name == p.Measures, Rounds: p.Rounds}
		}
	}
	longest := g.search(ctx, nil)
	if g.undecided != nil {
		return nil, g.undecided
	}
	for i := range longest {
		t := (i + len(s.threads)) % len(longest) // the manager's goroutines first
		for after := 0; after < longest[t] && !g.settled(p); after++ {
			g.search(ctx, &sched.Suspension{Thread: t, After: after})
		}
	}
	var list []OpProgress
	for op := range follow.Ops {
		if o := g.ops[op]; o != nil && (g.returned[op] || o.Blocked != "") {
			o.Executions, o.Complete = g.executions, g.complete
			list = append(list, *o)
		}
	}
	return list, ctx.Err()
}

type progress struct {
	c          *client
	ops        map[follow.Op]*OpProgress
	returned   [follow.Ops]bool // in some execution; a failure may end them all earlier
	most       int              // executions of one search
	executions int
	complete   bool
	buf        []sched.Op
	undecided  error // why the search without a stalled thread has no verdict
	livelocks  bool  // that search has confirmed a livelock
}

// settled reports whether stalling threads can add nothing that p is meant to show. The
// ladders beside writers only count steps; the crossings stall the same operations.
func (g *progress) settled(p Program) bool {
	for _, o := range g.ops {
		if o.Measured && (o.Blocked != "" || strings.HasSuffix(p.Name, besideWriter)) {
			return true
		}
	}
	return false
}

// search explores with a thread suspended, and returns how many accesses each
// thread made at most.
func (g *progress) search(ctx context.Context, suspend *sched.Suspension) []int {
	longest := make([]int, len(g.c.script.threads))
	steps := g.c.stepsOfThreads()
	type stuck struct {
		op       follow.Op
		schedule sched.Schedule
	}
	var found []stuck
	cfg := sched.Config{MaxExecutions: g.most, MaxSteps: progressSteps, Suspend: suspend}
	stats := sched.Explore(ctx, cfg, g.c.start, func(x *sched.Execution) bool {
		if f := x.Failure(); f != nil && !g.c.started {
			text, _, _ := strings.Cut(f.Error(), "\n")
			g.undecided = fmt.Errorf("the setup fails: %s", text)
			if f.Kind == sched.Uncontrolled {
				g.undecided = fmt.Errorf("%w: %s", ErrNoVerdict, f.Text)
			}
			return false
		}
		for t := range x.Threads() {
			if t == len(longest) {
				longest = append(longest, 0)
			}
			longest[t] = max(longest[t], x.ThreadSteps(t))
		}
		g.buf = x.Ops(g.buf[:0])
		for i, op := range g.buf {
			if o := g.ops[steps[i].Op]; o != nil && op.Returned {
				o.Steps = max(o.Steps, op.Steps)
				g.returned[steps[i].Op] = true
			}
		}
		if f := x.Failure(); f != nil && suspend != nil {
			for _, op := range stuckIn(f) {
				if o := g.ops[steps[op].Op]; o != nil && o.Blocked == "" {
					o.Blocked = f.Error()
					found = append(found, stuck{steps[op].Op, x.Schedule()})
				}
			}
		}
		if f := x.Failure(); f != nil && suspend == nil {
			switch {
			case f.Kind == sched.Uncontrolled:
				g.undecided = fmt.Errorf("%w: %s", ErrNoVerdict, f.Text)
			case f.Kind == sched.Livelock && !g.livelocks:
				g.undecided = g.c.confirmLivelock(x.Schedule(), x.Steps())
				g.livelocks = g.undecided == nil
			}
		}
		return g.undecided == nil
	})
	g.executions += stats.Executions
	g.complete = g.complete && stats.Complete
	for _, s := range found {
		o := g.ops[s.op]
		o.On, o.Blocked = g.explain(s.op, s.schedule, suspend)
	}
	return longest
}

// stuckIn returns the operations that do not end.
func stuckIn(f *sched.Failure) (ops []int) {
	if f.Kind == sched.Livelock && f.Op >= 0 {
		ops = append(ops, f.Op)
	}
	for _, w := range f.Waiting {
		if w.Op >= 0 {
			ops = append(ops, w.Op)
		}
	}
	return ops
}

// explain says on what op waits in an execution, and who holds that.
func (g *progress) explain(op follow.Op, schedule sched.Schedule, suspend *sched.Suspension) (on, how string) {
	x := sched.Replay(g.c.start, schedule, suspend)
	f := x.Failure()
	if f == nil {
		return "", "the operation does not block when the schedule is replayed"
	}
	steps := g.c.stepsOfThreads()
	events := x.Events()
	if f.Kind == sched.Livelock {
		last := events[len(events)-1]
		return unnumbered(last.Object), "it spins on " + last.Where
	}
	for _, w := range f.Waiting {
		if w.Op < 0 || steps[w.Op].Op != op {
			continue
		}
		how = w.For
		// The holder's last access to it is where it was taken.
		for i, e := range slices.Backward(events) {
			if e.Thread == w.Holder && e.Object == w.Object {
				if e.Op >= 0 {
					how += ", held by " + steps[e.Op].Op.String()
				}
				if where := events[i].Where; where != "" {
					how += ": " + where
				}
				break
			}
		}
		return unnumbered(w.Object), how
	}
	return "", ""
}

// unnumbered returns the name of an object without the number that it has in one
// execution.
func unnumbered(object string) string {
	name, _, _ := strings.Cut(object, " #")
	return name
}

// A verdict sums up what is known of one operation of one manager.
type verdict struct {
	seen     bool
	steps    int
	measured bool
	rungs    [rungs + 1]int // the most accesses on each
	partial  bool           // some executions on a rung were left out
	blocked  *OpProgress
}

func (v *verdict) grows() bool { return v.measured && v.rungs[rungs] > v.rungs[rungs-1] }

// verdictOn reads all that is known of op. A ladder that grows decides, even if the other
// one has more accesses.
func verdictOn(op string, list []OpProgress) verdict {
	for _, second := range []bool{false, true} {
		v := verdictBy(op, list, func(program string) bool { return strings.HasSuffix(program, besideWriter) == second })
		if v.grows() {
			return v
		}
	}
	return verdictBy(op, list, func(string) bool { return true })
}

func verdictBy(op string, list []OpProgress, onLadder func(program string) bool) (v verdict) {
	var searched [rungs + 1]bool
	for _, o := range list {
		if o.Op != op {
			continue
		}
		v.seen = true
		v.steps = max(v.steps, o.Steps)
		if o.Measured && o.Rounds <= rungs && onLadder(o.Program) {
			v.measured, v.partial = true, v.partial || !o.Complete
			v.rungs[o.Rounds] = max(v.rungs[o.Rounds], o.Steps)
			searched[o.Rounds] = true
		}
		if v.blocked == nil && o.Blocked != "" {
			v.blocked = &o
		}
	}
	// Of a ladder without all its rungs nothing can be said: an interrupt came.
	v.measured = v.measured && !slices.Contains(searched[:], false)
	return v
}

func (v *verdict) String() string {
	unsure := ""
	if v.partial {
		unsure = "?"
	}
	switch {
	case !v.seen:
		return "-"
	case v.blocked != nil:
		return "blocks"
	case v.grows():
		texts := make([]string, len(v.rungs))
		for i, n := range v.rungs {
			texts[i] = fmt.Sprint(n)
		}
		return "lock-free: " + strings.Join(texts, ", ")
	case v.measured:
		text := fmt.Sprintf("wait-free: %d%s", slices.Max(v.rungs[:]), unsure)
		if v.steps > slices.Max(v.rungs[:]) {
			text += fmt.Sprintf(", slow path %d", v.steps)
		}
		return text
	}
	return fmt.Sprintf("at most %d", v.steps)
}

// WriteProgress writes a table that classifies each operation of each manager
// as wait-free, lock-free or blocking, and says what a blocking one waits for.
func WriteProgress(w io.Writer, managers []string, of map[string][]OpProgress) error {
	t := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintf(t, "operation\t%s\n", strings.Join(managers, "\t"))
	type wait struct{ manager, on string }
	var waits []wait
	waiting := map[wait][]string{} // the operations
	example := map[wait]string{}
	for op := range follow.Ops {
		name := op.String()
		row := []string{name}
		unknown := true
		for _, m := range managers {
			v := verdictOn(name, of[m])
			row = append(row, v.String())
			unknown = unknown && !v.seen
			if v.blocked != nil {
				k := wait{m, v.blocked.On}
				if waiting[k] == nil {
					waits = append(waits, k)
					example[k] = name + ": " + v.blocked.Blocked
				}
				waiting[k] = append(waiting[k], name)
			}
		}
		if !unknown {
			fmt.Fprintln(t, strings.Join(row, "\t"))
		}
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprint(w, `
wait-free: k    at most k memory accesses, regardless of interference
                (k?: the search was incomplete;
                slow path n: up to n accesses in rare cases, such as the end of a
                segment; the slow path is not tested for a bound)
lock-free: ...  maximum accesses with 0, 1, 2, 3 rounds of interference; the count grows
blocks          the operation waits for a stalled thread
at most k       maximum accesses seen; not tested with growing interference
`)
	for _, m := range managers { // in this order
		for _, k := range waits {
			if k.manager != m {
				continue
			}
			text := fmt.Sprintf("%s waits for %s: %s", m, cmp.Or(k.on, "another thread"), strings.Join(waiting[k], ", "))
			if _, err := fmt.Fprintf(w, "\n%s\n  as %s\n", strings.Join(wrap(text, 84), "\n  "), example[k]); err != nil {
				return err
			}
		}
	}
	return nil
}

package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"

	"xidlab/harness/compare"
	"xidlab/harness/result"
	"xidlab/harness/stats"
)

// A kind of work is what somebody who chooses a design knows of his own workload.
type kind struct {
	name string // in a table
	in   string // in a sentence: "…with short transactions"
	of   func(*result.Row) bool
	all  bool // it is all the others together
	idle bool // it is a range of numbers of idle transactions
}

// From how many idle transactions on a line of the table is about these.
const hundredsIdle, thousandsIdle = 64, 1024

func idle(from int) kind {
	name := fmt.Sprintf("beside %d idle ones or more", from)
	return kind{name: name, in: "transactions " + name, idle: true}
}

// measured returns the kind under the name of the one number of idle transactions that
// was measured, if it was one.
func (k kind) measured(r *result.Run) kind {
	var numbers []string
	for i := range r.Rows {
		if n, ok := r.Rows[i].Param("active"); ok && k.of(&r.Rows[i]) && !slices.Contains(numbers, n) {
			numbers = append(numbers, n)
		}
	}
	if k.idle && len(numbers) == 1 {
		k.name = "beside " + numbers[0] + " idle ones"
		k.in = "transactions " + k.name
	}
	return k
}

// kinds are in the order of the table.
func kinds() []kind {
	load := func(names ...string) func(*result.Row) bool {
		return func(r *result.Row) bool { return slices.Contains(names, r.Workload) }
	}
	snapshots := func(from, below int) func(*result.Row) bool {
		return func(r *result.Row) bool {
			v, ok := r.Param("active")
			n, err := strconv.Atoi(v)
			return r.Workload == "txn-snapshot" && ok && err == nil && n >= from && n < below
		}
	}
	some, many := idle(hundredsIdle), idle(thousandsIdle)
	some.of, many.of = snapshots(hundredsIdle, thousandsIdle), snapshots(thousandsIdle, math.MaxInt)
	list := []kind{
		{name: "single writes, autocommit", in: "single autocommitted writes", of: load("autocommit")},
		{name: "short transactions, no snapshot", in: "short transactions without a snapshot", of: load("txn")},
		{name: "with a snapshot, few open", in: "short transactions with a snapshot", of: snapshots(0, hundredsIdle)},
		some,
		many,
		{name: "mostly reads", in: "mostly reads", of: load("read-mostly")},
		{name: "table scans", in: "table scans", of: load("scan")},
		{name: "long readers beside writers", in: "long readers beside writers", of: load("long-readers")},
		{name: "many aborts", in: "many aborts", of: load("rollback")},
		{name: "retained snapshots, horizon", in: "retained snapshots", of: load("retain")},
		{name: "a mix of everything", in: "a mix of everything", of: load("mixed")},
		{name: "serializable, no store", in: "serializable transactions without a store", of: load("serializable")},
		{name: "serializable, on a store", in: "serializable transactions", of: serializable(false)},
		{name: "the same, a few rows hot", in: "serializable transactions on hot rows", of: serializable(true)},
		{name: "snapshot isolation, on a store", in: "snapshot isolation on a store", of: func(r *result.Row) bool {
			level, ok := r.Param("level")
			return r.Workload == "ssi" && ok && level != "serializable"
		}},
		{name: "a recorded PostgreSQL server", in: "the recorded PostgreSQL workload", of: isTrace},
	}
	all := kind{name: "all of these together", in: "all kinds of work together", all: true, of: func(r *result.Row) bool {
		return slices.ContainsFunc(list, func(k kind) bool { return k.of(r) })
	}}
	return append([]kind{all}, list...)
}

// serializable is of serializable transactions on a store, with skewed keys or others.
func serializable(skewed bool) func(*result.Row) bool {
	return func(r *result.Row) bool {
		level, ok := r.Param("level")
		keys, _ := r.Param("keys")
		return r.Workload == "ssi" && (!ok || level == "serializable") && (keys == "zipf") == skewed
	}
}

// isTrace reports whether the row replays a recorded server: it says how much of the
// record it could follow.
func isTrace(r *result.Row) bool {
	return slices.ContainsFunc(r.Metrics, func(m result.Metric) bool {
		return m.Name == "horizon-samples" || m.Name == "savepoints-with-parent-xid"
	})
}

// A choice is what can be said of a kind of work with so many threads.
type choice struct {
	kind     kind
	threads  int
	run      *result.Run
	rows     int      // conditions that differ in more than the variant
	order    []string // the variants, as in the run
	variants []string // the fastest first, as it seems
	// lines compare each of the variants, in that order, with the first; that of the
	// first itself is empty.
	lines []versus
	needs int // pairs for a verdict
	only  int // of these kinds of work, if it is of all together and others are of more
}

// A versus says how a variant compares with the leader.
type versus struct {
	compare.Line
	disturbed bool // too few pairs were not, so all of them count
}

// mark says of a statement that it is of disturbed slices.
func (l versus) mark() string {
	if l.disturbed {
		return " *"
	}
	return ""
}

// leader is the variant that seems fastest.
func (c *choice) leader() string { return c.variants[0] }

// behind reports whether the i'th variant is shown to be slower than the leader, by more
// than what counts as the same.
func (c *choice) behind(i int) bool {
	return i > 0 && c.lines[i].Verdict == compare.Slower && c.lines[i].Lo > 1+margin
}

// margin is by how much designs may differ and still be the same to whoever chooses.
var margin = compare.DefaultOptions().Margin

// close reports whether the i'th variant is as fast as the leader for all that is known:
// it is not shown to be slower, nor do the figures say so.
func (c *choice) close(i int) bool {
	return !c.behind(i) && c.lines[i].Ratio <= 1+margin
}

// unbeaten returns the leader and the variants that are not behind, in the order of the
// run: nothing is told of any other.
func (c *choice) unbeaten() (names []string) {
	for i, v := range c.variants {
		if !c.behind(i) {
			names = append(names, v)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Compare(slices.Index(c.order, a), slices.Index(c.order, b)) })
	return names
}

// decided reports whether anything was shown.
func (c *choice) decided() bool { return len(c.unbeaten()) < len(c.variants) }

// beats reports whether the variant is not shown to be slower than the leader, while
// another is.
func (c *choice) beats(variant string) bool {
	return c.decided() && slices.Contains(c.unbeaten(), variant)
}

// line returns how the variant compares with the leader.
func (c *choice) line(variant string) versus {
	return c.lines[slices.Index(c.variants, variant)]
}

// next returns the line of the fastest variant that is shown to be slower than the
// leader.
func (c *choice) next() (name string, l versus) {
	for i, v := range c.variants {
		if c.behind(i) {
			return v, c.lines[i]
		}
	}
	return "", l
}

// choices returns what can be said of each kind of work, with one thread and with the
// most that had a CPU each, and of more than that.
func (m *model) choices() (list []*choice) {
	for _, k := range kinds() {
		for _, threads := range m.threadsOf(k) {
			if c := m.candidate(k, threads); c != nil {
				list = append(list, c)
			}
		}
	}
	// What is the same as one of the others is no headline.
	if len(slices.CompactFunc(slices.Clone(list), func(a, b *choice) bool { return a.kind.name == b.kind.name })) == 2 {
		list = slices.DeleteFunc(list, func(c *choice) bool { return c.kind.all })
	}
	// All statements are to hold together: each choice compares any two variants, as
	// which of them leads is known only from the same figures.
	pairs := 0
	for _, c := range list {
		pairs += len(c.variants) * (len(c.variants) - 1) / 2
	}
	o := compare.DefaultOptions().Share(pairs)
	kinds, most := map[int]int{}, 0 // by threads
	for _, c := range list {
		c.decide(o)
		if !c.kind.all {
			kinds[c.threads]++
			most = max(most, kinds[c.threads])
		}
	}
	for _, c := range list {
		if n := kinds[c.threads]; c.kind.all && n < most {
			c.only, c.kind.name = n, number(n)+" of these together"
		}
	}
	return list
}

// threadsOf returns the numbers of threads to speak of: one, the most that had a CPU
// each, and the most.
func (m *model) threadsOf(k kind) (list []int) {
	single, several, crowded := 0, 0, 0
	for _, r := range m.runs {
		for _, row := range r.Measured() {
			if !k.of(row) {
				continue
			}
			switch n := row.Threads; {
			case n == 1:
				single = 1
			case n <= max(r.Env.GOMAXPROCS, 1):
				several = max(several, n)
			default:
				crowded = max(crowded, n)
			}
		}
	}
	for _, n := range []int{single, several, crowded} {
		if n > 0 {
			list = append(list, n)
		}
	}
	return list
}

// candidate returns the choice of the run that has the most to say, undecided: of the
// newest version, with the most variants, and of these with the most slices. It is nil if
// no run has two variants.
func (m *model) candidate(k kind, threads int) *choice {
	var best *choice
	bestSlices := 0
	for _, r := range m.runs { // newest first
		if r.Xbench != m.runs[0].Xbench {
			continue
		}
		c := &choice{kind: k.measured(r), threads: threads, run: r}
		conditions := map[string]bool{}
		n := 0
		for _, row := range r.Measured() {
			if !c.has(row) {
				continue
			}
			conditions[row.FullName()+" "+row.Mode()] = true
			n += len(row.Slices)
			if !slices.Contains(c.variants, row.Variant) {
				c.variants = append(c.variants, row.Variant)
			}
		}
		c.rows = len(conditions)
		if len(c.variants) > 1 && (best == nil || cmp.Or(cmp.Compare(len(c.variants), len(best.variants)), cmp.Compare(n, bestSlices)) > 0) {
			best, bestSlices = c, n
		}
	}
	return best
}

// has reports whether the row is one of those that the choice is from.
func (c *choice) has(row *result.Row) bool { return row.Threads == c.threads && c.kind.of(row) }

// decide compares the variants.
func (c *choice) decide(o compare.Options) {
	c.needs = stats.Need(o.Confidence)
	compared := func(a, b string) versus {
		l, _ := compare.Together(c.run, a, b, c.has, o)
		if l.N >= c.needs || l.Dropped == 0 {
			return versus{Line: l}
		}
		// There are not pairs enough in which nothing was disturbed. That the others
		// count too is fair still, and is said wherever it is shown.
		all := o
		all.Disturbed = true
		l, _ = compare.Together(c.run, a, b, c.has, all)
		return versus{l, true}
	}
	// The order is by the ratio to one of them, whichever it is.
	c.order = slices.Clone(c.variants)
	first := c.variants[0]
	ratio := map[string]float64{first: 1}
	for _, v := range c.variants[1:] {
		if ratio[v] = compared(first, v).Ratio; ratio[v] == 0 {
			ratio[v] = math.Inf(1)
		}
	}
	slices.SortStableFunc(c.variants, func(a, b string) int { return cmp.Compare(ratio[a], ratio[b]) })
	lines := map[string]versus{}
	for _, v := range c.variants[1:] {
		lines[v] = compared(c.variants[0], v)
	}
	// And then by what is shown: medians of ratios to one need not be in the order of
	// those to another.
	slices.SortStableFunc(c.variants[1:], func(a, b string) int { return cmp.Compare(lines[a].Ratio, lines[b].Ratio) })
	c.lines = make([]versus, len(c.variants))
	for i, v := range c.variants {
		c.lines[i] = lines[v]
	}
}

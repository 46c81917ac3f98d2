package main

import (
	"cmp"
	"fmt"
	"strings"
)

// answersTable is the README's table of questions and answers. Its words must fit any figures, so a word such as
// "loses" needs a check with [cells.below].
func answersTable(out *cells, _ *file, _ *call, _ style) grid {
	ratio := out.factor
	ranged := func(key string) string {
		return fmt.Sprintf("%s (%.2f to %.2f)", ratio(key), out.value(key+" low").num, out.value(key+" high").num)
	}
	endured := func(figure string) string {
		epoch, lock := "endured "+figure+" epoch digits=2", "endured "+figure+" rwmutex digits=2"
		out.below(lock, epoch)
		out.below(epoch, epoch+" in=thousand")
		return out.at("%s", epoch) + " against " + out.at("%s", lock)
	}
	heap := func(variant string) string {
		return out.at("metric ycsb-a/rows=100000/hold=3s %s heap-growth-MiB in=reader digits=2", variant) + nbsp + "MiB"
	}
	const (
		trace  = "bench trace EqualCalls/epoch/hekaton"
		oldest = "loss txn-horizon/oldest=active rwmutex"
	)
	out.below(trace+" high", "1")

	g := grid{head: []string{"question", "answer"}, align: "ll"}
	ask := func(question string, sentences ...string) {
		g.rows = append(g.rows, []string{question, strings.Join(sentences, " ")})
	}
	ask("What does leaving one lock gain in [the store](docs/workloads.md)?",
		"`epoch` has "+ratio("score store epoch")+" the throughput of `rwmutex`,",
		"and `sharded` has "+ratio("score store sharded")+".")
	ask("And if a transaction has 20"+nbsp+"µs more work?",
		"In the plot's workload, `epoch` then has "+ranged("curve work=20us epoch"),
		"instead of "+ratio("curve work=0 epoch")+".")
	ask("And on [many cores](docs/choosing.md#many-cores)?",
		out.at("reach session-guarded/work=20us rwmutex,sharded,epoch"),
		"The rest of the engine is assumed to scale perfectly.")
	ask("What does [a real engine](paper/paper.md#82-does-that-hold-in-a-real-engine) gain?",
		"Badger in memory has "+ranged("bench badger Transfer/mean")+" its own throughput with `pipeline`,",
		"at the same isolation. Single workloads range from "+ratio("bench badger Transfer/least"),
		"to "+ratio("bench badger Transfer/most")+", and "+out.withoutGain()+" show no gain.")
	ask("What does [a long reader](docs/choosing.md#long-readers) cost?",
		"In 3"+nbsp+"s, the heap grows by "+heap("epoch")+" with `epoch`, and by "+heap("rwmutex")+" with `rwmutex`.",
		"The numbered commits cause that difference, not the lock.")
	ask("Is another design faster in the store?",
		"In a direct comparison, `epoch` has "+ranged("bench rivals Rivals/epoch/hekaton"),
		"the throughput of `hekaton`, and "+ranged("bench rivals Rivals/epoch/osic")+" that of `osic`.",
		"These models lack savepoints, recovery and serializable transactions.")
	ask("[Where does `epoch` lose?](paper/paper.md#84-where-does-it-lose)",
		"In a replay of a PostgreSQL log, it has "+ranged(trace)+" the throughput of `hekaton`",
		"if both get the same calls.",
		"If every transaction asks for the oldest active xid, it had "+ranged(oldest)+" that of `rwmutex` in our run.",
		"That run lacks [the remedy](docs/epoch.md#frequent-horizons) which `epoch` has now.")
	ask("What does it cost to [take no lock](paper/paper.md#long-runs)?",
		"In one run of "+out.at("endured goroutines epoch")+" busy goroutines, the slowest transaction of `epoch` took",
		endured("max")+" with `rwmutex`. The heap of `epoch` peaked at "+endured("heap")+".",
		"Both grow with more goroutines.")
	g.note = out.note()
	return g
}

// withoutGain counts the mixes of Badger whose interval does not lie above 1, as in "2 of 8".
func (c *cells) withoutGain() string {
	const prefix = "Transfer/oracle/"
	f, err := c.e.store.find("badger")
	if err != nil {
		c.err = cmp.Or(c.err, err)
		return "–"
	}
	mixes, n := f.linesBelow(prefix), 0
	for _, mix := range mixes {
		if c.value("bench badger "+prefix+mix+" low").num <= 1 {
			n++
		}
	}
	return fmt.Sprint(n, " of ", len(mixes))
}

// factor returns the value of a key as a ratio, with as many decimals as the verdict has.
func (c *cells) factor(key string) string {
	v := c.value(key)
	if v.doubt != "" {
		return fmt.Sprintf("%.2f×†", v.num)
	}
	return fmt.Sprintf("%.2f×", v.num)
}

// below fails the table unless the results show that a is less than b. Each is a key or a number.
func (c *cells) below(a, b string) {
	v, err := c.e.judge(a + " < " + b)
	if err == nil && !v.holds {
		err = fmt.Errorf("the results do not support %s < %s (%s): reword paper/answers.go", a, b, v.found)
	}
	c.err, c.from = cmp.Or(c.err, err), append(c.from, v.from...)
}

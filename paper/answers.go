package main

import (
	"cmp"
	"fmt"
	"strings"

	"xidlab/internal/format"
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
	const (
		trace   = "bench trace EqualCalls/epoch/hekaton"
		padding = "times autocommit epoch/epoch/padding=false threads=2 in=padding"
	)
	out.below("1", padding)
	out.below(trace+" high", "1")

	g := grid{head: []string{"question", "answer"}, align: "ll"}
	ask := func(question string, sentences ...string) {
		g.rows = append(g.rows, []string{question, strings.TrimSpace(strings.Join(sentences, " "))})
	}
	ask("Is any design [as fast as `epoch`](docs/choosing.md)?",
		"In the store, `epoch` has "+ranged("bench rivals Rivals/epoch/hekaton")+" the throughput of `hekaton`, and",
		ranged("bench rivals Rivals/epoch/osic")+" that of `osic`. Both lack savepoints, recovery and serializable transactions.")
	ask("[Where does `epoch` lose?](paper/paper.md#84-where-does-it-lose)",
		"It has "+ranged(trace)+" the throughput of `hekaton` on a PostgreSQL trace with equal calls.",
		out.worstLoss(), out.worstPattern())
	ask("What does it cost to [take no lock](paper/paper.md#long-runs)?",
		"In one run of "+out.at("endured goroutines epoch")+" busy goroutines, the slowest transaction of `epoch` took",
		endured("max")+" with `rwmutex`. The heap of `epoch` peaked at "+endured("heap")+".",
		"Both grow with more goroutines.")
	ask("What does [a real engine](paper/paper.md#82-does-that-hold-in-a-real-engine) gain?",
		"Badger in memory has "+ranged("bench badger Transfer/mean")+" its own throughput with `pipeline`,",
		"at the same isolation. Single workloads range from "+ratio("bench badger Transfer/least"),
		"to "+ratio("bench badger Transfer/most")+", and "+out.withoutGain()+" show no gain.")
	ask("Is [the padding](docs/report.md#is-the-padding-worth-it) worth it?",
		"Two threads make "+ratio(padding)+" as many autocommit writes with it, but the store hardly gains.")
	ask("And on [many cores](docs/predicting.md)?",
		out.at("reach session-guarded/work=20us rwmutex,sharded,epoch"),
		"The rest of the engine is assumed to scale perfectly.")
	g.note = out.note()
	return g
}

// worstLoss repeats the loss of epoch outside the store that the default run quotes. It is "" if there is no clear one.
func (c *cells) worstLoss() string {
	card, file, err := c.e.card("scorecard")
	if err != nil {
		c.err = cmp.Or(c.err, err)
		return ""
	}
	f := card.Outside
	if f == nil || f.Of != "epoch" || f.Hi >= 1 {
		return ""
	}
	mark := ""
	if f.Unreliable || file.run.Busy {
		mark, c.doubt = "†", true
	}
	return fmt.Sprintf("Its worst case in the microbenchmarks with equal work is %.2f×%s (%.2f to %.2f) "+
		"the throughput of %s, on %s with %s.",
		f.Median, mark, f.Lo, f.Hi, format.Code(f.Over), format.Code(f.Cases[0].FullName()),
		format.Plural(f.Cases[0].Threads, "thread"))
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

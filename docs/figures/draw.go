package main

import "fmt"

// steps writes one event a row: when, who, and what, in columns of lanes. An event
// with several lanes' text fills each.
func steps(c *canvas, top int, lanes []int, heads []string, rows [][]string) int {
	for i, h := range heads {
		c.text(lanes[i], top, "head", "start", h)
	}
	right := 0
	for _, row := range rows {
		for i, s := range row {
			right = max(right, lanes[i]+width("small", s))
		}
	}
	y := top + 10
	for n, row := range rows {
		y += 22
		c.text(0, y, "small", "start", fmt.Sprint(n+1))
		for i, s := range row {
			if s != "" {
				c.text(lanes[i], y, "small", "start", s)
			}
		}
		c.line("faint", 0, y+6, right, y+6)
	}
	return y + 12
}

// push: why an answer "not yet" stays right.
func push(c *canvas) {
	c.title = "A reader pushes its CSN into the status word before it answers; the commit then retries with a larger CSN"
	lanes := []int{24, 200, 420}
	heads := []string{"Commit(x)", "status word of x", "reader, snapshot at 7"}
	rows := [][]string{
		{"loads the word", "in progress, bound 0", ""},
		{"obtains CSN 7", "", ""},
		{"", "", "takes a snapshot at CSN 7"},
		{"", "in progress, bound 7", "pushes 7, then answers “invisible”"},
		{"CAS from bound 0: fails", "", ""},
		{"reloads, obtains CSN 8", "", ""},
		{"CAS from bound 7", "committed at 8", ""},
		{"", "", "checks again: 8 > 7, still invisible"},
	}
	y := steps(c, 16, lanes, heads, rows)
	c.note(24, y+14, "The bound is a lower bound on the CSN. A commit loads the word before it obtains its CSN, so the CSN is above",
		"that of every snapshot that has found x invisible. No thread waits.")
}

// clock: who writes the clock, and when.
func clock(c *canvas) {
	c.title = "The clock ticks only when a snapshot may separate two commits; most ticks leave the flag set for the next snapshot"
	type event struct {
		what, word, class string
	}
	draw := func(y int, name string, events []event) {
		c.text(0, y+20, "head", "start", name)
		for i, e := range events {
			x := 150 + i*88
			c.box(x, y, 62, 30, e.class, e.word)
			if i > 0 {
				c.arrow("", x-26, y+15, x-2, y+15)
			}
			c.text(x+31, y+46, "small", "middle", e.what)
		}
	}
	draw(0, "only commits", []event{{"start", "16, clear", plain}, {"commit 16", "16, clear", plain}, {"commit 16", "16, clear", plain}, {"commit 16", "16, clear", plain}})
	draw(76, "only snapshots", []event{{"start", "16, clear", plain}, {"snapshot 16", "16, set", highlight}, {"snapshot 16", "16, set", plain}, {"snapshot 16", "16, set", plain}})
	draw(152, "alternating", []event{{"start", "16, set", plain}, {"commit 17", "17, set", highlight}, {"snapshot 17", "17, set", plain}, {"commit 18", "18, set", highlight}, {"snapshot 18", "18, set", plain}})
	draw(228, "commits again", []event{{"start", "30, set", plain}, {"commit 31", "31, set", highlight}, {"commit 32", "32, clear", highlight}, {"commit 32", "32, clear", plain}, {"commit 32", "32, clear", plain}})
	c.note(150, 300, "Blue: a write to the clock. “set” means that a snapshot may have this CSN, so the next commit",
		"or abort needs a larger one. Every 16th tick clears the flag; the clock then stops until a snapshot.")
}

// blocks: the words say who has what.
func blocks(c *canvas) {
	c.title = "Goroutines take xids from blocks through cursors; the status words decide ownership"
	c.box(0, 0, 150, 34, plain, "allocator: next = 24")
	c.box(210, 0, 150, 34, plain, "cursor: next = 13")
	c.box(420, 0, 150, 34, plain, "cursor: next = 19")
	kinds := []struct{ class, mark string }{
		{done, "C"}, {done, "C"}, {gone, "A"}, {open, "P"}, {open, "P"}, {reserved, ""}, {reserved, ""}, {reserved, ""},
		{done, "C"}, {open, "P"}, {open, "P"}, {reserved, ""}, {reserved, ""}, {reserved, ""}, {reserved, ""}, {reserved, ""},
	}
	for i, k := range kinds {
		x := i * 38
		if i >= 8 {
			x += 14
		}
		c.box(x, 90, 34, 30, k.class, k.mark)
		c.text(x+17, 136, "small", "middle", fmt.Sprint(8+i))
	}
	c.arrow("", 285, 34, 5*38+17, 86)
	c.arrow("", 495, 34, 11*38+31, 86)
	c.arrow("", 75, 34, 75, 60, 16*38+10, 60, 16*38+10, 100)
	c.note(0, 166, "C committed, A aborted, P in progress; dashed: reserved. A block’s first xid (8, 16) is active from the block’s allocation.",
		"Begin changes a status word from reserved to in progress. A scan that must pass 13 to 15 changes them to sealed.",
		"Both use compare-and-swap, so one wins and the other retries.")
}

// log: what the directory holds.
func log(c *canvas) {
	c.title = "The commit log: the newest segments in a slice, older ones in a trie, most of them compacted or dropped"
	c.box(250, 0, 200, 44, highlight, "directory", "(copy on write)")
	c.box(120, 78, 120, 26, plain, "older (trie)")
	c.box(440, 78, 120, 26, plain, "newest (slice)")
	c.box(600, 78, 110, 26, plain, "observed gaps")
	c.arrow("", 290, 44, 190, 76)
	c.arrow("", 400, 44, 490, 76)
	c.arrow("", 450, 34, 640, 76)
	seg := []struct {
		x           int
		class, a, b string
	}{
		{0, reserved, "dropped", "all committed"}, {118, gone, "compacted", "abort bitmap"}, {236, open, "segment", "an xid is active"},
		{354, gone, "frame", "a guard needs it"}, {472, plain, "segment", "4096 words"}, {590, plain, "segment", "preallocated"},
	}
	for _, s := range seg {
		c.box(s.x, 150, 110, 44, s.class, s.a, s.b)
	}
	c.arrow("", 175, 104, 175, 148)
	c.arrow("", 200, 104, 280, 148)
	c.arrow("", 225, 104, 390, 148)
	c.arrow("", 500, 104, 527, 148)
	c.arrow("", 520, 104, 640, 148)
	c.text(0, 222, "small", "start", "xid 0")
	c.text(700, 222, "small", "end", "the next xid is in one of the last two segments")
	c.arrow("faint", 44, 218, 360, 218)
	c.note(0, 246, "A segment is compacted once its transactions have moved out, or finished at CSNs that every guard has reached.",
		"While a guard needs its CSNs, a frame stores them in fewer bits. Unpruned aborts take one bit per xid.",
		"A snapshot references the directory that was current when it was taken.")
}

// reuse: no grace period.
func reuse(c *canvas) {
	c.title = "A reused array starts above every CSN it has held, so a stale compare-and-swap fails"
	lanes := []int{24, 250, 480}
	heads := []string{"stalled thread", "one status word", "compacting thread"}
	rows := [][]string{
		{"loads: in progress, bound 17", "in progress, bound 17   (xid 100)", ""},
		{"", "committed at 40", ""},
		{"", "", "all finished by CSN 40: compacts"},
		{"", "", "marks the old header as reused"},
		{"", "reserved, bound 41   (xid 8292)", "refills above all earlier CSNs"},
		{"CAS from bound 17: fails", "", ""},
		{"loads: reserved, bound 41", "", ""},
		{"checks the header: reused", "", ""},
		{"looks up xid 100: compacted", "", ""},
	}
	y := steps(c, 16, lanes, heads, rows)
	c.note(24, y+14, "CSNs only grow, so a CAS from an earlier generation fails. A reader checks the header after it loads the word.",
		"An array can therefore be reused at once, without a grace period.")
}

// guard: both orders.
func guard(c *canvas) {
	c.title = "A guard claims its slot before it reads the clock; a vacuum reads the clock before the slots"
	lanes := []int{24, 230, 440}
	heads := []string{"Retain", "its slot", "vacuum"}
	rows := [][]string{
		{"", "free", "reads the clock: 30"},
		{"claims a slot", "claimed", ""},
		{"takes a snapshot at CSN 31", "claimed, at least 30", "pushes 30 on the claim"},
		{"its CAS fails: a new snapshot", "", ""},
		{"announces 31", "31", ""},
		{"", "", "next time: at most 31"},
		{"Release", "31, released", "a prune no longer sees it"},
		{"runs deferred prunes", "free", "a horizon no longer sees it"},
	}
	y := steps(c, 16, lanes, heads, rows)
	c.note(24, y+14, "If the vacuum finds the slot free, it uses CSN 30, and any later guard has a CSN of at least 30.",
		"Reversing the order on either side lets the horizon pass the guard.")
}

// group: one word decides.
func group(c *canvas) {
	c.title = "The members of a group are linked to one word, which decides all of them at once"
	for i, x := range []string{"12", "15", "40"} {
		y := i * 44
		c.text(60, y+20, "small", "end", "word of "+x)
		c.box(70, y, 130, 30, open, "link to group 3")
		c.arrow("", 200, y+15, 270, 59)
	}
	c.box(274, 40, 190, 40, highlight, "group 3", "in progress, bound 7")
	c.arrow("highlight", 464, 60, 520, 60)
	c.text(492, 52, "small", "middle", "CAS")
	c.box(524, 40, 150, 40, done, "committed at 9")
	c.note(0, 156, "Readers of a linked word push the group’s word. The group obtains its CSN after the last link.",
		"If a member has already finished, the group fails and the others become active again, with a higher bound.",
		"A thread that must commit or abort a member completes the group first, so a stalled caller blocks no other thread.")
}

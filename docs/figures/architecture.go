package main

// A block is a box of the architecture: what it is, and the packages that implement it.
type block struct {
	name     string
	packages []string
}

// stages are the columns of the architecture, in the order in which data passes through them.
var stages = []struct {
	head   string
	blocks []block
}{
	{"managers", []block{
		{"built-in designs", []string{"variants"}},
		{"your engine", []string{"core/xids", "core/timestamp"}},
	}},
	{"checks, measurements", []block{
		{"checks", []string{"harness/check", "harness/explore"}},
		{"measurements", []string{"harness/measure"}},
	}},
	{"files", []block{
		{"evidence", []string{"harness/result"}},
		{"results", []string{"harness/result"}},
	}},
	{"verdict", []block{
		{"one decision", []string{"harness/verdict"}},
	}},
	{"outputs", []block{
		{"the terminal", []string{"cli"}},
		{"plots, page, CSV", []string{"harness/report"}},
	}},
}

// architecture draws the path from a manager to the outputs of xbench.
func architecture(c *canvas) {
	c.title = "Managers are checked and measured. The files of both lead to one verdict, which all outputs print."
	const w, h, gap, top = 140, 66, 40, 28
	const upper, lower = top + h/2, top + h + 14 + h/2
	const middle = (upper + lower) / 2
	for i, s := range stages {
		x := i * (w + gap)
		c.text(x+w/2, 14, "head", "middle", s.head)
		for j, b := range s.blocks {
			y, class := []int{upper, lower}[j], plain
			if len(s.blocks) == 1 {
				y, class = middle, highlight
			}
			c.box(x, y-h/2, w, h, class)
			c.text(x+w/2, y-14, "", "middle", b.name)
			for k, p := range b.packages {
				c.text(x+w/2, y+6+16*k, "small", "middle", p)
			}
		}
	}
	for _, y := range []int{upper, lower} {
		after := func(stage int) int { return stage*(w+gap) + w }
		c.arrow(plain, after(0), y, after(0)+gap, y)
		c.line(plain, after(0)+gap/2, y, after(0)+gap/2, middle)
		c.arrow(plain, after(1), y, after(1)+gap, y)
		c.arrow(plain, after(2), y, after(2)+gap/2, y, after(2)+gap/2, middle, after(2)+gap, middle)
		c.arrow(plain, after(3), middle, after(3)+gap/2, middle, after(3)+gap/2, y, after(3)+gap, y)
	}
	c.note(0, lower+h/2+24, "Every call of a manager goes through the interfaces of core.",
		"A violation in either file excludes its variant from the verdict.")
}

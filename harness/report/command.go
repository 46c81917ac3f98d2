package report

import (
	"xidlab/harness/result"
	"xidlab/internal/format"
)

// commandOf is how to make the figures of a run again, and to draw one kind of its
// plots, or none.
func (m *model) commandOf(r *result.Run, kind string) *Command {
	c := &Command{Text: format.Command(r.Command), Makes: "the figures"}
	if kind != "" {
		c.Text += " && xbench plot -kind " + kind
		c.Makes = "the figures, and this kind of plot"
	}
	return c
}

package explore

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/sched"
)

// The report fits on one screen. Its HTML form has what the text leaves out.
const (
	textWidth  = 100
	textHeight = 44

	failureLines, witnessLines, programLines, sequenceLines = 3, 12, 2, 3

	leastStepLines = 4 // only very long names in the other lines leave less room
)

// WriteText writes the report for a terminal of 100 columns, in at most 44 lines: what failed, why,
// the steps of the threads in their order, and how to replay them. It says where it leaves steps out.
func (r *Report) WriteText(w io.Writer) error {
	var head []string
	switch title, fine := r.title(), "nothing is wrong with this execution"; {
	case title == "" && r.Failure == "":
		head = paragraph("ok: ", fine, failureLines)
	case title == "":
		head = paragraph("FAIL: ", r.Failure, failureLines)
	case r.Failure == "":
		head = paragraph("ok   ", title+": "+fine, failureLines)
	default:
		head = paragraph("FAIL ", title+": "+r.Failure, failureLines)
	}
	var witness []string
	for _, line := range r.Witness {
		lines := paragraph("    ", line, witnessLines/2)
		lines[0] = lines[0][2:]
		witness = append(witness, lines...)
	}
	head = slices.Concat(head, format.Shorten(witness, witnessLines, "  "), []string{""})
	if r.Text != "" {
		head = append(head, paragraph("program   ", r.Text, programLines)...)
	}
	head = append(head, listOps("setup     ", r.Before)...)

	tail := slices.Concat(listOps("end       ", r.After), r.pauses())
	if r.Found != "" {
		found := r.Found
		if seed := fmt.Sprint("seed ", r.Seed); !strings.Contains(found, seed) {
			found += "; " + seed
		}
		label := "found by  "
		if r.Failure == "" {
			label = "method    "
		}
		tail = append(tail, paragraph(label, found, 2)...)
	}
	if r.Schedule != "" {
		tail = append(tail, paragraph("schedule  ", r.Schedule, 1)...)
	}
	if r.Replay != "" {
		tail = append(tail, "replay    "+r.Replay) // a command may not be wrapped
	}
	steps := r.stepTable(max(textHeight-len(head)-len(tail)-2, leastStepLines))
	if len(steps) > 0 {
		steps = slices.Concat([]string{""}, steps, []string{""})
	}
	_, err := io.WriteString(w, strings.Join(slices.Concat(head, steps, tail), "\n")+"\n")
	return err
}

// paragraph wraps s after a label. Beyond the most lines it keeps the start.
func paragraph(label, s string, most int) []string {
	const more = " …"
	lines := wrap(format.Printable(s), textWidth-len(label))
	if len(lines) > most {
		lines = wrap(format.Printable(s), textWidth-len(label)-format.Width(more))[:most]
		lines[most-1] += more
	}
	for i := range lines {
		lines[i], label = label+lines[i], strings.Repeat(" ", len(label))
	}
	return lines
}

// listOps lists sequential operations with their results.
func listOps(label string, ops []ReportOp) []string {
	if len(ops) == 0 {
		return nil
	}
	var texts []string
	for _, o := range ops {
		text := o.Text
		if !o.Returned {
			text += " " + o.ending()
		} else if o.Answer != "" {
			text += " -> " + o.Answer
		}
		if o.Failing || !o.Returned {
			text += failingMark
		}
		texts = append(texts, text)
	}
	text := strings.Join(texts, ";  ")
	return format.Shorten(paragraph(label, text, len(text)), sequenceLines, strings.Repeat(" ", len(label)))
}

// pauses says where a call was when other threads ran. In a minimal schedule the bug needs each of these.
func (r *Report) pauses() (lines []string) {
	const most = 3
	var texts, inOneLine []string // the latter are mostly waits, so they count only if there are no others
	for i := range r.Events {
		e, rest, list := &r.Events[i], r.Events[i+1:], &texts
		_, _, place := describe(e)
		where := strings.TrimSuffix(" after "+place, " after ")
		next := slices.IndexFunc(rest, func(later sched.Event) bool { return later.Op == e.Op })
		if e.Op < 0 || next < 0 && (r.Ops[e.Op].Returned || r.Ops[e.Op].Answer != "") {
			continue // it has ended, or waits for ever
		} else if next >= 0 {
			if from, to := gap(e, &rest[next]); from != "" && to != "" && from != to {
				where = " between " + from + " and " + to
			} else {
				list = &inOneLine
			}
			rest = rest[:next]
		}
		var others []string
		for _, other := range rest {
			if other.Thread != e.Thread { // a thread's buffered stores are steps of their own
				others = append(others, threadName(other.Thread))
			}
		}
		if slices.Sort(others); others != nil {
			*list = append(*list, fmt.Sprintf("%s pauses in %s%s, for %s", threadName(e.Thread), r.Ops[e.Op].Text,
				where, format.List(slices.Compact(others), "and")))
		}
	}
	if texts == nil {
		texts = inOneLine
	}
	if len(texts) > most {
		texts = append(texts[:most-1], fmt.Sprint("and ", len(texts)-most+1, " later pauses"))
	}
	for _, text := range texts {
		lines = append(lines, paragraph("switch    ", text, len(text))...)
	}
	return lines
}

// gap returns the lines of two accesses. If they are in helpers, it prefers the lines of one function that lead to them.
func gap(a, b *sched.Event) (from, to string) {
	for _, pair := range [][2]string{{a.Where, b.Where}, {a.Via, b.Where}, {a.Where, b.Via}, {a.Via, b.Via}} {
		f, from := splitWhere(pair[0])
		if g, to := splitWhere(pair[1]); f == g && from != to {
			return from, to
		}
	}
	_, _, from = describe(a)
	_, _, to = describe(b)
	return from, to
}

// wrap fits s into a column. It keeps the spacing of a text that fits, and splits
// words that are wider than the column.
func wrap(s string, width int) []string {
	if format.Width(s) <= width {
		return []string{s}
	}
	var words []string
	for word := range strings.FieldsSeq(s) {
		for part := range slices.Chunk([]rune(word), max(width, 1)) {
			words = append(words, string(part))
		}
	}
	return format.Wrap(strings.Join(words, " "), func(_ int, line string) bool { return format.Width(line) <= width })
}

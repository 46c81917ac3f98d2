package render

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"xidlab/internal/format"
)

// A Progress shows how far a run has advanced. On a terminal it keeps one line up to date; on any
// other output it writes a new line from time to time.
type Progress struct {
	w       io.Writer
	columns int // of the terminal, 0 if it is none
	began   time.Time
	shown   time.Time
	width   int // of the line on the terminal
	done    int // calls of Count
	tenth   int // of the run that a plain line was written for

	quarters int // of the work that plain lines have reported
}

// defaultColumns is the width of a terminal that does not tell.
const defaultColumns = 80

// NewProgress returns a Progress that writes to w.
func NewProgress(w io.Writer) *Progress {
	p := &Progress{w: w, began: time.Now(), tenth: -1}
	if f, ok := w.(*os.File); ok && os.Getenv("TERM") != "dumb" {
		p.columns = columns(f)
	}
	return p
}

// show displays how many of all steps are done.
func (p *Progress) show(done, total int, left time.Duration, what string) {
	now := time.Now()
	if p.columns > 0 {
		if now.Sub(p.shown) < 100*time.Millisecond {
			return
		}
		p.shown = now
		p.Say(fmt.Sprintf("%3d%%  %s left  %s", 100*done/total, left.Round(time.Second), what))
		return
	}
	if tenth := 10 * done / total; tenth > p.tenth {
		p.tenth = tenth
		fmt.Fprintf(p.w, "%3d%% of %d after %s, about %s left\n", 10*tenth, total, now.Sub(p.began).Round(time.Second), left.Round(time.Second))
	}
}

// Stage announces a stage, and starts the clock again.
func (p *Progress) Stage(what string) {
	fmt.Fprintln(p, what)
	*p = *NewProgress(p.w)
}

// Write erases the progress line, and writes text in its place.
func (p *Progress) Write(text []byte) (int, error) { return p.Above(p.w).Write(text) }

// Left shows the one line of a job whose remaining time is known. If the output is not a terminal, it writes a line
// once a minute.
func (p *Progress) Left(left time.Duration, doing string) {
	elapsed := time.Since(p.began)
	if p.columns > 0 {
		p.Bar(float64(elapsed)/float64(elapsed+max(left, 1)), doing)
	} else if time.Since(cmp.Or(p.shown, p.began)) >= time.Minute {
		p.shown = time.Now()
		fmt.Fprintf(p.w, "about %s left; %s\n", left.Round(time.Second), doing)
	}
}

// Part returns the progress callback for part i of a job with n parts, each of which has the given
// time budget. The callback writes only to a terminal.
func (p *Progress) Part(i, n int, budget time.Duration) func(done float64, what string) {
	return func(done float64, what string) {
		if done += float64(i); p.columns > 0 {
			p.show(int(1000*done), 1000*n, time.Duration((float64(n)-done)*float64(budget)), what)
		}
	}
}

// Clear erases the progress line from a terminal.
func (p *Progress) Clear() {
	if p.width > 0 {
		fmt.Fprintf(p.w, "\r%s\r", strings.Repeat(" ", p.width))
		p.width = 0
	}
}

// Above returns a writer that erases the progress line before it writes to w.
func (p *Progress) Above(w io.Writer) io.Writer { return clearing{p, w} }

type clearing struct {
	progress *Progress
	w        io.Writer
}

func (c clearing) Write(text []byte) (int, error) {
	c.progress.Clear()
	return c.w.Write(text)
}

// Say shows a line on a terminal.
func (p *Progress) Say(s string) {
	if p.columns == 0 {
		return
	}
	line := []rune(s)
	if most := max(p.columns-2, 1); len(line) > most {
		line = append(line[:most-1], '…') // a line that wraps could not be replaced
	}
	fmt.Fprintf(p.w, "\r%-*s", p.width, string(line))
	p.width = len(line)
}

// plainEvery is how often a line is written where there is no terminal.
const plainEvery = 10 * time.Second

// Gate shows the state of one of the gate's benchmarks. A benchmark that has a verdict gets a line
// of its own.
func (p *Progress) Gate(line string, decided bool) {
	switch {
	case decided:
		p.Clear()
		fmt.Fprintln(p.w, line)
	case p.columns > 0:
		p.Say(line)
	case time.Since(cmp.Or(p.shown, p.began)) >= plainEvery:
		p.shown = time.Now()
		fmt.Fprintln(p.w, line)
	}
}

// Import shows a stage of xbench import. If total is 0, done counts bytes. An import that waits for
// its first input has no stage, and shows nothing.
func (p *Progress) Import(now time.Time, stage string, done, total int64) {
	amount := fmt.Sprintf("%d MB", done/1e6)
	if total > 0 {
		amount = fmt.Sprintf("%3d%%", min(100*done/total, 100))
	}
	switch line := fmt.Sprintf("%s  %s  %s", now.Sub(p.began).Round(time.Second), amount, format.Line(stage)); {
	case stage == "":
	case p.columns > 0:
		p.Say(line)
	case now.Sub(cmp.Or(p.shown, p.began)) >= plainEvery:
		p.shown = now
		fmt.Fprintln(p.w, line)
	}
}

// Count shows that another job has ended; total is the number of all jobs.
func (p *Progress) Count(total int, name string) {
	p.done++
	p.show(p.done, total, time.Since(p.began)/time.Duration(p.done)*time.Duration(total-p.done), name)
}

// Bar shows the share of the work that is done: as a bar on a terminal, elsewhere in a
// plain line for each quarter.
func (p *Progress) Bar(done float64, what string) {
	const width = 20
	elapsed := time.Since(p.began)
	left := time.Duration(float64(elapsed) * (1 - done) / done).Round(time.Second)
	switch {
	case p.columns > 0 && time.Since(p.shown) >= 100*time.Millisecond:
		p.shown = time.Now()
		p.Say(fmt.Sprintf("[%-*s] %3.0f%%  %s left  %s", width, strings.Repeat("#", int(done*width)), 100*done, left, what))
	case p.columns == 0 && done < 1 && int(4*done) > p.quarters:
		p.quarters = int(4 * done)
		fmt.Fprintf(p.w, "%d%% after %s, about %s left\n", 25*p.quarters, elapsed.Round(time.Second), left)
	}
}

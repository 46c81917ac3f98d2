package check

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"time"

	"xidlab/harness/check/internal/history"
	"xidlab/harness/check/internal/linear"
	"xidlab/harness/check/internal/stress"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/limit"
	"xidlab/internal/outfile"
)

// historyExt is the extension of recordings.
const historyExt = ".history"

// Histories judges files that have been recorded, or written by hand. Its error wraps [exit.ErrBroken] if one
// contradicts the contract.
func Histories(files []string, o Output) error {
	var wrong []string
	var unfinished error
	for _, name := range files {
		j, err := judgeFile(name)
		if err != nil {
			return exit.UsageError(err)
		}
		v := j.verdict
		switch {
		case v.Violation != nil:
		case j.failure != "":
			wrong = append(wrong, name)
			fmt.Fprintf(o.Out, "%s: %v: WRONG\n  the recording ended in a failure: %s\n", name, j, format.Line(j.failure))
			continue
		case j.pending != "" && filepath.Ext(name) == historyExt:
			fmt.Fprintf(o.Out, "%s: %v: UNDECIDED\n", name, j)
			unfinished = exit.Join(unfinished, exit.WithCode(exit.Inconclusive, fmt.Errorf(
				"in %s, %s never returned: check the manager itself for a deadlock or a panic", name, j.pending)))
			continue
		default:
			fmt.Fprintf(o.Out, "%s: %v: no violation%s\n", name, j, undecided(v.Undecided))
			continue
		}
		wrong = append(wrong, name)
		fmt.Fprintf(o.Out, "%s: %v: WRONG\n", name, j)
		if err := o.writeProof(strings.TrimSuffix(filepath.Base(name), filepath.Ext(name)), v.Violation, nil); err != nil {
			return exit.Join(fmt.Errorf("%w in %s", exit.ErrBroken, name), err)
		}
	}
	if len(wrong) > 0 {
		return exit.Join(fmt.Errorf("%w in %s", exit.ErrBroken, strings.Join(wrong, ", ")), unfinished)
	}
	return unfinished
}

// A judgement is what came of judging a file.
type judgement struct {
	verdict *linear.Verdict
	head    history.Header
	workers map[int32]bool
	windows int // 1: as a whole
	took    time.Duration
	failure string // that has ended the recording, or ""
	pending string // the first call that never returned, or ""
}

// mostAtOnce is how many operations are judged as one history, if they stay within [limit.Window].
// Longer ones are judged window by window, which needs less memory and notices a little less.
const mostAtOnce = 2_000_000

// judgeFile reads and judges a history of either form.
func judgeFile(name string) (*judgement, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	r, err := history.NewReader(name, f)
	if _, text := errors.AsType[*history.SyntaxError](err); text || errors.Is(err, history.ErrNotHistory) {
		return nil, fmt.Errorf("%w; for a history of transactions, such as Jepsen's, add -isolation", err)
	} else if err != nil {
		return nil, err
	}
	j := &judgement{head: r.Header(), workers: map[int32]bool{}, windows: 1}
	j.head.Manager, j.failure, _ = strings.Cut(j.head.Manager, format.FailedSuffix)
	h := &history.History{Header: j.head}
	var stream *linear.Stream
	var held int64                                                                           // the heap at the start of the window, and the operations since then
	weight := func(o *history.Op) int64 { return 128 + 2*int64(cap(o.Set)+2*cap(o.Probes)) } // lists cost the check little
	judge := func(do func()) {
		began := time.Now()
		do()
		j.took += time.Since(began)
	}
	for {
		var op history.Op
		if err := r.Next(&op); err == io.EOF {
			break
		} else if err != nil {
			return nil, err
		}
		j.workers[op.Worker] = true
		if op.IsPending() && j.pending == "" {
			j.pending = op.String()
		}
		if h.Ops = append(h.Ops, op); stream == nil {
			if held += weight(&op); len(h.Ops) <= mostAtOnce && limit.Window.Check(held) == nil {
				continue
			}
			stream, held = linear.NewStream(j.head), 0
		}
		for i := range h.Ops {
			judge(func() {
				if stream.Add(&h.Ops[i]) {
					held += weight(&h.Ops[i])
				}
			})
			if stream.Windows() >= j.windows {
				var m runtime.MemStats
				runtime.GC()
				runtime.ReadMemStats(&m)
				held, j.windows = int64(m.HeapAlloc)-128*int64(cap(h.Ops)), stream.Windows()+1
			}
			if err := limit.Window.Check(held); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
		h.Ops = nil
	}
	judge(func() {
		if stream == nil {
			j.verdict = linear.Check(h)
			return
		}
		j.verdict = stream.Verdict()
		j.windows = stream.Windows()
	})
	return j, nil
}

func (j *judgement) String() string {
	of, in := "", ""
	if j.head.Manager != "" {
		of = " on " + j.head.Manager
	}
	if j.windows > 1 {
		in = fmt.Sprintf(" in %d windows", j.windows)
	}
	return fmt.Sprintf("%d operations of %d workers%s, checked%s in %v", j.verdict.Ops, len(j.workers), of, in, j.took.Round(100*time.Microsecond))
}

func undecided(n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprintf(" (%d answers undecided)", n)
}

// saveInto returns what keeps recordings in a folder.
func saveInto(dir string) func(stress.Cell, *history.History) error {
	n := 0
	return func(c stress.Cell, h *history.History) error {
		n++
		return outfile.History.Create(filepath.Join(dir, fmt.Sprintf("%s-%04d%s", baseName(c), n, historyExt)), h.WriteBinary)
	}
}

// checkKept refuses a folder for the recordings in which a file of another kind has a name that saveInto may give.
func (c *Config) checkKept() error {
	entries, _ := os.ReadDir(c.Recordings) // the first recording creates the folder, or says why it cannot
	for _, v := range c.Variants {
		prefix := baseName(stress.Cell{Manager: v.Name})
		for _, e := range entries {
			if !strings.HasPrefix(e.Name(), prefix) || !numberedHistory.MatchString(e.Name()) {
				continue
			}
			if err := outfile.History.Check(filepath.Join(c.Recordings, e.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

var numberedHistory = regexp.MustCompile(`-\d{4,}\` + historyExt + `$`)

// writeProof shows a proof and writes it as JSON and as a page, and the history
// that it is about, if that is no file yet. What is shown is shown even if nothing
// can be written.
func (o Output) writeProof(stem string, v *linear.Violation, h *history.History) error {
	writeViolation(o.Out, v)
	if o.Dir == "" {
		return nil
	}
	file := filepath.Join(o.Dir, stem)
	err := cmp.Or(outfile.Proof.Create(file+".json", v.WriteJSON), outfile.ViolationPage.Create(file+".html", v.WriteHTML))
	written := file + ".html shows it"
	if err == nil && h != nil {
		err = outfile.History.Create(file+historyExt, h.WriteBinary)
		if linear.Check(h).Violation == nil { // a panic or a blocked call
			written += fmt.Sprintf("; %s has the history up to the violation", file+historyExt)
		} else {
			written += fmt.Sprintf("; %s check %s reproduces it", o.Self, file+historyExt)
		}
	}
	if err != nil {
		return exit.EnvironmentError(fmt.Errorf("the violation above could not be written: %w", err))
	}
	_, err = fmt.Fprintf(o.Out, "  %s\n\n", written)
	return err
}

// baseName is a cell as the beginning of a file's name.
func baseName(c stress.Cell) string {
	return strings.NewReplacer("/", "-", " ", "-", "=", "-").Replace(c.Manager + "-" + c.Load)
}

package survey

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"xidlab/harness/check"
	"xidlab/harness/internal/isolation"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/textfile"
)

// Files judges histories of transactions; "-" is standard input. It judges them by the level, or by their own if that
// is "", and returns the levels that it has used. Its error wraps [exit.ErrBroken] if a level forbids an anomaly.
func Files(files []string, level string, o check.Output) (levels []string, err error) {
	by, err := judgeBy(level)
	if err != nil {
		return nil, exit.UsageError(err)
	}
	var wrong []string
	var undecided error
	pages := map[string]int{} // files of several folders may have one name
	for _, file := range files {
		name := format.Printable(file)
		if file == "-" {
			name = "stdin"
		}
		h, err := readTransactions(file, name)
		if err != nil {
			return nil, exit.UsageError(errors.New(format.Printable(err.Error())))
		}
		v, j, err := judgeTransactions(o.Out, name, h, by)
		if err != nil {
			return nil, exit.UsageError(fmt.Errorf("%s: %w", name, err))
		}
		own := levelsOf(h, by)
		levels = slices.Compact(slices.Sorted(slices.Values(append(levels, own...))))
		if j.Outcome == isolation.Undecided {
			undecided = exit.Join(undecided, exit.WithCode(exit.Inconclusive, fmt.Errorf("%s is undecided: %s", name, j.Reason)))
		}
		if j.Outcome != isolation.Violated {
			continue
		}
		wrong = append(wrong, name+" ("+format.List(own, "and")+")")
		stem := pageName(name)
		if pages[stem]++; pages[stem] > 1 {
			stem = fmt.Sprintf("%s-%d", stem, pages[stem])
		}
		if _, err := writeAnomalies(o.Out, o.Dir, stem, v, j.Anomalies, false); err != nil {
			return nil, exit.Join(fmt.Errorf("%w in %s", exit.ErrBroken, name), err)
		}
	}
	if wrong != nil {
		return nil, exit.Join(fmt.Errorf("%w in %s", exit.ErrBroken, strings.Join(wrong, ", ")), undecided)
	}
	return levels, undecided
}

// levelsOf names the model by, or the levels of the transactions if that is nil.
func levelsOf(h *isolation.History, by *isolation.Model) (names []string) {
	if by != nil {
		return []string{by.String()}
	}
	for i := range h.Txns {
		if name := h.Txns[i].Level.String(); !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// judgeTransactions judges a history by a model, or by the levels in it if by is nil. It prints
// everything but the forbidden anomalies.
func judgeTransactions(out io.Writer, name string, h *isolation.History, by *isolation.Model) (v *isolation.Verdict, j isolation.Judgment, err error) {
	if by != nil {
		for i := range h.Txns {
			h.Txns[i].Level = by.Level
		}
	}
	began := time.Now()
	if v, err = isolation.Check(h); err != nil {
		return nil, j, err
	}
	if v.Committed == 0 {
		return nil, j, fmt.Errorf("none of %d transactions committed, so there is nothing to check (a Jepsen transaction has a :value such as [[:append 1 2] [:r 3 [4]]])", len(h.Txns))
	}
	if by != nil {
		j = v.Judge(*by)
	} else {
		j = v.JudgeAsked()
	}
	lines := strongest(v)
	verdict := map[isolation.Outcome]string{isolation.Kept: "no forbidden anomaly", isolation.Violated: "ANOMALIES", isolation.Undecided: "UNDECIDED"}[j.Outcome]
	fmt.Fprintf(out, "%s: %d transactions (%d committed), %d operations, checked in %v: %s\n",
		name, len(h.Txns), v.Committed, v.Ops, time.Since(began).Round(100*time.Microsecond), verdict)
	if h.Skipped > 0 {
		fmt.Fprintf(out, "  skipped: %s whose :value is not a transaction, the first on line %d\n", format.Plural(h.Skipped, "client operation"), h.SkippedLine)
	}
	if v.Partial {
		lines = append(lines, "the search reached its limit, so shorter cycles may have been missed")
	}
	if j.Outcome != isolation.Violated {
		for _, a := range v.Anomalies {
			if a.Phenomenon == isolation.Garbage {
				continue // no level allows it, but a skipped operation may explain it
			}
			because := a.Because
			if n := len(a.Cycle); n > 0 && len(because) > n+1 {
				because = append(because[:n:n], "To see the full explanation of an anomaly, give a -level that forbids it.")
			}
			lines = append(lines, fmt.Sprintf("allowed: %s: %s", a.Name(), strings.Join(because, " ")))
		}
	}
	for _, line := range lines {
		fmt.Fprintf(out, "  %s\n", format.Line(line))
	}
	return v, j, nil
}

// readTransactions reads a file, or standard input for "-"; name is for errors.
func readTransactions(file, name string) (*isolation.History, error) {
	r := os.Stdin
	if file != "-" {
		var err error
		if r, err = os.Open(file); err != nil {
			return nil, err
		}
		defer r.Close()
	}
	text, err := textfile.NewReader(r)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	defer text.Close()
	h, err := isolation.Read(name, text)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		err = fmt.Errorf("%s: the compressed file is truncated; copy it again", name)
	}
	return h, err
}

// pageName returns a file's name without its folder and extensions.
func pageName(file string) string {
	stem := textfile.TrimExtension(filepath.Base(file))
	return cmp.Or(strings.TrimSuffix(stem, filepath.Ext(stem)), "history")
}

// judgeBy returns the model to judge files by, nil for the levels that transactions ask for.
func judgeBy(name string) (*isolation.Model, error) {
	if name == "" {
		return nil, nil
	}
	if m, ok := isolation.ParseModel(name); ok {
		return &m, nil
	}
	var known []string
	for _, m := range isolation.Models() {
		known = append(known, m.String())
	}
	return nil, format.CheckName("level", name, known)
}

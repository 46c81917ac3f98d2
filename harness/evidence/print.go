package evidence

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"xidlab/internal/format"
)

// Print writes the executions of each program on each subject, and what they mean.
// It writes nothing if no program was searched.
func (e *Explore) Print(w io.Writer) error {
	if len(e.Searches) == 0 {
		return nil
	}
	var programs []string
	subjects, totals := e.Subjects(), e.Totals("", "")
	cells := map[[2]string]string{}
	for i := range e.Searches {
		s := &e.Searches[i]
		program := cmp.Or(s.Program, "(a text)")
		if !slices.Contains(programs, program) {
			programs = append(programs, program)
		}
		cells[[2]string{program, s.Subject}] = s.cell()
	}
	fmt.Fprintf(w, "EXECUTIONS, one for each order of accesses\n\n")
	t := format.RightColumns(w)
	fmt.Fprintf(t, "program\t%s\t\n", strings.Join(subjects, "\t"))
	for _, p := range programs {
		fmt.Fprintf(t, "%s\t", p)
		for _, s := range subjects {
			fmt.Fprintf(t, "%s\t", cells[[2]string{p, s}])
		}
		fmt.Fprintln(t)
	}
	if err := t.Flush(); err != nil {
		return err
	}
	fmt.Fprintln(w)
	for _, line := range []struct{ state, text string }{
		{Complete, "complete: every interleaving has been judged"},
		{Bounded, "n/b, complete within the bound: every schedule with at most b preemptions"},
		{Cut, ">n: as far as the strategy, or the budget, went"},
		{NotSearched, "not searched: there was no time for them, or no verdict"},
		{Wrong, "WRONG: some interleaving is not what the contract allows"},
	} {
		if n := totals.States[line.state]; n > 0 {
			fmt.Fprintf(w, "%4d searches  %s\n", n, line.text)
		}
	}
	if executions, seconds := totals.Executions+totals.Redundant, totals.Seconds; seconds > 0 {
		took := time.Duration(e.WallSeconds * float64(time.Second)).Round(time.Second)
		fmt.Fprintf(w, "%d executions in %v, %.0f a second of each process.\n", executions, took, float64(executions)/seconds)
	}
	_, err := fmt.Fprintln(w)
	return err
}

func (s *Search) cell() string {
	switch s.State {
	case NotSearched:
		return "not searched"
	case Wrong:
		return "WRONG"
	case Lacks:
		return "-"
	case Complete:
		return fmt.Sprint(s.Executions)
	case Bounded:
		return fmt.Sprintf("%d/%d", s.Executions, s.Bound)
	}
	return fmt.Sprintf(">%d", s.Executions)
}

// Print writes who kills whom.
func (ms *Mutants) Print(w io.Writer) error {
	fmt.Fprint(w, `WHO KILLS WHOM, and after how many

explore   a program has an interleaving with wrong answers, or worse; executions of
          all programs until then
progress  an operation waits for a thread that stands still, and should not; or it starves
kit       of the conformance kit, this layer; operations of one of its checks
stress    xbench check, this workload; operations of real threads until then, which
          vary

`)
	t := format.Columns(w)
	fmt.Fprintf(t, "mutant\t%s\n", strings.Join(Layers, "\t"))
	for i := range ms.Mutants {
		m := &ms.Mutants[i]
		row := []string{m.Name}
		for _, l := range m.Layers {
			row = append(row, l.How)
		}
		fmt.Fprintln(t, strings.Join(row, "\t"))
	}
	return t.Flush()
}

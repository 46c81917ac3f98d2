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

// Print writes the number of executions of each program on each manager, and a legend. It writes
// nothing if no program was searched.
func (e *Explore) Print(w io.Writer) error {
	if len(e.Searches) == 0 {
		return nil
	}
	var programs []string
	subjects, totals := e.Subjects(), e.Totals("")
	cells := map[[2]string]string{}
	for i := range e.Searches {
		s := &e.Searches[i]
		program := cmp.Or(s.Program, "(custom)")
		if !slices.Contains(programs, program) {
			programs = append(programs, program)
		}
		cells[[2]string{program, s.Subject}] = s.cell()
	}
	fmt.Fprintf(w, "EXECUTIONS checked, one per order of memory accesses\n\n")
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
		{Complete, "complete: every interleaving was checked"},
		{Bounded, "n/b, complete within the bound: every schedule with at most b preemptions"},
		{Cut, ">n: incomplete, limited by the strategy or the budget"},
		{NotSearched, "not searched: skipped for lack of time, or no verdict"},
		{Wrong, "WRONG: an interleaving violates the contract"},
	} {
		if n := totals.States[line.state]; n > 0 {
			fmt.Fprintf(w, "%4d searches  %s\n", n, line.text)
		}
	}
	if executions, seconds := totals.Executions+totals.Redundant, totals.Seconds; seconds > 0 {
		took := time.Duration(e.WallSeconds * float64(time.Second)).Round(time.Second)
		fmt.Fprintf(w, "%d executions in %v, %.0f per second in each process.\n", executions, took, float64(executions)/seconds)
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

// Print writes the kill matrix.
func (ms *Mutants) Print(w io.Writer) error {
	fmt.Fprint(w, `KILL MATRIX: how each test layer killed each mutant, and after how much work

explore   model checker: the program with a violation, and the executions of all
          programs until the kill
progress  progress check: an operation starves, or waits for a stalled thread but must not
suite     conformance suite: the group of the failing check, and that check's operations
stress    xbench check: the workload, and the operations until the kill (varies by run)

`)
	t := format.Columns(w)
	fmt.Fprintf(t, "mutant\t%s\n", strings.Replace(strings.Join(Layers, "\t"), LayerKit, "suite", 1))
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

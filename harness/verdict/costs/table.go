package costs

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/pin"
	"xidlab/internal/stats"
)

// Write writes the machine's primitive costs and a block of lines for each variant, followed by the
// reasons for unknown verdicts.
func Write(w io.Writer, r *measured.Run, lines []Line) error {
	var b strings.Builder
	machine(&b, r)
	var reasons []string
	counts := map[Verdict]int{}
	for i, l := range lines {
		if i == 0 || lines[i-1].Variant != l.Variant {
			head := fmt.Sprintf("%-34s thr     ns     ±    ×F1  B/op", l.Variant)
			if slices.Contains(Variants(), l.Variant) {
				head += "  target           ×target"
			}
			b.WriteString("\n" + head + "\n")
		}
		name := l.Operation
		if i > 0 && lines[i-1].Operation == name && lines[i-1].Variant == l.Variant {
			name = ""
		}
		verdict := string(l.Verdict)
		switch l.Verdict {
		case shown:
			verdict = ""
		case Unknown:
			at := slices.Index(reasons, l.Reason)
			if at < 0 {
				at, reasons = len(reasons), append(reasons, l.Reason)
			}
			verdict += fmt.Sprintf(" %d", at+1)
		}
		row := fmt.Sprintf("%-36s %d %6s %5s %6s %5s  %-19s %4s %s", name, l.Threads,
			format.OrDash(l.NsPerOp, 2), spread(l), format.OrDash(l.Multiple, 2), bytes(l.Bytes), l.Aim, format.OrDash(l.OfAim, 2), verdict)
		b.WriteString(strings.TrimRight(row, " ") + "\n")
		if l.Aim != "" {
			counts[l.Verdict]++
		}
	}
	if judged := counts[Pass] + counts[Miss] + counts[Unknown]; judged > 0 {
		fmt.Fprintf(&b, "\n%d performance targets: %d pass, %d miss, %d unknown\n", judged, counts[Pass], counts[Miss], counts[Unknown])
	}
	for i, reason := range reasons {
		fmt.Fprintf(&b, "unknown %d: %s\n", i+1, reason)
	}
	b.WriteString(`
ns: a worker's median time per operation, including the core.Manager interface call and the loop;
±: distance to the farther end of its 95 % interval; ×F1, ×target: the time as a multiple of F1
(an uncontended fetch-add) and of the target (an upper limit), median over repetitions.
Repetitions affected by external load are left out.
`)
	if r.Partial {
		b.WriteString("\nThis run is partial: it was interrupted before everything was measured.\n")
	}
	_, err := io.WriteString(w, b.String())
	return err
}

// machine writes the figures that aims are multiples of, and two to read them by.
func machine(b *strings.Builder, r *measured.Run) {
	fmt.Fprintf(b, "%-34s thr     ns     ±\n", "machine")
	j := judge{run: r}
	for _, ref := range []struct {
		name, workload string
		threads        int
	}{
		{"F1, fetch-add, uncontended", measured.FetchAddPadded, 1},
		{"F2, fetch-add, contended", measured.FetchAdd, 2},
		{"L, cache-line transfer", measured.PingPong, 2},
		{"C, interface call and load", measured.InterfaceCall, 1},
		{"R, load and comparison", measured.LoadCompare, 1},
		{"empty loop", measured.EmptyLoop, 1},
	} {
		l := Line{}
		if s := j.series(measured.Reference, ref.workload, ref.threads, false); s != nil {
			ns := stats.Summarize(s.values(s.undisturbed()))
			l.NsPerOp, l.Spread = ns.Median, ns.Spread()
		}
		fmt.Fprintf(b, "%-36s %d %6s %5s\n", ref.name, ref.threads, format.OrDash(l.NsPerOp, 2), spread(l))
	}
}

func spread(l Line) string {
	if l.NsPerOp == 0 {
		return "-"
	}
	return strconv.FormatFloat(100*l.Spread, 'f', 0, 64) + "%"
}

func bytes(x float64) string {
	switch {
	case x == pin.Unknown:
		return "?"
	case x < 0.05:
		return "0"
	}
	return strconv.FormatFloat(x, 'f', 1, 64)
}

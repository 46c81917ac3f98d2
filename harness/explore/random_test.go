//go:build sim

package explore

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"xidlab/internal/follow"
	"xidlab/internal/sched"
	"xidlab/variants"
)

var randomPrograms = flag.Int("random", 100, "random programs, for TestRandomPrograms")

// anyProgram returns the text of two threads, over a few of all operations: programs
// of everything seldom do twice what has to be done twice. (Swarm testing: Groce,
// Zhang, Eide, Chen, Regehr, ISSTA 2012.)
func anyProgram(rng *rand.Rand) string {
	type named struct {
		name string
		sort sort
	}
	n := 0
	few := make([]follow.Op, 3+rng.IntN(8)) // of which this program is made
	for i := range few {
		few[i] = follow.Op(rng.IntN(int(follow.Ops)))
	}
	part := func(most int, scope *[]named) string {
		var texts []string
		for len(texts) < most {
			op := few[rng.IntN(len(few))]
			if rng.IntN(4) == 0 {
				op = []follow.Op{follow.Begin, follow.AllocateCommitted, follow.Snapshot, follow.Commit}[rng.IntN(4)]
			}
			o := &operations[op]
			if o.needs&serializes != 0 && rng.IntN(4) > 0 {
				continue
			}
			least, top := o.arity()
			var args []string
			ok := true
			for i := range least + rng.IntN(min(top-least, 2)+1) {
				switch want := o.takes(i); want {
				case key:
					args = append(args, "k")
				case rowKey, written, writtenOrXid:
					args = append(args, fmt.Sprintf("a[%d]", 1+rng.IntN(2)))
				case collectionName:
					args = append(args, "a")
				case vaultKey:
					args = append(args, "v[t/*]")
				default:
					var fit []string
					for _, v := range *scope {
						if v.sort == want || want == snapshot && v.sort == guard {
							fit = append(fit, v.name)
						}
					}
					if want == xid && (len(fit) == 0 || rng.IntN(3) == 0) {
						fit = []string{fmt.Sprint(1 + rng.IntN(9))}
					}
					if len(fit) == 0 {
						ok = false
						break
					}
					args = append(args, fit[rng.IntN(len(fit))])
				}
			}
			if !ok {
				continue
			}
			text := op.String()
			if o.gives != 0 {
				name := fmt.Sprintf("%c%d", o.gives, n)
				n++
				text = name + "=" + text
				*scope = append(*scope, named{name, o.gives})
			}
			if len(args) > 0 {
				text += "(" + strings.Join(args, ", ") + ")"
			}
			texts = append(texts, text)
		}
		return strings.Join(texts, " ")
	}
	var scope []named
	setup := part(rng.IntN(5)*rng.IntN(5), &scope)
	outer := scope
	var threads []string
	for range 2 {
		mine := outer[:len(outer):len(outer)]
		threads = append(threads, part(1+rng.IntN(3), &mine))
		scope = append(scope, mine[len(outer):]...)
	}
	return setup + "; " + strings.Join(threads, " || ") + "; " + part(rng.IntN(4), &scope)
}

// TestRandomPrograms: nothing is wrong with the variants, whatever the program. So the
// judge raises no false alarm, also where an operation names an xid that nobody has.
func TestRandomPrograms(t *testing.T) {
	for seed := range uint64(*randomPrograms) {
		p := Program{Text: anyProgram(rand.New(rand.NewPCG(seed, 7))), Asked: seed%4 == 0}
		for _, v := range variants.All {
			r, err := Run(context.Background(), v.Small, p, sched.Config{MaxExecutions: 200})
			if errors.Is(err, errEndlessWait) {
				continue // The search has checked the executions before the one that cannot end.
			}
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			if r.Violation != nil {
				t.Errorf("seed %d, %s: %s: %s\n%q", seed, v.Name, r.Violation.Kind, r.Violation.Program.Text, r.Violation.Report.Witness)
			}
		}
	}
}

package base

import (
	"errors"
	"fmt"
	"strings"

	"xidlab/internal/build"
	"xidlab/internal/evidence"
	"xidlab/internal/exit"
	"xidlab/internal/stack"
)

// crashError explains a fatal error of the Go runtime, such as a concurrent map write. Its
// own exit code, 2, would mean a bad command line.
func crashError(crash string, designs []build.Design) error {
	if strings.Contains(crash, "runtime.(*mheap).alloc") || strings.Contains(crash, "runtime.(*mcache).allocLarge") {
		return exit.EnvironmentError(errors.New("out of memory: allow more, or check that the manager's memory is bounded"))
	}
	crashed := stack.Parse(crash)
	for _, g := range crashed {
		for _, f := range g.Stack {
			for _, d := range designs {
				if strings.HasPrefix(strings.ReplaceAll(f.Function, "%2e", "."), d.ImportPath+".") {
					position := fmt.Sprint(f.File, ":", f.Line)
					return exit.WithCode(exit.Failed, &managerCrash{variant: d.Variant, position: position})
				}
			}
		}
	}
	if len(crashed) > 0 && len(crashed[0].Own()) == 0 {
		if at, _ := crashed[0].Innermost(); at.Driver() {
			return exit.EnvironmentError(fmt.Errorf("xbench itself crashed in %v (trace above): this is a bug in xidlab, not in the manager", at))
		}
	}
	return exit.WithCode(exit.Failed, errors.New("a manager or xbench itself crashed (trace above); try the variants one by one with -variant"))
}

// A managerCrash is a fatal error in the code of a -with package.
type managerCrash struct {
	variant, position string
	notes             crashNotes
}

func (c *managerCrash) Error() string {
	return fmt.Sprintf("%s crashed at %s (trace above); xbench explore looks for a schedule that leads there", c.variant, c.position)
}

// saveCrash stores the crash as a failed check, so that no report recommends the variant.
func (inv *Invocation) saveCrash(dir string, c *managerCrash) error {
	save, err := NewSaver(inv, dir, evidence.KindCheck)
	if err != nil {
		return err
	}
	inv.Out = inv.Log // standard output may be meant for JSON
	return save.Save(inv, true, func(e *evidence.File) {
		e.Check = new(evidence.Check)
		for _, v := range inv.Variants {
			if violation := c.violation(v.Name); violation != "" {
				e.Check.Subjects = append(e.Check.Subjects, evidence.Checked{
					Subject: v.Name, Violation: violation, In: "xbench " + inv.Args[0],
				})
			}
		}
	})
}

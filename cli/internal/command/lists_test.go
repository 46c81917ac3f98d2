package command

import (
	"flag"
	"io"
	"strings"
	"testing"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/command/checkcmd"
	"xidlab/cli/internal/command/explorecmd"
	"xidlab/cli/internal/command/flagset"
	"xidlab/cli/internal/command/gatecmd"
	"xidlab/cli/internal/command/plotcmd"
	"xidlab/cli/internal/command/predictcmd"
	"xidlab/cli/internal/command/runcmd"
	"xidlab/internal/exit"
)

// Every flag whose help shows a list must add up.
func TestRepeatedListsAddUp(t *testing.T) {
	lists := 0
	for _, define := range []func(*base.Invocation) *flagset.Command{runcmd.Command, predictcmd.Command, gatecmd.Command,
		explorecmd.Command, explorecmd.MutantsCommand, checkcmd.Command, plotcmd.Command} {
		c := define(testInvocation(io.Discard, io.Discard).Invocation)
		c.FlagSet.VisitAll(func(f *flag.Flag) {
			value, _ := flag.UnquoteUsage(f)
			if !strings.HasSuffix(value, ",...") && value != "LIST" && value != "NAMES" || f.Name == "better" { // it fills a map
				return
			}
			lists++
			if err := c.FlagSet.Parse([]string{"-" + f.Name, "a,b", "-" + f.Name + "=c"}); err != nil || f.Value.String() != "a,b,c" {
				t.Errorf("%s -%s is %q, %v", c.Name, f.Name, f.Value, err)
			}
			if err := f.Value.Set(""); err == nil && f.Value.String() != "" {
				t.Errorf("%s -%s is %q after an empty value", c.Name, f.Name, f.Value)
			}
		})
	}
	if lists < 24 {
		t.Errorf("only %d flags take a list", lists)
	}
}

func TestMistypedFlagAfterAFile(t *testing.T) {
	for _, args := range [][]string{{"plot", "run.json", "-kinds", "x"}, {"compare", "a", "b", "-rows", "x"}} {
		refuses(t, exit.Usage, "did you mean", args...)
	}
}

package gatecmd

import (
	"cmp"
	"flag"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/peterbourgon/ff/v3/ffcli"
)

// gateFlagGroups orders the flags in the help. Most users need only the first group.
var gateFlagGroups = []struct{ title, flags string }{
	{"MAIN FLAGS", "base pkg bench budget threshold allow-new accept setup json junit"},
	{"MORE ON YOUR BENCHMARKS", "skip allow-removed tags test-flags cpu timeout better alloc-tolerance"},
	{"THE WORKLOADS OF XBENCH, WITHOUT -pkg", "variant workload with quick"},
	{"MORE OUTPUT", "summary annotate samples profiles"},
	{"MEASUREMENT", "disturbed pinned measure-identical long slice layouts blocks alpha seed fresh"},
	{"SELF-TEST", "self-test runs slowed cost-runs slowdown o save"},
}

// gateUsage is ffcli's help with the flags in groups.
func gateUsage(c *ffcli.Command) string {
	var b strings.Builder
	head := *c
	head.FlagSet = new(flag.FlagSet)
	b.WriteString(ffcli.DefaultUsageFunc(&head))
	for _, group := range gateFlagGroups {
		fmt.Fprintf(&b, "\n%s\n", group.title)
		w := tabwriter.NewWriter(&b, len("  -measure-identical=false    "), 2, 2, ' ', 0)
		for name := range strings.FieldsSeq(group.flags) {
			f := c.FlagSet.Lookup(name)
			argument, usage := flag.UnquoteUsage(f)
			separator := " "
			if value, ok := f.Value.(interface{ IsBoolFlag() bool }); ok && value.IsBoolFlag() {
				separator = "="
			}
			fmt.Fprintf(w, "  -%s%s%s\t%s\n", name, separator, cmp.Or(f.DefValue, argument, "..."), usage)
		}
		w.Flush()
	}
	return b.String()
}

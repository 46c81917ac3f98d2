package saved

import (
	"xidlab/cli/internal/command/base"
	"xidlab/harness/report"
	"xidlab/internal/measured"
	"xidlab/variants"
)

func Evidence(inv *base.Invocation, beside string) []report.File { return inv.Stored().Beside(beside) }
func Judged(inv *base.Invocation, r *measured.Run, file string) *measured.Run {
	return inv.Stored().Judged(r, file)
}
func Described(all []variants.Variant) []variants.Variant { return all }

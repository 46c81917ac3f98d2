package checkcmd

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"xidlab/cli/internal/command/base"
	"xidlab/cli/internal/scale"
	"xidlab/core"
	"xidlab/core/coretest"
	"xidlab/harness/stress"
	"xidlab/internal/calllog"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/horizon"
	"xidlab/variants"
)

// unchecked returns what no check covers on managers like m.
func unchecked(m core.Manager) (gaps []string) {
	if _, only := core.AsSessionsOnly(m); only && !calllog.Of(m).HasXids() {
		gaps = append(gaps, "plain calls (it offers only sessions)")
	} else if lacks := coretest.Lacks(m); len(lacks) > 0 && !only {
		gaps = append(gaps, "missing "+strings.ReplaceAll(strings.Join(lacks, "/"), "core.", ""))
	}
	gaps = append(gaps, base.VacuumGaps(m)...)
	if BypassesSessions(m) {
		gaps = append(gaps, "the sessions of its Open (they name a manager of another type)")
	}
	if core.HorizonLags(m) && !horizon.Absent(m) {
		gaps = append(gaps, "an exact horizon")
	}
	if l, ok := m.(core.Limiter); ok && l.MaxOpen() > 0 {
		gaps = append(gaps, fmt.Sprintf("more than %d open transactions", l.MaxOpen()))
	}
	return gaps
}

// BypassesSessions reports whether m has sessions that [core.Open] replaces by plain calls.
func BypassesSessions(m core.Manager) bool {
	o, ok := m.(core.Opener)
	if !ok {
		return false
	}
	own, used := o.Open(), core.Open(m)
	defer own.Close()
	defer used.Close()
	return reflect.TypeOf(own) != reflect.TypeOf(used)
}

// checkVerdict is the last line of xbench check: the result, which err decides, and what was not
// checked. gaps holds the result of unchecked for each variant, and under "" what holds for all.
func checkVerdict(
	subjects []variants.Variant, reports []*stress.Report, suite conformance, scaled scaleResults,
	gaps map[string][]string, races int, err error,
) string {
	omitted := slices.Clone(gaps[""])
	operations, left := 0, 0
	for i, r := range reports {
		operations, left = operations+r.Ops, left+r.Left
		own := gaps[subjects[i].Name]
		if r.Cells == 0 {
			own = append(slices.Clip(own), "any history")
		}
		if len(own) > 0 {
			omitted = append(omitted, subjects[i].Name+": "+strings.Join(own, ", "))
		}
	}
	if left > 0 {
		omitted = append(omitted, format.Plural(left, "recording")+" (raise -duration)")
	}
	if slices.ContainsFunc(subjects, func(v variants.Variant) bool { return scaled[v.Name] == scale.Result{} }) {
		omitted = append(omitted, "many workers and an old reader, writer or abort")
	}
	omitted = append(omitted, "rare schedules and data races (xbench explore)", "isolation (-isolation)")
	if races > 0 && exit.Code(err) != exit.Failed {
		err = exit.WithCode(exit.Failed, errors.New("the race detector found "+format.Plural(races, "data race")))
	}
	passed := []string{fmt.Sprintf("no violation in %s operations of %s%s",
		format.Compact(operations), format.Plural(len(subjects), "variant"), scaled.reach())}
	for _, s := range subjects {
		passed = append(passed, Warnings(s.Name, suite[s.Name], scaled[s.Name])...)
	}
	return base.VerdictLine(err, strings.Join(passed, ". "), omitted...)
}

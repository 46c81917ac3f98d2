package scorecard

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"xidlab/internal/measured"
)

// inModes returns a run of one variant, with the speeds in each of the modes unpinned, pinned, and pinned with gc off.
func inModes(speeds ...string) *measured.Run {
	r := namedRun("a 2 epoch=1")
	r.Rows = nil
	for i, speed := range speeds {
		for _, row := range rows("a 1 epoch=9; a 2 epoch=" + speed) {
			row.Pinned, row.GC = i > 0, []string{"ballast", "ballast", "off"}[i]
			r.Rows = append(r.Rows, row)
		}
	}
	return r
}

func TestOneVariantComparesItsModes(t *testing.T) {
	const scope = " its unpinned throughput on a at 2 threads on 2 CPUs."
	for want, r := range map[string]*measured.Run{
		"Pinning pays: with gc ballast, epoch has 2.00× (±0%)" + scope + "|!With gc":           inModes("1", "2"),
		"Pinning costs throughput: with gc ballast, epoch has 0.50× (±0%)":                     inModes("2", "1"),
		"Pinning makes little difference: |!-slices":                                           inModes("1", "1.04"),
		"This run cannot tell whether pinning pays: |(0.50–2.00)|-slices 100":                  inModes("1", "0.5,1,2"),
		scope + " With gc off, epoch has 1.50× (±0%) its throughput with gc ballast (pinned).": inModes("1", "2", "3"),
		"No comparison: only epoch was measured.":                                              inModes("1"),
	} {
		says(t, answer(r), want)
	}
}

// The machine gets faster during the run, and the unpinned mode has a sample in every fourth round.
func TestModesAreComparedInTheSameRounds(t *testing.T) {
	r := inModes("1", "1")
	for i := range r.Rows[3].Slices {
		r.Rows[3].Slices[i].Seconds = 1e-6 / float64(1+i)
	}
	r.Rows[1].Slices = nil
	for i := 0; i < len(r.Rows[3].Slices); i += 4 {
		r.Rows[1].Slices = append(r.Rows[1].Slices, r.Rows[3].Slices[i])
	}
	says(t, answer(r), "little difference: with gc ballast, epoch has 1.00× (±0%)")
}

func TestTheVerdictNamesClearDifferencesInGarbage(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		bytes  [2]float64
		pauses [2]time.Duration // in each second
		want   string
	}{
		{[2]float64{8.4, 0.28}, [2]time.Duration{}, "on 2 CPUs, and allocates 0.28 against 8.4 bytes per op.|!pauses"},
		{[2]float64{8, 8}, [2]time.Duration{8 * ms, 2 * ms}, "pauses take 0.2 % of the time with epoch, and 0.8 % with rwmutex"},
		{[2]float64{8, 8}, [2]time.Duration{ms, 3 * ms}, "!allocates|!pauses"}, // epoch has three times the rate
		{[2]float64{8, 15}, [2]time.Duration{}, "!allocates"},
		{[2]float64{0, 0.9}, [2]time.Duration{0, ms / 2}, "!allocates"},
		{[2]float64{8, -1}, [2]time.Duration{}, "!allocates"},
	} {
		r := namedRun("a 2 rwmutex=1 epoch=3")
		for i := range r.Rows {
			row := &r.Rows[i]
			for k := range row.Slices {
				row.Slices[k].Ops, row.Slices[k].Seconds = int64(1+2*i), 1/float64(len(row.Slices))
			}
			row.BytesPerOp, row.GCPause = c.bytes[i], c.pauses[i]
		}
		says(t, answer(r), c.want)
	}
}

func TestSettingsOfOneDesignShareTheirName(t *testing.T) {
	says(t, answer(namedRun("a 2 rwmutex=1 s/n=1=2 s/n=16=2 s/m=4=2")), "Choose s/n=1, 16 or s/m=4: |s/n=1, 16 and s/m=4 tie")
}

func TestModesCostLittleMoreThanTheirRows(t *testing.T) {
	allocations := func(workloads int) float64 {
		r := inModes("1", "2")
		for _, row := range slices.Clone(r.Rows) {
			for i := range workloads {
				row.Workload = fmt.Sprint("w", i)
				r.Rows = append(r.Rows, row)
			}
		}
		return testing.AllocsPerRun(1, func() { says(t, answer(r), "Pinning pays") })
	}
	if few, many := allocations(5), allocations(50); many > 14*few {
		t.Errorf("ten times the workloads take %.0f allocations instead of %.0f", many, few)
	}
}

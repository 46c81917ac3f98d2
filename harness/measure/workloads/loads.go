package workloads

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"xidlab/harness/internal/workload"
	"xidlab/harness/trace"
	"xidlab/harness/trace/replay"
)

// Loads returns the workloads of a command's flags -workload, -trace and -pace.
func Loads(by Command, names []string, file, paceText string) (loads []workload.Load, err error) {
	pace, err := parsePace(paceText)
	if err != nil {
		return nil, err
	}
	var entries []Entry
	if len(names) > 0 || file == "" {
		if entries, err = Choose(by, names); err != nil {
			return nil, err
		}
	}
	for _, e := range entries {
		if e.Name == BuiltinTrace {
			t, err := trace.Pgbench()
			if err == nil {
				e.Load, err = replay.NewLoad(e.Name, t, pace)
			}
			if err != nil {
				return nil, err
			}
		}
		loads = append(loads, e.Load)
	}
	if file != "" {
		t, err := trace.ReadFile(file)
		if err != nil {
			return nil, err
		}
		l, err := replay.NewLoad(replay.Name(file), t, pace)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		loads = append(loads, l)
	}
	if pace > 0 && !slices.ContainsFunc(loads, func(l workload.Load) bool { _, replays := l.(*replay.Load); return replays }) {
		return nil, fmt.Errorf("-pace %s: no trace is replayed; add -trace FILE, or -workload %s", paceText, BuiltinTrace)
	}
	return loads, nil
}

// PaceMax is the pace of as fast as possible.
const PaceMax = "max"

// parsePace reads "max" as 0, "1x" and "1" as 1.
func parsePace(s string) (float64, error) {
	if s == PaceMax {
		return 0, nil
	}
	pace, err := strconv.ParseFloat(strings.TrimSuffix(s, "x"), 64)
	if err != nil || !(pace > 0) || math.IsInf(pace, 0) {
		return 0, fmt.Errorf("-pace %q: want max, or a multiple of the recorded pace such as 1x", s)
	}
	return pace, nil
}

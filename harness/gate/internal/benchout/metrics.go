package benchout

import (
	"strconv"
	"strings"

	"golang.org/x/perf/benchunit"
)

// Metrics are the values of a result line, by unit.
type Metrics map[string]float64

// parseResult returns the metrics at the end of a line, or nil. A benchmark's own
// output lands between its name and its metrics, so benchfmt cannot read the line. The
// Metrics are one write, which -test.benchmem ends with B/op and allocs/op.
func parseResult(line string) Metrics {
	if !strings.HasSuffix(line, " allocs/op") {
		return nil
	}
	m := ParseMetrics(line)
	if _, ok := m["B/op"]; !ok {
		return nil
	}
	return m
}

// ParseMetrics reads the tab-separated metrics at the end of a line, after its first field.
func ParseMetrics(line string) Metrics {
	m := Metrics{}
	fields := strings.Split(line, "\t")
	for i := len(fields) - 1; i > 0; i-- {
		number, unit, ok := strings.Cut(strings.TrimSpace(fields[i]), " ")
		value, err := strconv.ParseFloat(number, 64)
		if !ok || err != nil {
			break
		}
		m[unit] = value
	}
	return m
}

// A Unit is what the Unit lines of the Go benchmark data format declare about a metric.
type Unit struct {
	Better string // "lower", "higher" or ""
	Exact  bool
}

// Units holds the declarations of a package, by the names that [TidyUnit] returns.
type Units map[string]Unit

// TidyUnit gives MB/s and B/s, for example, the same name.
func TidyUnit(unit string) string {
	_, tidy := benchunit.Tidy(1, unit)
	return tidy
}

// read applies the line if it is a Unit line. That may follow the name of a running benchmark.
func (u Units) read(line string) {
	if u == nil || !strings.Contains(line, "Unit") {
		return
	}
	fields := strings.Fields(line)
	if strings.HasPrefix(line, "Benchmark") {
		fields = fields[1:]
	}
	if len(fields) < 3 || fields[0] != "Unit" {
		return
	}
	name := TidyUnit(fields[1])
	for _, field := range fields[2:] {
		switch field {
		case "better=lower", "better=higher":
			u[name] = Unit{strings.TrimPrefix(field, "better="), u[name].Exact}
		case "assume=exact":
			u[name] = Unit{u[name].Better, true}
		}
	}
}

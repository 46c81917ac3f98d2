package main

import (
	"fmt"
	"slices"
	"strings"

	"xidlab/internal/format"
	params "xidlab/internal/parameter"
)

// benchRatio returns a ratio of a benchmark with two decimals, so that the cells of a column line up.
func (c *cells) benchRatio(result, name string, withInterval bool) string {
	number := func(unit string) float64 { return c.value(fmt.Sprint("bench ", result, " ", name, " ", unit)).num }
	if !withInterval {
		return fmt.Sprintf("%.2f", number(""))
	}
	return fmt.Sprintf("%.2f (%.2f–%.2f)", number(""), number("low"), number("high"))
}

// rivalsTable has a column for each rival of BenchmarkRivals, and a row for each case.
func rivalsTable(out *cells, f *file, _ *call, _ style) grid {
	const prefix = "Rivals/epoch/"
	rivals := slices.DeleteFunc(f.linesBelow(prefix), func(name string) bool { return strings.Contains(name, "/") })
	g := grid{head: []string{"workload", "workers"}, align: "l"}
	if len(rivals) == 0 {
		return g
	}
	mean := []string{"geometric mean", ""}
	for _, rival := range rivals {
		g.head, mean = append(g.head, format.Code(rival)), append(mean, out.benchRatio("rivals", prefix+rival, true))
	}
	var cases []string // of all rivals, so that a missing line is an error
	for _, rival := range rivals {
		cases = append(cases, f.linesBelow(prefix+rival+"/")...)
	}
	for _, name := range format.Distinct(cases, func(name string) string { return name }) {
		workload, workers := params.Cut(name, "workers")
		row := []string{format.Code(workload), workers}
		for _, rival := range rivals {
			row = append(row, out.benchRatio("rivals", prefix+rival+"/"+name, false))
		}
		g.rows = append(g.rows, row)
	}
	g.rows = append(g.rows, mean)
	return g
}

// badgerTable has a row for each mix of BenchmarkTransfer.
func badgerTable(out *cells, f *file, _ *call, _ style) grid {
	g := grid{align: "l", head: []string{"operations, reads, skew", "workers", "over the oracle", "over the watermarks",
		"`work`", "predicted", "predicted without `work`"}}
	for _, mix := range f.linesBelow("Transfer/oracle/") {
		of := func(key string) string { _, value := params.Cut(mix, key); return value }
		ratio := func(what string, withInterval bool) string {
			return out.benchRatio("badger", "Transfer/"+what+"/"+mix, withInterval)
		}
		g.rows = append(g.rows, []string{
			fmt.Sprintf("%s, %s"+nbsp+"%%, %s", of("ops"), of("reads"), of("skew")), of("workers"),
			ratio("oracle", true), ratio("watermarks", true), out.at("bench badger Transfer/work/%s time digits=2", mix),
			ratio("predicted", false), ratio("bare", false),
		})
	}
	return g
}

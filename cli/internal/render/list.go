package render

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"xidlab/harness/measure/workloads"
	"xidlab/internal/format"
	"xidlab/internal/parameter"
	"xidlab/variants"
)

// List writes the variants and workloads.
func List(out io.Writer, all []variants.Variant) error {
	w := format.Columns(out)
	fmt.Fprintf(w, "VARIANTS\n")
	for _, v := range all {
		fmt.Fprintf(w, "  %s\t%s\n", v.Name, v.Summary)
	}
	heading := ""
	for _, e := range workloads.All() {
		if e.Heading != heading {
			heading = e.Heading
			fmt.Fprintf(w, "\n%s\n", heading)
		}
		fmt.Fprintf(w, "  %s\t%s\n", e.Name, e.Summary)
	}
	fmt.Fprintf(w, "\nUSAGE PATTERNS, run only when named; xbench run -workload patterns selects all\n%s\n",
		strings.TrimSuffix(format.Paragraph("  ", 2, strings.Join(workloads.PatternNames(), ", ")), "\n"))
	fmt.Fprintf(w, "\n  txn-snapshot/active=N works with any N; txn-snapshot alone selects the four listed above.\n"+
		"  session-guarded/work=20us/active=N adds CPU time to each transaction, and N idle open ones.\n"+
		"  xbench run -trace FILE replays a trace of your own.\n"+
		"  Begin, Snapshot, Includes and the like are methods of package core. Includes asks whether an xid is\n"+
		"  visible in a snapshot. A guard is a snapshot that Retain has registered, so that vacuum respects it.\n")
	return w.Flush()
}

// Parameters writes those of some built-in variants and of the store's workloads.
func Parameters(out io.Writer, own []string, procs int) error {
	w := format.Columns(out)
	heading := "\nPARAMETERS OF VARIANTS, as in -variant NAME/KEY=VALUE/KEY=VALUE\n"
	for _, v := range own {
		for _, s := range parameter.OfVariant(v, procs) {
			fmt.Fprintf(w, "%s  %s/%s\tdefault %s\t%s\t%s\n",
				heading, v, s.Key, s.Kind.Format(s.Default), s.Range(), s.About+s.Note)
			heading = ""
		}
	}
	names, specs := workloads.StoreParameters()
	fmt.Fprintf(w, "\nPARAMETERS OF %s, as in -workload ycsb-a/reads=80/skew=0.5\n",
		format.List(names, "and"))
	for i, s := range specs[0] {
		var defaults []string
		for _, of := range specs {
			defaults = append(defaults, s.Kind.Format(of[i].Default))
		}
		if s.Key == "workers" {
			defaults = []string{"as -threads"}
		} else if len(slices.Compact(slices.Clone(defaults))) == 1 {
			defaults = defaults[:1]
		}
		fmt.Fprintf(w, "  %s\tdefault %s\t%s\t%s\n", s.Key, format.List(defaults, "and"), s.Range(), s.About+s.Note)
	}
	return w.Flush()
}

// Command xbench measures and compares the snapshot managers of the laboratory.
//
//	xbench run            every variant and workload, in a few minutes
//	xbench run -quick     a short, less precise run
//	xbench help           everything else
package main

import (
	"slices"

	"xidlab/cli"
	"xidlab/variants"
)

func main() { cli.Main(slices.Concat(variants.All, variants.SessionsOnly)) }

// Command xbench measures and compares the snapshot managers of the laboratory.
//
//	xbench run            one lock, shards and epochs, in under a minute
//	xbench run -quick     a short, less precise run
//	xbench help           everything else
package main

import (
	"slices"

	"xidlab/cli"
	"xidlab/variants"
)

func main() { cli.Main(slices.Concat(variants.All, variants.SessionsOnly)) }

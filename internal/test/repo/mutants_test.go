package repo

import (
	"testing"

	"xidlab/internal/test/testsize"
)

// TestMutantsAreBuiltOnDemand runs the commands that compile the mutants. The tests of the package command check
// what they do in that build.
func TestMutantsAreBuiltOnDemand(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := besideClone(t)
	s.expect(`go build -C "$XIDLAB" -o "$PWD/xbench" ./cmd/xbench`, 0)
	// The name c.word comes from a generated file.
	s.expect("./xbench explore -mutant epoch/retry-keeps-number -program snapshot -progress=false", 1, `c\.word #`)
	s.expect("./xbench explore -replay violations/*.json", 1, `FAIL: snapshot on epoch/retry-keeps-number`)
	s.expect("./xbench check -mutant epoch/finish-overwrite", 2, `did you mean "epoch/finish-overwrites"`)
	if !testsize.Long() { // A vendor folder shares no build with the clone.
		return
	}
	s = exampleModule(t)
	s.write("main.go", `package main

import (
	"xidlab/cli"
	"xidlab/variants"
)

func main() { cli.Main(variants.All) }
`)
	s.expect("go mod tidy && go mod vendor && GOPROXY=off go run . mutants -mutant OwnCeiling,ssi/check-apart", 0,
		`all 2 mutants were killed`)
}

package parameter

import (
	"strings"
	"testing"
)

var specs = []Spec{
	{Key: "n", Max: 100}, {Key: "size", Kind: PowerOfTwo, Min: 1, Max: 64, Default: 8},
	{Key: "skew", Kind: Real, Max: 2},
	{Key: "wait", Kind: Duration, Max: 1e7}, {Key: "on", Kind: Bool, Max: 1, Default: 1},
}

func TestEqualValuesGiveEqualNames(t *testing.T) {
	for name, want := range map[string]string{
		"a": "a", "a/on=false/n=007": "a/n=7/on=false", "a/skew=.50": "a/skew=0.5", "a/skew=-0": "a/skew=0",
		"a/wait=0.1ms": "a/wait=100us", "a/wait=100µs": "a/wait=100us", "a/wait=0s": "a/wait=0",
		"a/size=64": "a/size=64", "a/N=0.05K/Wait=1MS/ON=False": "a/n=50/wait=1ms/on=false", "a/n=1_0": "a/n=10",
		"a/size=0.0625k": "a/size=64", "a/n=0.0001M": "a/n=100",
	} {
		if values, err := Parse(name, specs); err != nil || values.Name("a", specs) != want {
			t.Errorf("%s: %v, %v; want %s", name, values, err, want)
		}
	}
	if got := Complete("a/on=false", specs); got != "a/n=0/size=8/skew=0/wait=0/on=false" {
		t.Errorf("with the defaults: %s", got)
	}
}

func TestErrorsListTheValidParameters(t *testing.T) {
	const valid = "a takes n=N (from 0 to 100), size=N (a power of two from 1 to 64), skew=N (from 0 to 2), " +
		"wait=N (from 0 to 10ms) and on=true or false"
	for _, bad := range []string{
		"", "n", "n=", "n=-1", "n=101", "n=0.5", "n=1/n=1", "N=1/n=1", "size=0", "size=6", "skew=NaN",
		"wait=5", "wait=1s", "on=1", "n=5%", "n=1k", "n=1ms", "size=-2", "n=1\n",
	} {
		_, err := Parse("a/"+bad, specs)
		if err == nil || !strings.HasSuffix(err.Error(), valid) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: %v", bad, err)
		}
	}
}

func TestCut(t *testing.T) {
	for key, want := range map[string][2]string{
		"reads": {"a/readers=2", "1"}, "readers": {"a/reads=1", "2"}, "read": {"a/reads=1/readers=2", ""},
	} {
		if rest, value := Cut("a/reads=1/readers=2", key); [2]string{rest, value} != want {
			t.Errorf("%s: %q, %q", key, rest, value)
		}
	}
}

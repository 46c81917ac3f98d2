package parameter

import (
	"strings"
	"testing"
)

func TestExpand(t *testing.T) {
	for list, want := range map[string]string{
		"a/n=1,4k,b": "a/n=1 a/n=4k b", "a,4": "a 4", "a/n=1,7": "a/n=1 7", "A/N=1,B,b": "a/N=1 B b", "a/": "a/",
		"a/n=1,2/on=true,FALSE": "a/n=1/on=true a/n=1/on=FALSE a/n=2/on=true a/n=2/on=FALSE",
		"a/wait=1ms,0,0.5,5%":   "a/wait=1ms a/wait=0 a/wait=0.5 a/wait=5%", "a/n=1,024": "",
		"a" + strings.Repeat("/n=1,2", 11): "",
	} {
		names, err := Expand(strings.Split(list, ","), []string{"a/n=1", "b", "B", "7"})
		if strings.Join(names, " ") != want || (err != nil) != (want == "") {
			t.Errorf("%s: %q, %v", list, names, err)
		}
	}
}

func TestMatch(t *testing.T) {
	known := []string{"a", "a/n=1000", "a/n=1000/wait=1m0s", "a/wait=0", "a/Mode=fifo", "b/n=2"}
	for name, want := range map[string]int{
		"a": 0, "a/N=1k": 1, "a/wait=1m/n=1e3": 2, "a/wait=0s": 3, "a/mode=FIFO": 4,
		"a/n=2": -1, "b": -1, "a/n=1000/x=1": -1, "a/": -1, "a/wait=1m": -1,
	} {
		if got := Match(name, known); got != want {
			t.Errorf("%s: %d, want %d", name, got, want)
		}
	}
}

func TestFractionsAreAmbiguous(t *testing.T) {
	for part, want := range map[string]bool{
		"p=0.8": true, "P=.5": true, "p=1.0": true,
		"p=0.8%": false, "p=1": false, "p=0.0": false, "p=1.5": false, "skew=0.8": false,
	} {
		if err := CheckPercents("a/"+part, []Spec{{Key: "p", Percent: true}, {Key: "skew"}}); (err != nil) != want {
			t.Errorf("%s: %v", part, err)
		}
	}
}

package foreign_test

import (
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"strings"
	"testing"

	"xidlab/internal/foreign"
)

func TestOnlyALogShowsTheText(t *testing.T) {
	failure := &foreign.Error{Err: errors.New("it failed"), Heading: "go printed", Printed: foreign.New("SECRET")}
	var shown strings.Builder
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q"} {
		fmt.Fprintf(&shown, verb+verb+verb, failure, *failure, failure.Printed)
	}
	if err := errors.Join(json.NewEncoder(&shown).Encode(failure), xml.NewEncoder(&shown).Encode(failure)); err != nil {
		t.Fatal(err)
	}
	if strings.Contains(shown.String(), "SECRET") {
		t.Error(shown.String())
	}
}

func TestLogHasEachTextWholeAndOnce(t *testing.T) {
	long := strings.Repeat("a  b\t", 1<<16)
	failed := func(printed string) error {
		return &foreign.Error{Err: errors.New("it failed"), Heading: "go printed", Printed: foreign.New(printed)}
	}
	err := errors.Join(failed(""), fmt.Errorf("first: %w", failed(long+"\n")), failed("x\n::y\r::z"), failed(long))
	var got strings.Builder
	foreign.NewLog(&got).PrintErrors(err)
	if want := "go printed:\n| " + long + "\ngo printed:\n| x\n| ::y\r| ::z\n"; got.String() != want {
		t.Errorf("the log has %d bytes, want %d", got.Len(), len(want))
	}
	if !foreign.Of(err).Contains("::z") || !foreign.Of(errors.New("x")).Empty() {
		t.Error("Of does not return the texts of the tree")
	}
}

func TestOneLineJoinsTheLastLine(t *testing.T) {
	for printed, want := range map[string]string{
		"":       "failed\n",
		"a  b\n": "failed; go printed: a  b\n",
		"a\r::b": "go printed:\n| a\r| ::b\nfailed\n",
	} {
		var got strings.Builder
		foreign.NewLog(&got).PrintLast("failed", &foreign.Error{Heading: "go printed", Printed: foreign.New(printed)})
		if got.String() != want {
			t.Errorf("got %q, want %q", got.String(), want)
		}
	}
}

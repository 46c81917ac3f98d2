package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestVerdict(t *testing.T) {
	const (
		passes = `{"Action":"pass","Test":"TestA"}{"Action":"pass"}`
		fails  = `{"Test":"TestA/sub","Output":"    a_test.go:1: known\n"}
			{"Action":"fail","Test":"TestA/sub"}{"Action":"fail","Test":"TestA"}{"Action":"fail"}`
		listed = "# why\n1234567 p TestA known"
	)
	for _, c := range []struct{ exceptions, events, want string }{
		{"", passes, "<nil>"},
		{listed, fails, "<nil>"},
		{"", fails, "FAIL p TestA"},
		{listed, `{"Test":"TestA/sub","Output":"    a_test.go:2: new\n"}` + fails, "a_test.go:2: new"},
		{"# why\n7654321 p TestA known", fails, "FAIL p TestA"},
		{listed, passes, "no longer applies"},
		{"1234567 p TestA known", fails, "below a comment"},
		{"", `{"Action":"build-output","Output":"undefined: X"}{"Action":"fail"}`, "undefined: X"},
		{"", `{"Action":"pass"}`, "without a result: [TestA]"},
		{"", `{"Action":"pass","Test":"TestA"}{"Action":"fail"}`, "FAIL p"},
	} {
		exceptions, err := parseExceptions(c.exceptions, "1234567")
		if v := (&verdict{exceptions: exceptions}); err == nil {
			if err = v.add("p", []string{"TestA"}, strings.NewReader(c.events)); err == nil {
				err = v.err()
			}
		}
		if !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}

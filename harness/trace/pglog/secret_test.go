package pglog

import (
	"fmt"
	"strings"
	"testing"
)

const secret = "31415926535"

func TestKeysAreNumbered(t *testing.T) {
	log := ""
	for _, condition := range []string{"a = 'x" + secret + "'", "a = " + secret, "a = 'x" + secret + "'", "b = 'x=" + secret + "'", "a > 1"} {
		log += starts[stderrLog] + "select * from t where " + condition + "\n"
	}
	tr, _, err := Options{Stdin: strings.NewReader(log)}.Import("-")
	if err != nil {
		t.Fatal(err)
	}
	if got := fmt.Sprint(tr.Objects); got != "[t[a=#0] t[a=#1] t[b=#2] t]" || strings.Count(brief(tr), "read t[a=#0]") != 2 {
		t.Errorf("%s\n%s", got, brief(tr))
	}
}

func TestErrorsDoNotQuoteTheLog(t *testing.T) {
	const statement = "LOG:  statement: select " + secret + "\n"
	csv, json := starts[csvlog]+"begin"+ends[csvlog], starts[jsonlog]+"begin"+ends[jsonlog]
	for _, c := range []struct{ prefix, log string }{
		{"", secret + "\n"},
		{"", "? " + statement},
		{"%m %p ", "? " + statement},
		{"%u: ", statement},
		{"", secret + " " + starts[stderrLog] + "begin\n"},
		{"", "2026-03-01 10:00:00.000 UTC [1] FEHLER:  " + secret + "\n"},
		{"", csv + strings.Replace(csv, "2026", secret, 1)},
		{"", csv + strings.Replace(csv, ",1.1,,", ","+secret+",,", 1)},
		{"", csv + strings.Replace(csv, ",1.1,,", ",1.1,x"+secret+",", 1)},
		{"", csv + strings.Replace(csv, "3/1,0", "3/1,x"+secret, 1)},
		{"", csv + strings.Replace(csv, "3/1,0", secret+",0", 1)},
		{"", json + `{"pid":"x` + secret + `"}` + "\n"},
		{"", `{"` + secret + `":"LOG:  statement: begin"}` + "\n"},
	} {
		if _, err := importWith(Options{Prefix: c.prefix}, c.log); err == nil || strings.Contains(err.Error(), secret) {
			t.Errorf("%q: %v", c.log, err)
		}
	}
}

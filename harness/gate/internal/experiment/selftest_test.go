package experiment

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testtext"
)

// records are so many runs of a kind with a verdict; one of two benchmarks is
// slowed in a slowed one, and has that verdict.
func records(n int, slowed bool, v Verdict) (list []Record) {
	for range n {
		list = append(list, Record{Slowed: slowed, Verdict: v, Took: time.Second, Benchmarks: []RecordedBench{
			{Name: "X", Slowed: slowed, Verdict: v, Blocks: 7}, {Name: "Y", Verdict: Pass, Blocks: 7},
		}})
	}
	return list
}

func TestRates(t *testing.T) {
	for _, c := range []struct {
		name    string
		records []Record
		want    Verdict
	}{
		{"as promised", slices.Concat(records(150, false, Pass), records(60, true, Fail)), Pass},
		{"one false FAIL in 150", slices.Concat(records(149, false, Pass), records(1, false, Fail), records(60, true, Fail)), Pass},
		{"two false FAILs in 150", slices.Concat(records(148, false, Pass), records(2, false, Fail), records(60, true, Fail)), Fail},
		{"six lost in 60, p = 0.079", slices.Concat(records(150, false, Pass), records(54, true, Fail), records(6, true, Pass)), Pass},
		{"seven lost in 60, p = 0.030", slices.Concat(records(150, false, Pass), records(53, true, Fail), records(7, true, Pass)), Fail},
		{"the only one lost", records(1, true, Pass), Fail},
		{"most cannot be told", slices.Concat(records(50, false, Pass), records(100, false, Inconclusive), records(20, true, Fail)), Inconclusive},
		{"some cannot be told", slices.Concat(records(100, false, Pass), records(50, false, Inconclusive), records(20, true, Fail)), Pass},
		{"none slowed", records(3, false, Pass), Pass},
	} {
		if got := judgeRates(Count(Header{}, c.records)); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
	var b bytes.Buffer
	r := Count(Header{Slow: 0.12}, slices.Concat(records(3, false, Pass), records(1, false, Inconclusive), records(2, true, Fail)))
	if err := WriteRates(&b, r); err != nil {
		t.Fatal(err)
	}
	testtext.Matches(t, b.String(), `A against A +3 +0 +1 +0\.0 % false FAIL`, `slowed +0 +2 +0 +100\.0 % found`, `slowed benchmarks +0 +2 +0`, `other benchmarks +9 +0 +1`, `\+12\.0 %; 1s per run`)
	line := records(1, true, Fail)[0].String()
	if !strings.Contains(line, "found 1 of 1") || strings.Contains(line, "WRONG") {
		t.Errorf("a slowed run: %s", line)
	}
	if line := records(1, false, Fail)[0].String(); !strings.Contains(line, "FALSE FAIL 1") {
		t.Errorf("a false FAIL: %s", line)
	}
}

// TestSelfTestFile: what is no file of a self-test is refused, and left as it is.
func TestSelfTestFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "x")
	for content, want := range map[string]string{
		"hello\n":             "is not a self-test file",
		"hello":               "is not a self-test file",
		`{"key": "2"}` + "\n": "is not a self-test file",
		`{"schema":1,"key":"1","xbench":""}` + "\n":    "was recorded with another build",
		`{"schema":1,"key":"2","xbench":""}` + "\n}\n": "x:2 is damaged",
	} {
		testfile.Write(t, file, content)
		test := SelfTest{File: file, Header: Header{Key: "2"}}
		if out, _, err := test.open(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v, %v; want %s", content, out, err, want)
		}
		if data, err := os.ReadFile(file); err != nil || string(data) != content {
			t.Errorf("%q became %q (%v)", content, data, err)
		}
	}
}

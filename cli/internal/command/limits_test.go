package command

import (
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/exit"
	"xidlab/internal/limit"
	"xidlab/internal/test/testfile"
)

// TestReadersHaveLimits lowers each limit to 0, which no amount of memory raises.
func TestReadersHaveLimits(t *testing.T) {
	const (
		output    = "BenchmarkA-2 100 12.5 ns/op\n"
		isolation = "xidlab isolation 1\n"
		history   = "xidlab history 1\nxids ordered\n0 1 2 Begin() = 1\n"
	)
	trace := testfile.Read(t, "../../../harness/trace/testdata/pgbench-mixed.trace")
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		limit      *limit.Limit
		args, text string
	}{
		{&limit.Bytes, "compare FILE FILE", output},
		{&limit.Bytes, "report FILE", "{}"},
		{&limit.Bytes, "plot FILE", "{}"},
		{&limit.Bytes, "run -resume FILE", "{}"},
		{&limit.Bytes, "check -isolation FILE", isolation},
		{&limit.Bytes, "check -trace FILE", trace},
		{&limit.SmallBytes, "predict -machine FILE", "{}"},
		{&limit.Objects, "report FILE", "[{}]"},
		{&limit.Objects, "report FILE", "[null]"},
		{&limit.Values, "report FILE", "[0,0]"},
		{&limit.Values, "compare FILE FILE", output},
		{&limit.Line, "compare FILE FILE", output},
		{&limit.Lines, "compare FILE FILE", output},
		{&limit.Transactions, "check -isolation FILE", isolation + "T1:"},
		{&limit.Transactions, "check -isolation FILE", "{:type :ok}"},
		{&limit.Scanned, "check -isolation FILE", isolation + "T1: write s/x 1, scan s {}"},
		{&limit.TraceRecords, "run -trace FILE", trace},
		{&limit.Window, "check FILE", history},
	} {
		file, old := filepath.Join(t.TempDir(), "f.json"), *c.limit
		testfile.Write(t, file, c.text)
		args := strings.Fields(c.args)
		for i := range args {
			args[i] = strings.Replace(args[i], "FILE", file, 1)
		}
		c.limit.Most = 0
		code, _, log := command(t, args...)
		if *c.limit = old; code != exit.Usage || !strings.Contains(log, "exceeds the limit of 0") || strings.Count(log, "\n") != 1 {
			t.Errorf("%s, %v: exit code %d: %s", c.args, old, code, log)
		}
	}
}

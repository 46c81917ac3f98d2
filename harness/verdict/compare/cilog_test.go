package compare

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestLogLines(t *testing.T) {
	const at = "2026-03-02T10:00:00.1234567Z"
	plain := []string{"pkg: p", "BenchmarkX \t1\t2 ns/op", "    x.go:1: text", "10:00:00 panic: logged"}
	events := []string{`{"Time":"` + at + `","Action":"start"}`}
	for name, layout := range map[string]string{
		"none":             "%s\n",
		"GitHub and Azure": "\ufeff" + at + " %s\r\n",
		"gh":               "bench (1.26)\tRun go test\t\ufeff" + at + " ^[[36;1m%s^[[0m\n",
		"GitLab":           at + " 01O \x1b[0K%s\x1b[0;m\n",
		"GitLab continued": at + " 01O \n" + at + " 01O+%s\n",
		"Jenkins pipeline": "[" + at + "] \x1b[8mha:AAA=\x1b[0m%s\n",
		"Jenkins clock":    "10:00:00  %s\n",
		"Buildkite":        "\x1b_bk;t=1772445600000\a%s\r\r\n",
		"ts":               "Mar  2 10:00:00 %s\n",
	} {
		for _, want := range [][]string{plain, events} {
			var log strings.Builder
			for _, line := range want {
				fmt.Fprintf(&log, layout, line)
			}
			if name == "gh" {
				want = append([]string{"job: bench (1.26)"}, want...)
			}
			if got := logLines(log.String()); !slices.Equal(got, want) {
				t.Errorf("%s: got %q, want %q", name, got, want)
			}
		}
	}
}

package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/perf/benchfmt"

	"xidlab/harness/result"
	"xidlab/internal/atomicfile"
	"xidlab/internal/host"
	"xidlab/internal/pin"
	"xidlab/internal/revision"
)

// Some figures come from Go benchmarks instead of xbench. The file of such a step has the output of go test, after
// a first line with originPrefix and a result.Origin in JSON.
const (
	benchmarkSuffix = "-benchmark.txt"
	originPrefix    = "# "
)

// procsSuffix is the GOMAXPROCS that go test appends to a name.
var procsSuffix = regexp.MustCompile(`-\d+$`)

// A benchmarkLine is one result in the Go benchmark format.
type benchmarkLine struct {
	name   string             // without "Benchmark" and procsSuffix
	values map[string]float64 // by unit
}

// runBenchmark measures the step, and replaces its old file in dir. A failed or interrupted run replaces nothing.
func (s *step) runBenchmark(ctx context.Context, root, dir string, old *file, stderr io.Writer) error {
	top := pin.ReadTopology()
	origin := result.Origin{Command: s.command(dir), Started: time.Now().UTC(), Env: host.ReadEnv(top, pin.NewClock())}
	origin.Xbench = revision.Of(root)
	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, "go", s.args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = root, &output, stderr
	if err := cmd.Run(); ctx.Err() != nil {
		return ctx.Err()
	} else if err != nil {
		return fmt.Errorf("%s: %w\n%s", shown(origin.Command), err, &output)
	}
	origin.Finished = time.Now().UTC()
	header, err := json.Marshal(origin)
	if err != nil {
		return err
	}
	text := fmt.Sprintf("%s%s\n%s", originPrefix, header, &output)
	if _, err := parseBenchmark("the output of "+shown(origin.Command), text); err != nil {
		return err
	}
	to := filepath.Join(dir, origin.Env.Fingerprint(), s.name+benchmarkSuffix)
	if err := os.MkdirAll(filepath.Dir(to), 0o777); err != nil {
		return err
	}
	if err := atomicfile.Write(to, []byte(text)); err != nil || old == nil || filepath.FromSlash(old.path) == to {
		return err
	}
	return os.Remove(old.path) // of another machine
}

func openBenchmark(at string) (*file, error) {
	text, err := os.ReadFile(at)
	if err != nil {
		return nil, fmt.Errorf("results: %w", err)
	}
	f, err := parseBenchmark(at, string(text))
	if err != nil {
		return nil, fmt.Errorf("results: %w: remove the file, and run go run ./paper -measure", err)
	}
	return f, nil
}

func parseBenchmark(name, text string) (*file, error) {
	f := &file{path: name}
	header, _, _ := strings.Cut(text, "\n")
	if err := json.Unmarshal([]byte(strings.TrimPrefix(header, originPrefix)), &f.Origin); err != nil {
		return nil, fmt.Errorf("%s has a damaged first line", name)
	}
	if words := strings.Fields(text); !slices.Contains(words, "PASS") || slices.Contains(words, "FAIL") {
		return nil, fmt.Errorf("%s is incomplete, or its benchmark failed", name)
	}
	r := benchfmt.NewReader(strings.NewReader(text), name)
	for r.Scan() {
		switch record := r.Result().(type) {
		case *benchfmt.SyntaxError:
			return nil, record
		case *benchfmt.Result:
			line := benchmarkLine{procsSuffix.ReplaceAllString(string(record.Name), ""), map[string]float64{}}
			for _, v := range record.Values {
				if line.values[v.Unit] = v.Value; !(v.Value >= 0) || math.IsInf(v.Value, 0) {
					return nil, fmt.Errorf("%s: the %s of %s is negative or not finite", name, v.Unit, line.name)
				}
			}
			if line.values["low"] > line.values["high"] || slices.Contains(f.linesBelow(""), line.name) {
				return nil, fmt.Errorf("%s: %s appears twice, or has a reversed interval", name, line.name)
			}
			f.lines = append(f.lines, line)
		}
	}
	if r.Err() == nil && len(f.lines) == 0 {
		return nil, fmt.Errorf("%s has no results", name)
	}
	return f, r.Err()
}

var benchmarkVerbs = map[string]verb{
	"bench": {"bench RESULT NAME [low|high|interval|time] [unit=ratio]: a value in a line of a Go benchmark", (*engine).bench},
}

func (e *engine) bench(c *call, s style) (value, error) {
	units, text := []string{cmp.Or(c.opt("unit"), "ratio")}, s.number
	switch {
	case c.flag("low"):
		units = []string{"low"}
	case c.flag("high"):
		units = []string{"high"}
	case c.flag("interval"):
		units = []string{"low", "high"}
	case c.flag("time"):
		units, text = []string{"sec"}, func(x float64) string { return s.ns(1e9 * x) }
	}
	if err := c.want("the name of a result", "the name of a line"); err != nil {
		return value{}, err
	}
	f, err := e.store.find(c.args[0])
	if err != nil {
		return value{}, err
	}
	at := slices.IndexFunc(f.lines, func(l benchmarkLine) bool { return l.name == c.args[1] })
	if at < 0 {
		return value{}, unknown("line of "+f.path, c.args[1], f.linesBelow(""))
	}
	var texts []string
	for _, unit := range units {
		x, ok := f.lines[at].values[unit]
		if !ok {
			return value{}, fmt.Errorf("%s in %s has no value with the unit %s", c.args[1], f.path, unit)
		}
		if len(units) == 1 {
			return numValue(x, text(x), f.path), nil
		}
		texts = append(texts, text(x))
	}
	return textValue(strings.Join(texts, " to "), f.path), nil
}

// linesBelow returns the names that begin with prefix, without it.
func (f *file) linesBelow(prefix string) (names []string) {
	for _, l := range f.lines {
		if name, ok := strings.CutPrefix(l.name, prefix); ok {
			names = append(names, name)
		}
	}
	return names
}

package compare

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"regexp"
	"strings"

	"golang.org/x/perf/benchfmt"

	"xidlab/internal/foreign"
	"xidlab/internal/format"
	"xidlab/internal/limit"
)

// testOutput is the parsed output of go test -bench.
type testOutput struct {
	samples  []sample
	problems []string     // failures and damage that may have cost whole benchmarks
	quoted   foreign.Text // the first line that shows such a problem
	config   map[string]keyHistory
	changes  []setting // of all keys, in order
	units    benchfmt.UnitMetadataMap
	goTest   bool // go test evidently wrote the file, so that each package must end with PASS or FAIL
}

// A sample is one result line, or the reason why it is missing.
type sample struct {
	pkg, name string
	index     int    // in testOutput.samples
	config    uint64 // a checksum of the values of all keys
	run       int    // index of the first sample of this run of the package
	machine   [len(machineKeys)]string
	values    map[string]float64 // by unit, as printed, but sec/op as ns/op
	problem   string
}

// leastPositive is the least value that has a finite ratio to every other.
const leastPositive = 1e-100

var machineKeys = [...]string{"goos", "goarch", "cpu"}

// Text that a benchmark prints lands before its name (with -v) or between its name and
// its figures. benchfmt drops such lines, so the parser finds the two halves first.
const benchName = `(Benchmark(?:[^\s\p{Ll}]\S*)?)`

var (
	resultStart    = regexp.MustCompile(benchName + `( ?\t.*|  .*| \d+ .* (?:ns|sec)/op.*)$`)
	spacedResult   = regexp.MustCompile(`^` + benchName + `( \d+\s+[-+.\d].*)$`)
	paddedFigures  = regexp.MustCompile(`[ \d]{7}\d\t(?: |\d{10})`) // as go test aligns them
	printedFigures = regexp.MustCompile(`^ *\t *\d+ `)              // go test puts a tab after the count
	resultEnd      = regexp.MustCompile(`\d\t *\S+ ns/op.*`)
	announcement   = regexp.MustCompile(`^(Benchmark[^\s\p{Ll}]\S*)$|^(Benchmark\S+) \d`)
	statusLine     = regexp.MustCompile(`--- (FAIL|SKIP): (\S+)`)
	testName       = regexp.MustCompile(`^(Benchmark|Test|Example|Fuzz)\S*`)
	headerLine     = regexp.MustCompile(`(goos|^goarch|^pkg|^cpu):(?:\s+|$)(.*)`)
	packageEnd     = regexp.MustCompile(`^(ok|FAIL)\s+(\S+)\s+(?:[\d.]+s|\(cached\)|\[.* failed\])`)
	crashLine      = regexp.MustCompile(`(?:^|\t)(panic: |fatal error: |signal: |exit status \d{1,3})`)
	logLine        = regexp.MustCompile(`^\s+\S+\.go:\d+: `)
	procsSuffix    = regexp.MustCompile(`-(\d+)$`)
)

// parseOutput reads the output of go test -bench, with or without -v or -json, a CI log that
// contains it, or another file in the Go benchmark data format.
// It returns an error if the text names no benchmark.
func parseOutput(text string) (*testOutput, error) {
	if strings.Contains(strings.TrimSpace(text), "\n") && json.Valid([]byte(text)) {
		return nil, errors.New("one JSON document, but go test -json writes an event on each line")
	}
	p := outputParser{testOutput: testOutput{config: map[string]keyHistory{}}, outerConfig: map[string]string{}}
	if err := new(textSize).add(text); err != nil {
		return nil, err
	}
	lines := logLines(text)
	if err := p.checkPrefix(lines); err != nil {
		return nil, err
	}
	var unwrapped textSize // an event of go test -json may hold many lines, or a part of one
	for _, stream := range p.streams(lines) {
		if err := unwrapped.add(stream.String()); err != nil {
			return nil, err
		}
		for line := range strings.FieldsFuncSeq(stream.String(), isLineEnd) {
			p.line(withoutEscapes(line))
		}
		p.endPackage()
	}
	switch {
	case len(p.samples) > 0:
		p.sumConfigurations()
		return &p.testOutput, nil
	case len(p.problems) > 0:
		return nil, p.quoting(fmt.Errorf("no benchmark results (%s)", p.problems[0]), "the file")
	}
	return nil, errors.New("no benchmark results")
}

type textSize struct{ lines, words int64 }

// add counts text, and returns an error if the sum exceeds a limit.
func (s *textSize) add(text string) error {
	for line := range strings.FieldsFuncSeq(text, isLineEnd) {
		for range strings.FieldsSeq(line) {
			s.words++
		}
		s.lines++
		if err := cmp.Or(limit.Line.Check(int64(len(line))), limit.Lines.Check(s.lines), limit.Values.Check(s.words)); err != nil {
			return err
		}
	}
	return nil
}

func isLineEnd(r rune) bool { return r == '\n' || r == '\r' }

type outputParser struct {
	testOutput
	reader    benchfmt.Reader
	machine   [len(machineKeys)]string
	pkg       string
	current   []sample // of this package, whose name may come later
	announced []string // names that -v printed on starting them
	pending   bool     // the last sample has no figures yet
	running   bool     // between a header and PASS or FAIL
	inHeader  bool
	started   bool // between a name that -v printed and the next result
	passed    bool // between PASS and the package's last line

	outerConfig map[string]string // earlier values of the keys that this test process has set
}

// complain records a problem. Of the file's text, it may have only names.
func (p *outputParser) complain(problem string) { p.problems = append(p.problems, problem) }

// complainOf also keeps the line that shows the problem. It may have a secret, so only the log gets it, and whole.
func (p *outputParser) complainOf(line, problem string) {
	p.complain(problem)
	p.quote(line)
}

func (p *outputParser) quote(line string) {
	if p.quoted.Empty() {
		p.quoted = foreign.New(format.Inert(line))
	}
}

// quoting attaches the kept line to an error, which may be nil.
func (out *testOutput) quoting(err error, file string) error {
	if err == nil || out == nil || out.quoted.Empty() {
		return err
	}
	return &foreign.Error{Err: err, Heading: file + " has the line", Printed: out.quoted}
}

// streams unwraps go test -json, whose events split lines and interleave packages.
// Lines that are not events get a stream before those of the packages that follow them.
func (p *outputParser) streams(lines []string) []*strings.Builder {
	all := []*strings.Builder{{}}
	plain := all[0]
	byPackage := map[string]*strings.Builder{}
	for _, line := range lines {
		var event struct{ Action, Package, Test, Output string }
		if strings.HasPrefix(strings.TrimSpace(line), "{") && json.Unmarshal([]byte(line), &event) != nil && len(byPackage) > 0 {
			p.complainOf(line, "damaged JSON event")
			continue
		}
		if event.Action == "" {
			plain.WriteString(line + "\n")
			continue
		}
		if byPackage[event.Package] == nil {
			all = append(all, new(strings.Builder))
			byPackage[event.Package] = all[len(all)-1]
		}
		byPackage[event.Package].WriteString(event.Output)
		p.goTest = true
		if event.Package != "" && event.Test == "" && (event.Action == "pass" || event.Action == "fail") {
			plain, byPackage[event.Package] = new(strings.Builder), nil
			all = append(all, plain)
		}
	}
	return all
}

func (p *outputParser) line(line string) {
	text := strings.TrimSpace(line)
	if text == "" || logLine.MatchString(line) || strings.HasPrefix(text, "=== ") || strings.HasPrefix(text, "--- BENCH") {
		return
	}
	if unitLine.MatchString(text) {
		p.declareUnit(text)
		return
	}
	if p.header(text) {
		p.inHeader = true
		return
	}
	if p.inHeader = p.configure(line) && p.inHeader; p.status(text) {
		return
	}
	m := spacedResult.FindStringSubmatch(text)
	if m == nil {
		if m := announcement.FindStringSubmatch(text); m != nil && !strings.Contains(line, "\t") && !strings.Contains(line, "ns/op") {
			p.announced, p.started, p.goTest = append(p.announced, m[1]+m[2]), true, true
			return
		}
		m = resultStart.FindStringSubmatch(line)
	}
	if m != nil {
		if strings.HasPrefix(text, "#") && len(p.announced) == 0 { // commented out; with -v, printed text
			return
		}
		p.add(m[1], "has no readable ns/op")
		p.pending, text = true, m[2]
		p.configure(strings.TrimSpace(text))
	}
	if p.pending {
		padded := paddedFigures.MatchString(line)
		p.goTest = p.goTest || padded
		p.pending = !p.figures(text, padded || m != nil && !printedFigures.MatchString(text)) && !p.figures(resultEnd.FindString(text), false)
	} else if resultEnd.MatchString(text) {
		p.complainOf(line, "result without a benchmark name")
		if len(p.current) > 0 { // what was read as its figures may be printed text
			p.current[len(p.current)-1].problem = "is followed by a result without a name"
		}
	}
}

func (p *outputParser) add(name, problem string) {
	p.current = append(p.current, sample{name: name, index: p.nextIndex(), run: len(p.samples), machine: p.machine, problem: problem})
	p.pending, p.started, p.passed = false, false, false
}

// header consumes a configuration line. Outside go test's header, such a line is printed text.
func (p *outputParser) header(text string) bool {
	m := headerLine.FindStringSubmatch(text)
	if m == nil || m[1] != "goos" && !p.inHeader && (p.pending || p.running && m[1] != "pkg") {
		return false
	}
	key, value := m[1], m[2]
	measured := len(p.current) > 0 && p.current[len(p.current)-1].values != nil
	if key == "goos" && p.goTest && (p.running || p.pkg != "" && len(p.current) > 0) || key == "pkg" && (p.pkg != "" || measured) {
		p.endPackage()
	}
	p.running = p.running || key == "goos"
	if key == "pkg" {
		p.pkg = value
	}
	for i := range machineKeys {
		if key == machineKeys[i] {
			p.machine[i] = strings.Join(strings.Fields(value), " ")
		}
	}
	return true
}

// status records how a benchmark or a package ended, and reports whether that was all the line says.
func (p *outputParser) status(text string) bool {
	if m := statusLine.FindStringSubmatch(text); m != nil {
		problem := "was skipped"
		if m[1] == "FAIL" {
			problem = "failed"
			p.complainOf(text, cmp.Or(testName.FindString(m[2]), "a test")+" failed")
		}
		if strings.HasPrefix(m[2], "Benchmark") {
			p.add(m[2], problem)
		}
		return true
	}
	if m := packageEnd.FindStringSubmatch(text); m != nil {
		if m[1] == "FAIL" {
			p.complainOf(text, "the package "+m[2]+" failed")
		}
		p.pkg, p.running, p.goTest = cmp.Or(p.pkg, m[2]), false, true
		outer := p.outerConfig
		p.endPackage()
		for key, value := range outer {
			p.setKey(key, value)
		}
		return true
	}
	if m := crashLine.FindStringSubmatch(text); m != nil {
		p.complainOf(text, "a process crashed ("+strings.TrimRight(m[1], ": ")+")")
	}
	if text == "FAIL" && len(p.problems) == 0 {
		p.complain("go test printed FAIL")
	}
	if text == "PASS" || text == "FAIL" {
		p.running, p.started, p.passed, p.goTest = false, false, true, true
	}
	return false
}

// figures completes the pending sample if text is an iteration count and measurements. Printed
// numbers can look the same, so text needs a time, a declared unit or the layout of a result.
func (p *outputParser) figures(text string, isResult bool) bool {
	p.reader.Reset(strings.NewReader("Benchmark "+text), "")
	if !p.reader.Scan() {
		return false
	}
	r, ok := p.reader.Result().(*benchfmt.Result)
	if !ok {
		return false
	}
	values := map[string]float64{}
	for _, v := range r.Values {
		x, unit := cmp.Or(v.OrigValue, v.Value), cmp.Or(v.OrigUnit, v.Unit)
		if unit == "sec/op" {
			x, unit = x*1e9, "ns/op"
		}
		if math.Abs(x) < 1/leastPositive { // not NaN, and ratios stay finite
			values[unit] = x
		}
		if unit == "ns/op" && values[unit] < leastPositive {
			return false
		}
		isResult = isResult || unit == "ns/op" || isDeclared(p.units, unit)
	}
	if !isResult {
		return false
	}
	s := &p.current[len(p.current)-1]
	s.values, s.problem = values, ""
	return true
}

func (p *outputParser) endPackage() {
	if p.running && (p.goTest || len(p.current) == 0) {
		p.complain("the output of " + cmp.Or(p.pkg, "go test") + " ends without PASS and may be truncated")
	}
	seen := map[string]bool{}
	for _, s := range p.current {
		seen[s.name], seen[procsSuffix.ReplaceAllString(s.name, "")] = true, true
		for i, r := range s.name {
			if r == '/' {
				seen[s.name[:i]] = true
			}
		}
	}
	for _, name := range p.announced {
		if !seen[name] {
			p.add(name, "started but has no result")
		}
	}
	for _, s := range p.current {
		s.pkg = p.pkg
		p.samples = append(p.samples, s)
	}
	p.pkg, p.current, p.announced, p.pending, p.running = "", nil, nil, false, false
	p.started, p.passed, p.outerConfig = false, false, map[string]string{}
}

package compare

import (
	"bytes"
	"errors"
	"fmt"

	"xidlab/harness/result"
	"xidlab/internal/foreign"
	"xidlab/internal/format"
	"xidlab/internal/measured"
	"xidlab/internal/textfile"
)

// files compares two results of xbench run, or two outputs of go test.
func (cfg Config) files(a, b string, o Options) (none Finding, err error) {
	runA, outA, err := readMeasurements(a)
	if err != nil {
		return none, err
	}
	runB, outB, err := readMeasurements(b)
	if err != nil {
		return none, err
	}
	quoting := func(err error) error { return outA.quoting(outB.quoting(err, b), a) }
	var c Finding
	remedy := "measure both on one machine"
	switch {
	case runA != nil && runB != nil:
		c, err = compareRuns(cfg.Judged(runA, a), cfg.Judged(runB, b), o)
		remedy = "-across compares ratios to " + measured.Baseline + " only"
	case runA != nil || runB != nil:
		err = fmt.Errorf("%s and %s: one is from xbench run, the other from go test; name two files of one kind", a, b)
	case o.Across || o.Disturbed:
		err = errors.New("-across and -disturbed do not apply to the output of go test: leave them out")
	default:
		c.comparison, err = twoOutputs(outA, outB, o)
	}
	switch {
	case errors.Is(err, errMachines):
		return none, fmt.Errorf("%w; %s", err, remedy)
	case err != nil:
		return none, quoting(err)
	}
	c.quoting = quoting
	c.setFiles(a, b)
	return c, nil
}

// readMeasurements returns a run or the output of go test, according to the file's content.
// It reads the file once, so that it may be a pipe.
func readMeasurements(path string) (*measured.Run, *testOutput, error) {
	var besideErr error
	ext := textfile.Ext(path)
	if ext == ".bench" { // stands for the run in the .json file beside it, if there is one
		run, err := result.Load(path)
		if err == nil {
			return run, nil, nil
		}
		besideErr = err
	}
	text, err := result.ReadFile(path)
	if err != nil {
		return nil, nil, err
	}
	if _, err := result.ReadHeader(path, text); err == nil || bytes.HasPrefix(text, []byte(`{"schema"`)) {
		run, err := result.Decode(path, text)
		return run, nil, err
	}
	out, err := parseOutput(string(text))
	switch {
	case bytes.HasPrefix(text, []byte("# xbench ")):
		if err = besideErr; err == nil {
			err = fmt.Errorf("%s is the text form of a run, which does not record external load: name the run's .json file", path)
		}
	case err == nil:
		return nil, out, nil
	default:
		cause := fmt.Errorf("%s: %s; name the output of go test -bench, or an intact result of xbench run", path, format.Line(err.Error()))
		err = &foreign.Error{Err: cause, Heading: path + " has the line", Printed: foreign.Of(err)}
	}
	if result.Locate(path) != path { // NAME also stands for NAME.json
		if run, err := result.Load(path); err == nil {
			return run, nil, nil
		}
	}
	return nil, nil, err
}

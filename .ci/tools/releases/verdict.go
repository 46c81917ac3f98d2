package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"
)

type test struct{ dir, name string }

// An exception excuses those messages of a failed test, and of its subtests, that match a pattern.
type exception struct {
	test
	message *regexp.Regexp
	used    bool
}

var exceptionLine = regexp.MustCompile(`^([0-9a-f]{7,}) +(\S+) +(\S+) +(\S.*)$`)

// parseExceptions returns the exceptions of one release. Each paragraph must start with a comment.
func parseExceptions(text, release string) (list []*exception, err error) {
	explained := false
	for _, line := range strings.Split(text, "\n") {
		if line == "" || line[0] == '#' {
			explained = line != ""
			continue
		}
		m := exceptionLine.FindStringSubmatch(line)
		if m == nil || !explained {
			return nil, fmt.Errorf("exception %q: write RELEASE PACKAGE TEST PATTERN below a comment", line)
		}
		message, err := regexp.Compile(m[4])
		if err != nil {
			return nil, err
		}
		if m[1] == release {
			list = append(list, &exception{test: test{m[2], m[3]}, message: message})
		}
	}
	return list, nil
}

// A verdict gathers the results of one release's tests.
type verdict struct {
	exceptions              []*exception
	passed, failed, skipped int
	problems                []error
}

var (
	messageStart = regexp.MustCompile(`^(    \w+\.go:\d+: |panic: |fatal error: )`)
	framing      = regexp.MustCompile(`^(=== [A-Z]+ | *--- [A-Z]+: )`)
)

// add reads the output of go test -json for the named tests of one package.
func (v *verdict) add(dir string, names []string, events io.Reader) error {
	results, output := map[string]string{}, map[string]string{}
	for decoder := json.NewDecoder(events); decoder.More(); {
		var e struct{ Action, Test, Output string }
		if err := decoder.Decode(&e); err != nil {
			return err
		}
		if output[e.Test] += e.Output; e.Action == "pass" || e.Action == "fail" || e.Action == "skip" {
			results[e.Test] = e.Action
		}
	}
	var unfinished []string
	failedBefore := v.failed
	for _, name := range names {
		switch results[name] {
		case "pass":
			v.passed++
		case "skip":
			v.skipped++
			why := strings.TrimSpace(strings.Join(messages(output[name]), ""))
			fmt.Printf("     %s skipped itself: %s\n", name, why)
		case "fail":
			v.failed++
			var said []string
			for _, sub := range slices.Sorted(maps.Keys(results)) {
				if results[sub] == "fail" && strings.HasPrefix(sub+"/", name+"/") {
					said = append(said, messages(output[sub])...)
				}
			}
			v.excuse(test{dir, name}, said)
		default:
			unfinished = append(unfinished, name)
			output[""] += output[name]
		}
	}
	if len(unfinished) > 0 || results[""] != "pass" && v.failed == failedBefore {
		v.problems = append(v.problems,
			fmt.Errorf("FAIL %s; tests without a result: %v\n%s", dir, unfinished, output[""]))
	}
	return nil
}

// messages splits a test's output into what each call of t.Error or t.Log has printed.
func messages(output string) (list []string) {
	for line := range strings.Lines(output) {
		switch {
		case framing.MatchString(line):
		case len(list) == 0 || messageStart.MatchString(line):
			list = append(list, line)
		default:
			list[len(list)-1] += line
		}
	}
	return list
}

// excuse records a problem for each message of a failed test that no exception matches.
func (v *verdict) excuse(t test, said []string) {
	if len(said) == 0 {
		said = []string{"it printed nothing"}
	}
	for _, message := range said {
		i := slices.IndexFunc(v.exceptions, func(e *exception) bool {
			return e.test == t && e.message.MatchString(message)
		})
		if i >= 0 {
			v.exceptions[i].used = true
		} else {
			v.problems = append(v.problems, fmt.Errorf("FAIL %s %s\n%s", t.dir, t.name, message))
		}
	}
}

func (v *verdict) err() error {
	problems := slices.Clone(v.problems)
	for _, e := range v.exceptions {
		if !e.used {
			problems = append(problems,
				fmt.Errorf("this exception no longer applies: %s %s %s", e.dir, e.name, e.message))
		}
	}
	if v.passed+v.failed == 0 {
		problems = append(problems, errors.New("no test ran"))
	}
	return errors.Join(problems...)
}

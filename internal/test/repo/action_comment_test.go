package repo

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// summarizingGo builds an xbench that runs $DURING, appends "report" to its summary, and exits with $CODE.
const summarizingGo = `#!/bin/sh
case $1 in
env) [ "$2" != GOROOT ] || echo "$FAKE" ;;
build) [ -z "$BROKEN" ] && cp "$FAKE/xbench" . ;;
esac
`

const summarizingXbench = `#!/bin/sh
file=$GITHUB_STEP_SUMMARY
for arg; do case $arg in -summary=* | --summary=*) file=${arg#*=} ;; esac; done
eval "$DURING"
[ -z "$file" ] || echo report >>"$file"
exit "$CODE"
`

// TestActionOutputs starts with the text "earlier" in the step summary and in the user's own file.
func TestActionOutputs(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	const report, untouched, added = `^\n?report\n$`, "earlier\n", "earlier\nreport\n"
	type with = map[string]string
	for _, c := range []struct {
		name             string
		inputs           with
		before           string
		code             int
		verdict, summary string
		step, own        string
	}{
		{"pass", nil, "", 0, "PASS", report, added, untouched},
		{"fail", nil, "CODE=1", 1, "FAIL", report, added, untouched},
		{"error", nil, "CODE=2", 2, "ERROR", report, added, untouched},
		{"inconclusive warns", nil, "CODE=3", 0, "INCONCLUSIVE", report, added, untouched},
		{"inconclusive fails", with{"fail-on-inconclusive": "true"}, "CODE=3",
			3, "INCONCLUSIVE", report, added, untouched},
		{"error after the report", nil, "CODE=4", 4, "ERROR", `^### ERROR\n(?s:.*)report\n$`, added, untouched},
		{"no report", nil, "DURING='exit 2'", 2, "ERROR", `^### ERROR\n\n.*exited with 2`, untouched, untouched},
		{"killed", nil, "DURING='kill -9 $PPID; exit'", 137, "ERROR", `without a verdict`, untouched, untouched},
		{"bad input", with{"fail-on-inconclusive": "x\n# y"}, "", 2, "ERROR", `\n    .*'x # y'`, untouched, untouched},
		{"no build", nil, "BROKEN=1", 4, "ERROR", `did not build`, untouched, untouched},
		{"other exit code 1", nil, "unset GATE_PACKAGES;", 1, "ERROR", `ERROR`, untouched, untouched},
		{"no summary", with{"flags": "-summary="}, "", 0, "PASS", report, untouched, untouched},
		{"no step summary", nil, "GITHUB_STEP_SUMMARY=", 0, "PASS", report, untouched, untouched},
		{"own summary", with{"flags": "-summary=\n--summary=../own", "working-directory": "bin"}, "",
			0, "PASS", report, untouched, added},
		{"own summary rewritten", with{"flags": "-summary=own"}, "CODE=1 DURING='echo older PASS >own'",
			1, "FAIL", `^### FAIL\n\n.*\n$`, untouched, "older PASS\nreport\n"},
		{"own summary shortened", with{"flags": "-summary=own"}, `DURING='printf "### PASS\n### " >own'`,
			0, "PASS", `^### report\n$`, untouched, "### PASS\n### report\n"},
		{"own summary with a pattern", with{"flags": "-summary=own"}, "echo '[a]' >own;",
			0, "PASS", report, untouched, `\[a]\nreport\n`},
		{"help", with{"flags": "-h"}, "", 2, "ERROR", `nothing would be measured`, untouched, untouched},
		{"summary in the log", with{"flags": "-summary=/dev/stdout"}, "", 0, "PASS", `^### PASS`, untouched, untouched},
	} {
		t.Run(c.name, func(t *testing.T) {
			s, command := outputsStep(t, c.inputs)
			s.expect("chmod +x bin/go xbench; "+c.before+" "+command+"; exit $?", c.code)
			verdict, summary := outputs(s)
			text := testfile.Read(t, summary)
			if verdict != c.verdict || !regexp.MustCompile(c.summary).MatchString(text) {
				t.Errorf("the outputs are %s and %q, want %s and %s", verdict, text, c.verdict, c.summary)
			}
			s.expect("cat step", 0, "^"+c.step+"$")
			s.expect("cat own", 0, "^"+c.own+"$")
		})
	}
	t.Run("twice", func(t *testing.T) {
		s, command := outputsStep(t, nil)
		s.expect("chmod +x bin/go xbench; "+command, 0)
		_, first := outputs(s)
		s.expect("BROKEN=1 "+command, 4)
		if _, second := outputs(s); first == second || testfile.Read(t, first) != "\nreport\n" {
			t.Errorf("the second use, with %s, changed the summary %s", second, first)
		}
	})
}

// outputsStep prepares a folder in which the action's command builds summarizingXbench.
func outputsStep(t *testing.T, inputs map[string]string) (s shell, command string) {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"action.sh": testfile.Read(t, "action.sh"), "bin/go": summarizingGo, "xbench": summarizingXbench,
		"step": "earlier\n", "own": "earlier\n",
	} {
		testfile.Write(t, filepath.Join(dir, name), text)
	}
	command, env := actionStep(t, inputs)
	return shell{t, dir, append(env, "GITHUB_ACTION_PATH="+dir, "FAKE="+dir, "RUNNER_TEMP="+t.TempDir(), "CODE=0",
		"GITHUB_EVENT_NAME=pull_request", "GITHUB_BASE_REF=main", "GITHUB_OUTPUT="+filepath.Join(dir, "output"),
		"GITHUB_STEP_SUMMARY="+filepath.Join(dir, "step"))}, `PATH="$PWD/bin:$PATH" ` + command
}

// outputs returns the last value of each output, after checking that action.yml passes it on.
func outputs(s shell) (verdict, summary string) {
	action := testfile.Read(s.T, "action.yml")
	values := map[string]string{}
	for line := range strings.Lines(testfile.Read(s.T, filepath.Join(s.dir, "output"))) {
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		values[name] = value
		passed := `\n  ` + name + `:\n.*\n    value: \$\{\{ steps\.gate\.outputs\.` + name + ` }}\n(?s:.*) id: gate\n`
		if !regexp.MustCompile(passed).MatchString(action) {
			s.Errorf("action.yml does not pass on the output %s", name)
		}
	}
	return values["verdict"], values["summary"]
}

// fakeGh keeps the comments in a file, in the form that the --jq expression gives them. It records each write.
const fakeGh = `#!/bin/sh
case "$*" in *"$REFUSED"*) echo "gh: $ERROR" >&2; exit 1 ;; esac
case "$*" in
"api repos/o/r/issues/7/comments --paginate --jq .[] | [.id, .user.login, .body] | @tsv") exec cat "$FAKE/comments" ;;
"api repos/o/r/issues/7/comments -X POST -F body=@comment.md --silent")
	printf '900\tgithub-actions[bot]\t%s\\n\n' "$(head -n 1 comment.md)" >>"$FAKE/comments" ;;
"api repos/o/r/issues/comments/"*" -X PATCH -F body=@comment.md --silent") ;;
*) echo "unknown arguments: $*" >&2; exit 1 ;;
esac
echo "$4 ${2##*/}" >>"$FAKE/writes"
cp comment.md "$FAKE/body"
`

// TestExampleWorkflowComments runs the last step of the example workflow twice for each case.
func TestExampleWorkflowComments(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	_, script, _ := strings.Cut(testfile.Read(t, "docs/examples/gate.yml"), "        run: |\n")
	if script == "" || strings.Contains(script, "${{") {
		t.Fatalf("the workflow must end with a script that has no expression:\n%s", script)
	}
	const (
		marker  = "<!-- xbench gate gate.yml gate -->"
		foreign = "<!-- xbench gate other.yml gate -->"
		bot     = "\tgithub-actions[bot]\t"
		others  = "1\tperson\t" + marker + "\n2" + bot + "see " + marker + "\n3" + bot + foreign + "\n"
		created = "POST comments\nPATCH 900\n"
		link    = `\Q(https://example.com/o/r/actions/runs/5)\E`
	)
	for _, c := range []struct {
		name, comments, summary, before string
		output, writes, body            string
	}{
		{"first run", "", "$(slower) `x`\n", "", "", created,
			"^" + marker + `\n.*FAIL.* abc .*` + link + `.*\n\n\$\(slower\) .x.\n$`},
		{"comments of others", others, "", "", "", created, ""},
		{"late comment", strings.Repeat(others, 50) + "8" + bot + marker + "\n9" + bot + marker + "\n", "", "",
			"", "PATCH 8\nPATCH 8\n", ""},
		{"long summary", "", strings.Repeat("µµµ\n", 20000), "", "", created,
			`is cut.*` + link + `.*\n\n(µµµ\n)+$`},
		{"long line", "", "x" + strings.Repeat("µ", 70000), "", "", created, `is cut`},
		{"gate skipped", "", "", "VERDICT= SUMMARY=", "", created, `ERROR.*\n\nThe gate did not run`},
		{"fork", "", "", "REFUSED=POST ERROR='Resource not accessible by integration (HTTP 403)'",
			`::notice::.*fork.*\n`, "", "^$"},
		{"no list", "", "", "REFUSED=--paginate ERROR='HTTP 502'", `::warning::.*HTTP 502.*\n`, "", "^$"},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			for name, text := range map[string]string{
				"step": script, "bin/gh": fakeGh, "comments": c.comments, "summary": c.summary,
				"writes": "", "body": "",
			} {
				testfile.Write(t, filepath.Join(dir, name), text)
			}
			s := shell{t, dir, []string{"FAKE=" + dir, "REFUSED=nothing", "RUNNER_TEMP=" + t.TempDir(),
				"GITHUB_WORKFLOW_REF=o/r/.github/workflows/gate.yml@refs/pull/7/merge", "GITHUB_JOB=gate",
				"GITHUB_SERVER_URL=https://example.com", "GITHUB_REPOSITORY=o/r", "GITHUB_RUN_ID=5",
				"NUMBER=7", "COMMIT=abc", "VERDICT=FAIL", "SUMMARY=" + filepath.Join(dir, "summary")}}
			for range 2 {
				s.expect(`chmod +x bin/gh && PATH="$PWD/bin:$PATH" `+c.before+" bash -eo pipefail step",
					0, "^"+c.output+"$")
			}
			s.expect("cat writes", 0, "^"+c.writes+"$")
			if body := s.expect("cat body", 0, c.body); len(body) > 65536 || !utf8.ValidString(body) {
				t.Errorf("the comment, of %d bytes, is too long or is cut within a character", len(body))
			}
		})
	}
}

// TestExampleWorkflowSettings pins the settings that only GitHub can evaluate.
func TestExampleWorkflowSettings(t *testing.T) {
	atRoot(t)
	workflow := testfile.Read(t, "docs/examples/gate.yml")
	for promise, text := range map[string]string{
		"no run on the default branch is cancelled":   "${{ github.event.pull_request.number || github.run_id }}",
		"the benchmarks find no token":                "persist-credentials: false",
		"a failed run comments, but no cancelled one": "if: ${{ !cancelled() && github.event_name == 'pull_request' }}",
		"a gate that hangs is a failed run":           "id: gate\n        timeout-minutes: 15",
		"the job outlasts that step":                  "ubuntu-latest\n    timeout-minutes: 20\n",
		"an old go line does not choose the Go":       "go-version: stable",
	} {
		if !strings.Contains(workflow, text) {
			t.Errorf("the example workflow needs %q, so that %s", text, promise)
		}
	}
}

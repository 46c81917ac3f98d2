package repo

import (
	"path/filepath"
	"regexp"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// fakeXbench prints how it was called, and exits with $CODE.
const fakeXbench = `package main

import ("fmt"; "os"; "strconv")

func main() {
	dir, _ := os.Getwd()
	fmt.Printf("%q in %s\n%s\n", os.Args[1:], dir, os.ExpandEnv("$GOTOOLCHAIN $GOFLAGS $GOOS"))
	code, _ := strconv.Atoi(os.Getenv("CODE"))
	os.Exit(code)
}
`

// fakeGo120 cannot build. The toolchain that it downloads lacks the permission to execute, and calls the real Go.
const fakeGo120 = `#!/bin/sh
case "$*" in
"env GOROOT") echo "$OLD" ;;
"env GOVERSION") echo go1.20.14 ;;
env*) exec "$REAL" "$@" ;;
"mod download golang.org/toolchain@v0.0.1-go1.26.0."*)
	mkdir -p "$GOMODCACHE/$3/bin" && echo 'exec "$REAL" "$@"' >"$GOMODCACHE/$3/bin/go" ;;
*) exit 1 ;;
esac
`

// TestAction runs the step of action.yml as a runner does for a pull request.
func TestAction(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	const plain = `\["gate" "-base=origin/main" "-pkg=./..."\] in .*\n.*\n`
	type with = map[string]string
	for _, c := range []struct {
		name   string
		inputs with
		before string // The shell reads this before the step's command.
		code   int
		output string
	}{
		{"pass", nil, "", 0, plain},
		{"fail", nil, "CODE=1", 1, plain},
		{"error", nil, "CODE=2", 2, plain},
		{"inconclusive warns", nil, "CODE=3", 0, plain + `::warning .*INCONCLUSIVE.*\n`},
		{"inconclusive fails", with{"fail-on-inconclusive": "true"}, "CODE=3", 3, plain + `::error .*INCONCLUSIVE.*\n`},
		{"inputs stay text", with{
			"base": "HEAD^", "packages": "", "working-directory": "my module",
			"flags": " -allow-new \n\n-setup=echo '$HOME' $(pwd) * \\d\n",
		}, "", 0, `\Q["gate" "-base=HEAD^" "-allow-new" "-setup=echo '$HOME' $(pwd) * \\d"]\E in .*/my module\n.*\n`},
		{"settings reach only the gate", nil,
			`GOFLAGS=-modfile=no.mod GOOS=plan9 GOARCH=arm GOWORK="$PWD/go.work" GOENV="$PWD/goenv"`,
			0, `.*\nlocal -modfile=no.mod plan9\n`},
		{"older Go switches", nil, `go mod edit -C "$GITHUB_ACTION_PATH" -go=1.999.0;`,
			4, `go: downloading go1.999.0(?s:.*)\n::error .*GOPROXY.*\n`},
		{"Go 1.20 downloads", nil,
			`chmod +x old/bin/go; REAL=$(go env GOROOT)/bin/go OLD=$PWD/old PATH=$PWD/old/bin:$PATH GOMODCACHE=$PWD/mod`,
			0, plain},
		{"no Go", nil, `ln -s "$(command -v bash)" .; PATH=$PWD`, 4, `::error .*setup-go.*\n`},
		{"no base", nil, "GITHUB_BASE_REF=", 2, `::error .*input base.*\n`},
		{"bad flag", with{"flags": "-budget 1m"}, "", 2, `::error .*'-budget 1m'.*-name=value.*\n`},
		{"bad folder", with{"working-directory": "absent"}, "", 2, `::error .*'absent' is not a folder.*\n`},
		{"bad boolean", with{"fail-on-inconclusive": "yes\n"}, "", 2, `::error .*true or false.*\n`},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			for name, text := range map[string]string{
				"the action/action.sh":          testfile.Read(t, "action.sh"),
				"the action/go.mod":             "module xidlab\n\ngo 1.26.0\n",
				"the action/cmd/xbench/main.go": fakeXbench,
				"old/bin/go":                    fakeGo120,
				"my module/go.mod":              "module mine\n",
				"go.work":                       "go 1.20\n",
				"goenv":                         "GOFLAGS=-modfile=no.mod\n",
			} {
				testfile.Write(t, filepath.Join(dir, name), text)
			}
			command, env := actionStep(t, c.inputs)
			s := shell{t, dir, append(env, "GITHUB_ACTION_PATH="+filepath.Join(dir, "the action"),
				"RUNNER_TEMP="+t.TempDir(), "GITHUB_BASE_REF=main", "GOTOOLCHAIN=local", "GOPROXY=off", "CODE=0",
				"GITHUB_EVENT_NAME=pull_request")}
			s.expect(c.before+" "+command, c.code, "^"+c.output+"$")
			s.expect(`ls -A "$RUNNER_TEMP"`, 0, `^$`)
		})
	}
}

// TestActionChoosesTheBase runs in a clone with the commits "old", "origin/main" and "new", in that order.
func TestActionChoosesTheBase(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	action := t.TempDir()
	testfile.Write(t, filepath.Join(action, "action.sh"), testfile.Read(t, "action.sh"))
	testfile.Write(t, filepath.Join(action, "go.mod"), "module xidlab\n\ngo 1.26.0\n")
	testfile.Write(t, filepath.Join(action, "cmd/xbench/main.go"), fakeXbench)
	const (
		clone = `git init -q -b work && for ref in tags/old remotes/origin/main tags/new; do echo $ref >file &&
			git add file && git -c user.name=x -c user.email=x@example.com -c commit.gpgsign=false commit -qm x &&
			git update-ref refs/$ref HEAD; done; touch log; `
		onMain = "git checkout -q origin/main; "
		itself = `^::error .*with itself.*\n$`

		branch    = "GITHUB_REF=refs/heads/work "
		noMain    = "git update-ref -d refs/remotes/origin/main; "
		unrelated = `git update-ref refs/remotes/origin/main "$(git -c user.name=x -c user.email=x@example.com \
			commit-tree -m unrelated old^{tree})"; `

		// The pull request "new" has the trial merge "trial" with "target". Afterwards, origin/main may move.
		pulled = `commit() { git -c user.name=x -c user.email=x@example.com commit-tree new^{tree} "$@"; }
			git tag target "$(commit -m target -p origin/main)"; git tag trial "$(commit -m trial -p target -p new)"
			main() { git update-ref refs/remotes/origin/main "$1"; }; main target; git checkout -q trial
			export GITHUB_BASE_REF=main GITHUB_SHA=$(git rev-parse trial); `
		merged    = pulled + `main "$(commit -m merged -p target -p new)"; `
		ofTarget  = `[0-9a-f]{40}`
		hasPulled = `^::notice .*has commits of this pull request.*\n`
	)
	type with = map[string]string
	pushed := func(before, base string) with {
		return with{"before": before, "base": base, "repository.default_branch": "main"}
	}
	pull := func(base string) with { return with{"pull_request.head.sha": "new", "base": base} }
	warns := func(cause string) string { return `::warning .*before the push, old\. .*` + cause + `.*\n` }
	gates := func(base string) string { return `\["gate" "-base=` + base + `" "-pkg=./..."\]` }
	for _, c := range []struct {
		event  string
		inputs with
		before string
		code   int
		output string
	}{
		{"pull_request", with{"base": "main"}, "", 0, "^" + gates("origin/main")},
		{"pull_request", with{"base": "main"}, "git branch main old; ", 0, "^" + gates("main")},
		{"pull_request", with{"before": "old"}, "GITHUB_BASE_REF=main ", 0, "^" + gates("origin/main")},
		{"pull_request", with{"before": "old"}, onMain + "GITHUB_BASE_REF=main ", 2, itself},
		{"pull_request", pull(""), pulled, 0, "^" + gates("origin/main")},
		{"pull_request", pull(""), pulled + `main "$(commit -m later -p target)"; `, 0, "^" + gates("origin/main")},
		{"pull_request", pull(""), merged, 0, "^" + gates(ofTarget)},
		{"pull_request", pull(""), pulled + "main trial; ", 0, "^" + gates(ofTarget)},
		{"pull_request", pull(""), pulled + "main old; ", 0, "^" + gates(ofTarget)},
		{"pull_request", pull(""), pulled + noMain, 0, "^" + gates(ofTarget)},
		{"pull_request", pull(""), merged + `git checkout -q "$(commit -m step -p trial)"; `, 0, "^" + gates(ofTarget)},
		{"pull_request", pull(""), merged + "git checkout -q new; ", 2, itself},
		{"pull_request", with{"pull_request.head.sha": "trial"}, merged, 0, "^" + gates("origin/main")},
		{"pull_request", pull("main"), pulled, 0, "^" + gates("origin/main")},
		{"pull_request", pull("main"), pulled + "main old; ", 0, "^" + gates("origin/main")},
		{"pull_request", pull("main"), merged, 0, hasPulled + gates(ofTarget)},
		{"pull_request", pull("main"), pulled + "main new; ", 0, hasPulled + gates(ofTarget)},
		{"pull_request", pull("FETCH_HEAD"), pulled + "git fetch -q . new; ", 0, hasPulled + gates(ofTarget)},
		{"pull_request", pull("FETCH_HEAD"), pulled + "git fetch -q . target; ", 0, "^" + gates("FETCH_HEAD")},
		{"pull_request", pull("origin/main^0"), pulled + "main new; ", 0, hasPulled + gates(ofTarget)},
		{"pull_request", pull("new"), merged, 0, `^::warning .*includes the pull request.*\n` + gates("new")},
		{"pull_request", pull("HEAD"), merged + "git checkout -qb own; echo >file; ",
			0, `^::warning .*uncommitted.*\n` + gates("HEAD")},
		{"merge_group", with{"merge_group.base_sha": "old"}, "", 0, "^" + gates("old")},
		{"push", with{"before": "old"}, "", 0, "^" + gates("old")},
		{"push", with{"before": "old", "base": "main"}, onMain, 0, `^::notice .*\n` + gates("old")},
		{"push", with{"before": "old", "base": "main"}, onMain + "echo >file; ", 0, `^::notice .*\n` + gates("old")},
		{"push", with{"before": "old", "base": "HEAD"}, "git rm -q file; ", 0, `^::warning .*\n` + gates("HEAD")},
		{"push", with{"before": "old", "base": "HEAD"}, "", 0, `^::notice .*\n` + gates("old")},
		{"push", with{"base": "new"}, "git rev-parse HEAD >.git/shallow; ", 2, `^::error .*fetch-depth.*\n$`},
		{"push", with{"before": "new"}, onMain, 2, itself},
		{"push", with{"before": "0000000", "repository.default_branch": "main"}, "", 0, "^" + gates("origin/main")},
		{"push", with{"before": "0000000", "repository.default_branch": "main"}, onMain, 2, itself},
		{"push", pushed("old", ""), branch, 0, "^" + gates("origin/main")},
		{"push", pushed("0000000", ""), branch, 0, "^" + gates("origin/main")},
		{"push", pushed("new", ""), branch, 0, "^" + gates("origin/main")},
		{"push", pushed("old", ""), "GITHUB_REF=refs/heads/main ", 0, "^" + gates("old")},
		{"push", pushed("old", ""), "GITHUB_REF=refs/heads/x/main ", 0, "^" + gates("origin/main")},
		{"push", pushed("old", ""), "GITHUB_REF=refs/tags/new ", 0, "^" + gates("old")},
		{"push", pushed("old", ""), onMain + branch, 0, "^" + warns("no commit that") + gates("old")},
		{"push", pushed("0000000", ""), onMain + branch, 2, itself},
		{"push", pushed("old", ""), noMain + branch, 0, "^" + warns("lacks origin/main.*fetch-depth") + gates("old")},
		{"push", pushed("old", ""), unrelated + branch, 0, "^" + warns("in common") + gates("old")},
		{"push", pushed("old", ""), unrelated + "git rev-parse old >.git/shallow; " + branch,
			0, "^" + warns("merge base.*fetch-depth") + gates("old")},
		{"push", pushed("old", "old"), branch, 0, "^" + gates("old")},
		{"push", pushed("old", "old"), noMain + branch, 0, "^" + gates("old")},
		{"push", pushed("old", "new"), branch, 0, `^::notice .*\n` + gates("origin/main")},
		{"push", pushed("old", "new"), noMain + branch, 0, `^::notice .*\n` + warns("fetch-depth") + gates("old")},
		{"schedule", with{"base": "old", "flags": "-base=new"}, "", 2, itself},
		{"schedule", with{"base": "HEAD"}, "echo >file; ", 0, `^::warning .*uncommitted.*\n` + gates("HEAD")},
		{"schedule", with{"base": "HEAD"}, "echo >x.go; ", 0, `^::warning .*uncommitted.*\n` + gates("HEAD")},
		{"pull_request_target", with{"base": "old", "pull_request.head.sha": "new"}, onMain, 2, `^::error .*secrets.*\n$`},
		{"pull_request_target", with{"base": "old", "pull_request.head.sha": "new"}, "", 0, "^" + gates("old")},
	} {
		command, env := actionStep(t, c.inputs)
		s := shell{t, t.TempDir(), append(env, "GITHUB_ACTION_PATH="+action, "RUNNER_TEMP="+t.TempDir(),
			"GITHUB_EVENT_NAME="+c.event, "GITHUB_BASE_REF=", "GITHUB_REF=", "GITHUB_SHA=", "GOPROXY=off", "CODE=0")}
		out := s.expect(clone+c.before+command, c.code, c.output)
		if commit := regexp.MustCompile(`-base=(` + ofTarget + `)`).FindStringSubmatch(out); commit != nil {
			s.expect("git rev-parse target", 0, commit[1])
		}
	}
}

// actionStep returns the command of action.yml, and the environment that it gets from the inputs or their defaults.
// The map also gives the fields of the event.
func actionStep(t *testing.T, inputs map[string]string) (command string, env []string) {
	action := testfile.Read(t, "action.yml")
	find := func(pattern string) [][]string {
		found := regexp.MustCompile(pattern).FindAllStringSubmatch(action, -1)
		if found == nil {
			t.Fatalf("action.yml has no %s", pattern)
		}
		return found
	}
	for _, m := range find(`(\w+): \$\{\{ inputs\.(\S+) }}`) {
		value, given := inputs[m[2]]
		if !given {
			value = find(`\n  ` + m[2] + `:\n(?:    .*\n)+?    default: '(.*)'`)[0][1]
		}
		env = append(env, m[1]+"="+value)
	}
	for _, m := range find(`(\w+): \$\{\{ github\.event\.(\S+) }}`) {
		env = append(env, m[1]+"="+inputs[m[2]])
	}
	// The tests may themselves run in a step, whose files they must not write.
	return find(` run: (.*)`)[0][1], append(env, "GITHUB_OUTPUT=", "GITHUB_STEP_SUMMARY=")
}

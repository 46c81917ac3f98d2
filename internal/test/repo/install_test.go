package repo

import (
	"bytes"
	"flag"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/mod/module"
	"golang.org/x/mod/zip"

	"xidlab/internal/test/testfile"
)

var install = flag.Bool("install", false, "test the installation: needs git and the module proxy, and compiles xidlab again")

// TestInstallation follows the page "Your own design" and the tutorial in empty folders, with a repository and a
// commit.
func TestInstallation(t *testing.T) {
	atRoot(t)
	if !*install {
		t.Skip("needs git and the module proxy: run with -install")
	}
	const host = "git.example.test"
	root := t.TempDir()
	repository := filepath.Join(root, "xidlab")
	clone := shell{t, ".", []string{
		"ROOT=" + root, "GOWORK=off", "GIT_CONFIG_GLOBAL=" + filepath.Join(root, "gitconfig"), "GIT_ALLOW_PROTOCOL=file:https",
	}}
	testfile.Write(t, filepath.Join(root, "gitconfig"),
		"[user]\nname = test\nemail = test@example.test\n[url \"file://"+root+"\"]\ninsteadOf = https://"+host+"\n[safe]\ndirectory = *\n")
	const commit = "git init -q && git add -A && git commit -qm release"
	clone.expect(`mkdir "$ROOT/xidlab" && git ls-files -zco --exclude-standard | tar -c --null -T - | tar -x -C "$ROOT/xidlab" &&
		cd "$ROOT/xidlab" && `+commit, 0)
	value := func(line string) string { return strings.TrimSpace(clone.expect(line, 0)) }
	proxies := "file://" + value("go env GOMODCACHE") + "/cache/download," + value("go env GOPROXY")
	// No tag names the commit, so go.mod is invalid until go mod tidy has replaced the hash by this version.
	release := module.Version{Path: host + "/xidlab.git", Version: value(
		`TZ=UTC git -C "$ROOT/xidlab" log --abbrev=12 --date=format-local:%Y%m%d%H%M%S --format=v0.0.0-%cd-%h`)}

	// Each user starts with an empty module cache. Its path is the same, so they share builds.
	user := func(t *testing.T, env ...string) shell {
		s := shell{t, t.TempDir(), slices.Concat(clone.env, []string{
			"GOMODCACHE=" + filepath.Join(root, "modules"), "GOFLAGS=-modcacherw", "GOSUMDB=off",
		}, env)}
		s.expect(`rm -rf "$ROOT/modules"`, 0)
		return s
	}
	t.Run("git URL", func(t *testing.T) {
		hash := value(`git -C "$ROOT/xidlab" rev-parse --short HEAD`)
		s := user(t, "XIDLAB="+release.Path+"@"+hash, "GOPRIVATE="+host, "GOPROXY="+proxies)
		s.followManual()
		s.expect("go tool xbench version", 0, `^xbench `+release.Version+`,`)
		s.expect("cat results/*/*Z.json", 0, `"xbench": *"`+release.Version+`"`)
		s.dir = t.TempDir()
		s.followTutorial()
	})
	t.Run("module zip", func(t *testing.T) {
		var archive bytes.Buffer
		if err := zip.CreateFromDir(&archive, release, repository); err != nil {
			t.Fatal(err)
		}
		info := `{"Version":"` + release.Version + `"}`
		for ext, text := range map[string]string{".zip": archive.String(), ".mod": testfile.Read(t, "go.mod"), ".info": info} {
			testfile.Write(t, filepath.Join(root, "proxy", release.Path, "@v", release.Version+ext), text)
		}
		s := user(t, "XIDLAB="+release.String(), "GOPROXY=file://"+root+"/proxy,"+proxies)
		s.install()
		s.expect("go tool xbench version", 0, `^xbench `+release.Version+`,`)
		s.expect(shortened("go tool xbench run -with ./mine -variant mine -json -plots=false"), 0,
			`"xbench": *"`+release.Version+`"`, `"variant": *"mine"`)
		s.expect(shortened("go tool xbench explore -with ./mine -variant mine"), 0, `complete`)
	})

	t.Run("module graph", func(t *testing.T) {
		s := shell{t, t.TempDir(), slices.Concat(clone.env, []string{"GOPROXY=" + proxies})}
		testfile.Write(t, filepath.Join(s.dir, "main.go"), "package main\n\nimport \"xidlab/variants/epoch\"\n\nfunc main() { epoch.New() }\n")
		s.expect(`go mod init user && go mod edit -replace=xidlab="$ROOT/xidlab" && go mod tidy`, 0)
		graph := s.expect("go list -m all", 0, `(?m)^xidlab `)
		for _, unwanted := range []string{"jackc", "chromedp", "honnef.co"} {
			if strings.Contains(graph, unwanted) {
				t.Errorf("an importer of epoch gets %s: require it in a module of its own\n%s", unwanted, graph)
			}
		}
	})

	t.Run("go install", func(t *testing.T) {
		s := exampleModule(t)
		s.env = append(s.env, clone.env...)
		for _, vcs := range []string{"true", "false"} {
			s.expect(`cd "$XIDLAB" && GOBIN="$ROOT" go install -buildvcs=`+vcs+` ./cmd/xbench`, 0)
			s.expect(`"$ROOT/xbench" version`, 0, value("git rev-parse --short=12 HEAD")+`|xbench v[\d.]+[+,]`)
		}
		s.expect(`cd "$ROOT" && `+shortened("./xbench explore -variant epoch"), 0, `complete`)

		// The gate counts allocations, so its verdict does not depend on speed.
		testfile.Write(t, filepath.Join(s.dir, "mine/mine_test.go"), "package mine\n\nfunc BenchmarkWorkload() {}\n")
		s.expect(commit, 0)
		s.manager("mine", "m.csn++", "m.csn++\n\tsink = new([64]int)", "type entry", "var sink *[64]int\n\ntype entry",
			"func New()", "type Options struct{ N int }\nfunc New(*Options)") // the base has no options yet
		s.expect(`"$ROOT/xbench" gate -base HEAD -with ./mine -workload txn,retain -layouts 1 -long 100ms -budget 1h -disturbed`, 1,
			`txn/variant=mine.*FAIL|FAIL.*txn/variant=mine`, `retain/variant=mine \(skipped\): the benchmark is skipped at run time`)

		// Without the tool line, go.mod lists nothing that xbench needs, and stays so.
		s.expect(`go mod edit -droptool=xidlab/cmd/xbench && go mod tidy && `+commit, 0)
		s.expect(`"$ROOT/xbench" list -with ./mine`, 0, `mine +example.com/mvcc/mine`)
		s.expect(`git status --porcelain`, 0, `^$`)
	})
}

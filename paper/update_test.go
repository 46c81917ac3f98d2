package main

import (
	"bytes"
	"context"
	"encoding/json"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testtext"
)

const samplePaper = `# On snapshots

It takes <!--=ns txn-snapshot/active=256 epoch threads=1-->0 ns<!--/-->, so
<!--?faster txn-snapshot/active=256 epoch/rwmutex threads=1-->epoch is <!--=times txn-snapshot/active=256 epoch/rwmutex threads=1--><!--/--> times as fast<!--/-->,
as <!--=number throughput-txn--><!--/--> shows.

<!--=figure throughput-txn "Throughput of a transaction."-->
<!--/-->

<!--=table active "Beside open transactions."-->
<!--/-->
`

const sampleReadme = "# R\n\nThere are <!--=mutants all--><!--/--> mutants.\n"

// TestRegenerates: what is written does not change when it is written again, and a
// changed result changes the texts, or refutes a sentence.
func TestRegenerates(t *testing.T) {
	root := sampleModule(t, map[string]string{paperText: samplePaper, readmeText: sampleReadme, "docs/plain.md": "# None\n"})
	out := build1(t, root)
	if len(out.refuted) > 0 {
		t.Fatal(out.refuted[0].String())
	}
	if d, err := out.differences(root); err != nil || len(d) != 5 {
		t.Errorf("before: %v, %q", err, d)
	}
	changed, err := out.write(root)
	if err != nil || len(changed) != 5 {
		t.Errorf("wrote %q, %v", changed, err)
	}
	for name, want := range map[string]string{
		paperText:                          ", so <!--?faster txn-snapshot/active=256 epoch/rwmutex threads=1-->epoch is <!--=times txn-snapshot/active=256 epoch/rwmutex threads=1-->3.01<!--/--> times as fast<!--/-->,\nas <!--=number throughput-txn-->Figure\u00a01<!--/--> shows",
		readmeText:                         "There are <!--=mutants all-->3<!--/--> mutants.",
		claimsText:                         "| “epoch is 3.01 times as fast” | `faster txn-snapshot/active=256 epoch/rwmutex threads=1` | 20260102T030405Z.json |",
		"results/README.md":                "](paper/amd-epyc-7r13-2cpu-",
		"paper/figures/throughput-txn.svg": "<svg",
	} {
		if got := get(t, root, name); !strings.Contains(got, want) {
			t.Errorf("%s has no %q:\n%s", name, want, got[:min(len(got), 3000)])
		}
	}
	again := build1(t, root)
	if d, err := again.differences(root); err != nil || len(d) > 0 {
		t.Errorf("again: %v, %q", err, d)
	}
	if changed, err := again.write(root); err != nil || len(changed) > 0 {
		t.Errorf("wrote again: %q, %v", changed, err)
	}

	// Nothing is shown of a figure that no text has.
	put(t, root, "paper/figures/old.svg", "<svg/>")
	if d, err := build1(t, root).differences(root); err != nil || len(d) != 1 || !strings.Contains(d[0], "old.svg is no longer used by any document") {
		t.Errorf("a stale figure: %v, %q", err, d)
	}
	if _, err := build1(t, root).write(root); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(filepath.Join(root, "paper/figures/old.svg")); err == nil {
		t.Error("the stale figure is still there")
	}

	// epoch became a little slower: the texts say so.
	slower(t, filepath.Join(root, "results", "paper"), "epoch", 1.2)
	out = build1(t, root)
	if d, err := out.differences(root); err != nil || len(d) < 3 || len(out.refuted) > 0 {
		t.Errorf("a little slower: %v, %q, %v", err, d, out.refuted)
	}
	// epoch became much slower: the sentence is refuted.
	slower(t, filepath.Join(root, "results", "paper"), "epoch", 5)
	out = build1(t, root)
	if len(out.refuted) != 1 || !strings.Contains(out.refuted[0].String(), "times as fast\"\n\tclaims faster txn-snapshot/active=256") {
		t.Errorf("much slower: %v", out.refuted)
	}
}

// slower multiplies all times of a variant in the runs of a folder.
func slower(t *testing.T, dir, variant string, by float64) (changed int) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*", "*.json*"))
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range files {
		run, err := result.Load(name)
		if err != nil {
			continue // evidence
		}
		for i := range run.Rows {
			if run.Rows[i].Variant != variant {
				continue
			}
			for k := range run.Rows[i].Slices {
				run.Rows[i].Slices[k].Seconds *= by
				changed++
			}
		}
		raw, err := json.Marshal(run)
		if err != nil {
			t.Fatal(err)
		}
		testfile.Write(t, name, string(raw)+"\n")
	}
	return changed
}

// TestTexts: regenerating the texts of this project from its results changes
// nothing, and these support every claim.
func TestTexts(t *testing.T) {
	out := build1(t, "..")
	differences, err := out.differences("..")
	if err != nil {
		t.Fatal(err)
	}
	for _, d := range differences {
		t.Errorf("%s\nrun go run ./paper", d)
	}
	for _, c := range out.refuted {
		t.Error(c.String())
	}
}

// TestTextsNotice: were the figures others, the texts of this project would be
// others, or refuted.
func TestTextsNotice(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(filepath.Join(dir, "paper"), os.DirFS(filepath.Join("..", "results", "paper"))); err != nil {
		t.Fatalf("%v: make the results with go run ./paper -measure", err)
	}
	if slower(t, filepath.Join(dir, "paper"), "epoch", 40) == 0 {
		t.Fatal("no slice was changed")
	}
	out, err := (&job{root: "..", results: filepath.Join(dir, "paper"), home: defaultResults}).build()
	if err != nil {
		t.Fatal(err)
	}
	differences, err := out.differences("..")
	if err != nil || len(differences) < 2 || len(out.refuted) == 0 {
		t.Errorf("%d differences, %d refuted, %v", len(differences), len(out.refuted), err)
	}
	for _, c := range out.refuted {
		if !c.part.claim && !strings.Contains(c.refuted, "table") {
			t.Errorf("only sentences can be refuted: %s", c.String())
		}
	}
}

// TestStoreMachines: runs are of one machine; evidence may be of another.
func TestStoreMachines(t *testing.T) {
	for kind, refused := range map[string]bool{"costs": true, "selftest": false} {
		dir := filepath.ToSlash(filepath.Join(t.TempDir(), "r"))
		sampleResults(t, dir)
		s, err := openStore(dir)
		if err != nil {
			t.Fatal(err)
		}
		f, err := s.find(kind)
		if err != nil {
			t.Fatal(err)
		}
		env := f.Env
		text := strings.Replace(get(t, f.path, ""), env.Kernel, "another", 1)
		env.Kernel = "another"
		for _, name := range filesOf(f.path) {
			os.Remove(name)
		}
		put(t, dir, env.Fingerprint()+"/"+path.Base(f.path), text)
		if _, err = openStore(dir); (err != nil) != refused || refused && !strings.Contains(err.Error(), "were measured on two machines") {
			t.Errorf("%s of another machine: %v", kind, err)
		}
		if _, err := openFolder(&store{dir: dir, loose: true}); err != nil {
			t.Errorf("on the way from one machine to another: %v", err)
		}
	}
}

// TestPartialResult: the texts do not speak of what was interrupted.
func TestPartialResult(t *testing.T) {
	root := sampleModule(t, map[string]string{paperText: samplePaper})
	runs, err := filepath.Glob(filepath.Join(root, "results/paper/*/20260102T030405Z.json"))
	if err != nil || len(runs) != 1 {
		t.Fatal(runs, err)
	}
	put(t, runs[0], "", strings.Replace(get(t, runs[0], ""), `"partial":false`, `"partial":true`, 1))
	out := build1(t, root)
	if len(out.refuted) != 5 || !strings.Contains(out.refuted[0].refuted, "is partial: finish it with") {
		t.Errorf("%d refuted: %v", len(out.refuted), out.refuted)
	}
}

// TestCommand: exit codes, and one line that says what to do.
func TestCommand(t *testing.T) {
	root := sampleModule(t, map[string]string{paperText: samplePaper, readmeText: sampleReadme})
	t.Chdir(root)
	call := func(args ...string) (int, string, string) {
		var out, log bytes.Buffer
		code := run(context.Background(), args, &out, &log)
		return code, out.String(), log.String()
	}
	check := func(wantCode int, want string, args ...string) {
		t.Helper()
		if code, out, log := call(args...); code != wantCode || !strings.Contains(out+log, want) {
			t.Errorf("%q: exit code %d, want %d with %q; got\n%s%s", args, code, wantCode, want, out, log)
		}
	}
	check(1, "README.md line 3 is", "-check")
	check(0, "paper/claims.md\n")
	check(0, "", "-check")
	check(0, "ns WORKLOAD VARIANT", "-keys")
	check(0, "go run -tags sim ./cmd/xbench explore -save results/paper", "-list")
	check(2, "takes only flags", "now")
	check(2, "-check changes nothing", "-check", "-html", "x.html")
	check(2, "require -measure", "-anew")
	check(0, "20260102T030405Z-2.bench", "-bench", t.TempDir())
	check(2, "-bench only writes", "-bench", "x", "-check")
	check(2, `no result named "everything"`, "-measure", "-only", "everything")
	check(2, "would change a file that is not", "-html", "go.mod")
	check(2, "would change a file that is not", "-pdf", "go.mod")
	check(0, "", "-html", "paper.html")
	figures, err := filepath.Glob("paper/figures/*.svg")
	if err != nil || len(figures) == 0 {
		t.Fatal(figures, err)
	}
	check(2, "make them with go run ./paper -measure", "-results", "/nowhere")
	empty := t.TempDir()
	check(1, "has no result of", "-results", empty)
	check(0, "")
	if left, _ := filepath.Glob("paper/figures/*.svg"); !slices.Equal(left, figures) {
		t.Errorf("of %q a folder without results left %q", figures, left)
	}
	t.Setenv("PATH", "")
	check(4, "no browser to print with", "-pdf", "paper.pdf", "-chromium", "")
	check(4, "-chromium: ", "-pdf", "paper.pdf", "-chromium", "/nowhere/chromium")
	if html := get(t, root, "paper.html"); !strings.Contains(html, "Figure") {
		t.Error("the page is empty")
	}
	put(t, root, readmeText, "x <!--=ns-->")
	check(2, `README.md:1: the part "ns" has no end`)
	put(t, root, readmeText, "x <!--?mutants survived = 0-->all die<!--/-->")
	check(1, "README.md:1: \"all die\"\n\tclaims mutants survived = 0\n\tthe results do not support this claim: 1 = 0")
	check(1, "1 claims or values are not supported", "-check")
}

// TestPage: the page needs nothing else, and has what the text has.
func TestPage(t *testing.T) {
	root := sampleModule(t, map[string]string{paperText: samplePaper + "\nSee [the contract](../docs/contract.md), [elsewhere](https://example.org/x).\n"})
	out := build1(t, root)
	made, err := page(string(out.files[paperText]), func(name string) ([]byte, error) { return out.files[name], nil })
	if err != nil {
		t.Fatal(err)
	}
	html := string(made)
	testtext.Contains(t, html,
		"<title>On snapshots</title>", `<figure class="figure" id="figure-throughput-txn">`, `<figure class="table" id="table-active">`,
		`<a href="#figure-throughput-txn">Figure`, `<img src="data:image/svg+xml;base64,`, `<p class="caption"><strong>Figure 1.</strong> Throughput`,
		`<span class="file" title="../docs/contract.md">the contract</span>`, `<a href="https://example.org/x">elsewhere</a>`, `<td style="text-align:right">`)
	if m := regexp.MustCompile(`<!--|(?:src|href)="(?:[^dh#]|http://)`).FindString(html); m != "" {
		t.Errorf("the page has %s", m)
	}
	if _, err := page("# A\n\n![x](none.svg)\n", os.ReadFile); err == nil {
		t.Error("a picture that is not there was not missed")
	}
}

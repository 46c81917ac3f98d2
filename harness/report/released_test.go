package report

import (
	"fmt"
	"os/exec"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/harness/result"
	"xidlab/harness/verdict"
	"xidlab/harness/verdict/scorecard"
	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

var releases = []string{"8fed4c3", "c417ce7", "90c6cc2", "59fa929", "9177428", "088adb4e", "e7292471", "a40abbea", "5779202a", "894b85f9"}

// storedVerdict returns the recommendation of a run, its scorecard, and the winners of its workloads.
func storedVerdict(t *testing.T, title, file string) string {
	t.Helper()
	run, err := result.Load(file)
	if err != nil {
		t.Fatal(err)
	}
	page := mustNew(t, []File{{Path: file, Run: run}}, Options{})
	text := "== " + title + "\n"
	for _, sentence := range page.Answer {
		text += sentence.Plain() + "\n"
	}
	if run.Scorecard {
		table := scorecard.WholeTable(verdict.Decide(run))
		for _, l := range table.Lines {
			var cells []string
			for _, c := range table.Columns {
				cells = append(cells, c.Cell(l))
			}
			text += strings.Join(cells, " | ") + "\n"
		}
	}
	s, unreliable := verdict.NewMatrix(run), 0
	for _, p := range s.Panels {
		for _, c := range p.Cases {
			for _, cell := range c.Cells {
				if cell.Unreliable {
					unreliable++
				}
			}
		}
	}
	var winners []string
	last := s.Panels[len(s.Panels)-1]
	for v, cell := range append(last.Mean.Cells, last.Cases[0].Cells...)[:len(s.Variants)] { // one case has no mean
		if cell.Fastest {
			winners = append(winners, s.Variants[v])
		}
	}
	return text + fmt.Sprintf("winners of the workloads: %v; unreliable cells: %d\n\n", winners, unreliable)
}

func TestVerdictsOfTheArchives(t *testing.T) {
	text := ""
	for _, release := range releases {
		t.Run(release, func(t *testing.T) {
			testfile.Unpack(t, "../../cli/internal/compat/testdata/"+release+".zip")
			files, _ := filepath.Glob("*result.json")
			for _, file := range files {
				if file != "gate-result.json" {
					text += storedVerdict(t, release+" "+file, file)
				}
			}
		})
	}
	testfile.Golden(t, "verdicts/archives.txt", text)
}

// Each release has published its runs under results. They are too large for the archives, so git provides them.
func TestVerdictsOfThePublishedRuns(t *testing.T) {
	testsize.Slow(t)
	git := func(args ...string) string {
		out, err := exec.CommandContext(t.Context(), "git", append([]string{"-C", "../.."}, args...)...).Output()
		if err != nil {
			t.Fatalf("git %v: %v; if the clone is shallow, run git fetch --unshallow", args, err)
		}
		return string(out)
	}
	for _, release := range releases {
		text := ""
		for _, name := range strings.Fields(git("ls-tree", "-r", "--name-only", release, "results")) {
			if strings.Contains(name, "Z.json") { // the names of evidence have a kind after the time
				file := filepath.Join(t.TempDir(), path.Base(name))
				testfile.Write(t, file, git("show", release+":"+name))
				text += storedVerdict(t, path.Base(name), file)
			}
		}
		testfile.Golden(t, "verdicts/"+release+".txt", text)
	}
}

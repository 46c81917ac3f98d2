package oltp

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"xidlab/internal/rank"
)

var rivals = flag.String("rivals", "epoch,hekaton,epoch@9177428",
	"BenchmarkRivals compares the first of these with the others, `VARIANT[@COMMIT],...`")

// BenchmarkRivals reports throughput ratios in the scorecard's six cases of the store. An iteration takes one
// sample of each rival in each case, in random order. Each commit has its own process; see docs/store.md.
func BenchmarkRivals(b *testing.B) {
	names, samplers := strings.Split(*rivals, ","), map[string]sampler{}
	var cases []string
	for _, workers := range []int{runtime.GOMAXPROCS(0), 256} {
		for _, family := range Families() {
			cases = append(cases, fmt.Sprint(family, " ", workers))
		}
	}
	rates := make([][]rank.Series, len(names))
	for i, name := range names {
		rates[i] = make([]rank.Series, len(cases))
		if _, commit, _ := strings.Cut(name, "@"); samplers[commit] == nil {
			samplers[commit] = startSampler(b, commit)
		}
	}
	rng := rand.New(rand.NewPCG(1, 0))
	for round := 0; b.Loop(); round++ {
		for k, c := range cases {
			for _, i := range rng.Perm(len(names)) {
				variant, commit, _ := strings.Cut(names[i], "@")
				rates[i][k] = append(rates[i][k], samplers[commit](fmt.Sprint(variant, " ", c, " ", round)))
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	for i := 1; i < len(names); i++ {
		mean := rank.Mean(rates[0]).Over(rank.Mean(rates[i]))
		b.ReportMetric(mean.Median, names[0]+"/"+names[i])
		line := fmt.Sprintf("over %s: %.3f [%.3f, %.3f]", names[i], mean.Median, mean.Lo, mean.Hi)
		for k, c := range cases {
			line += fmt.Sprintf("; %s: %.2f", c, rates[0][k].Over(rates[i][k]).Median)
		}
		b.Log(line)
	}
}

// A sampler sends one line to the command testdata/sampler, and returns its answer.
type sampler func(request string) float64

// startSampler builds the sampler in a commit, or in the working tree if that is "".
func startSampler(b *testing.B, commit string) sampler {
	must := func(err error) {
		if b.Helper(); err != nil {
			b.Fatal(err)
		}
	}
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.Command(name, args...)
		cmd.Stderr = os.Stderr
		return cmd
	}
	source, binary := "testdata/sampler", filepath.Join(b.TempDir(), "sampler.exe")
	if commit != "" {
		clone := b.TempDir()
		must(command("git", "clone", "--quiet", "--shared", "--no-checkout", "../..", clone).Run())
		must(command("git", "-C", clone, "reset", "--quiet", "--hard", commit).Run())
		must(os.CopyFS(filepath.Join(clone, "sampler"), os.DirFS(source)))
		source = filepath.Join(clone, "sampler")
	}
	must(command("go", "build", "-C", source, "-trimpath", "-o", binary).Run())
	cmd := command(binary)
	in, err := cmd.StdinPipe()
	must(err)
	out, err := cmd.StdoutPipe()
	must(err)
	must(cmd.Start())
	b.Cleanup(func() { must(in.Close()); must(cmd.Wait()) })
	return func(request string) (rate float64) {
		_, err := fmt.Fprintln(in, request)
		must(err)
		_, err = fmt.Fscanln(out, &rate)
		must(err)
		return rate
	}
}

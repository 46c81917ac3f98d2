package oltp

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"xidlab/harness/internal/rank"
	"xidlab/internal/stats"
)

var rivals = flag.String("rivals", "epoch,hekaton",
	"BenchmarkRivals compares the first of these with the others, `VARIANT[@COMMIT],...`; floor is an unsafe upper bound")

// BenchmarkRivals reports throughput ratios in the scorecard's six cases of the store. An iteration takes one
// sample of each rival in each case, in random order. Each commit has its own process and its own sampler.
// Two processes of one program differ by a few per cent for as long as they live, so each iteration has new ones.
func BenchmarkRivals(b *testing.B) {
	var cases []string
	for _, workers := range []int{runtime.GOMAXPROCS(0), 256} {
		for _, family := range Families() {
			cases = append(cases, fmt.Sprint(family, " ", workers))
		}
	}
	compareRivals(b, strings.Split(*rivals, ","), cases)
}

// BenchmarkTrace does the same for the reduced form of the built-in trace, which the scorecard's column has.
func BenchmarkTrace(b *testing.B) {
	compareRivals(b, strings.Split(*rivals, ","), []string{fmt.Sprint("trace ", runtime.GOMAXPROCS(0))})
}

func compareRivals(b *testing.B, names, cases []string, buildFlags ...string) {
	if len(names) < 2 || slices.Contains(names, "") {
		b.Fatalf("this benchmark can run %q: give it two variants or more, as in -rivals epoch,hekaton", names)
	}
	binaries := map[string]string{}
	rates := make([][]rank.Series, len(names))
	for i, name := range names {
		rates[i] = make([]rank.Series, len(cases))
		if _, commit, _ := strings.Cut(name, "@"); binaries[commit] == "" {
			binaries[commit] = build(b, "testdata/sampler", commit, buildFlags...)
		}
	}
	rng := rand.New(rand.NewPCG(1, 0))
	for round := 0; b.Loop(); round++ {
		samplers := map[string]*sampler{}
		for commit, binary := range binaries {
			samplers[commit] = startSampler(b, binary)
			samplers[commit].ask(b, "rwmutex tpc-b 2 0") // the first sample maps the heap
		}
		for k, c := range cases {
			for _, i := range rng.Perm(len(names)) {
				variant, commit, _ := strings.Cut(names[i], "@")
				rates[i][k] = append(rates[i][k], samplers[commit].ask(b, fmt.Sprint(variant, " ", c, " ", round)))
			}
		}
		for _, s := range samplers {
			must(b, errors.Join(s.in.Close(), s.cmd.Wait()))
		}
	}
	b.ReportMetric(0, "ns/op")
	for i := 1; i < len(names); i++ {
		mean := rank.Mean(rates[0]).Over(rank.Mean(rates[i]))
		pair := names[0] + "/" + names[i]
		b.ReportMetric(mean.Median, pair)
		printRatio(b, pair, mean)
		for k, c := range cases {
			if len(cases) > 1 {
				printRatio(b, pair+"/"+strings.ReplaceAll(c, " ", "/workers="), rates[0][k].Over(rates[i][k]))
			}
		}
	}
}

// printRatio writes a median and its 95 % interval as a line of the Go benchmark format, which go run ./paper reads.
func printRatio(b *testing.B, name string, s stats.Summary) {
	line := fmt.Sprintf("%-52s %d %.4f ratio", b.Name()+"/"+name, s.N, s.Median)
	if !s.Short() {
		line += fmt.Sprintf(" %.4f low %.4f high", s.Lo, s.Hi)
	}
	fmt.Println(line)
}

func must(b *testing.B, err error) {
	if b.Helper(); err != nil {
		b.Fatal(err)
	}
}

func command(b *testing.B, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(b.Context(), name, args...)
	cmd.Stderr = os.Stderr
	return cmd
}

// build compiles the program in the folder source. With a commit, it compiles that commit's own program, wherever the
// package lies there.
func build(b *testing.B, source, commit string, flags ...string) (binary string) {
	binary = filepath.Join(b.TempDir(), "sampler.exe")
	if commit != "" {
		clone := b.TempDir()
		must(b, command(b, "git", "clone", "--quiet", "--shared", "--no-checkout", "../../..", clone).Run())
		must(b, command(b, "git", "-C", clone, "reset", "--quiet", "--hard", commit).Run())
		own, err := command(b, "git", "-C", clone, "ls-files", "*/"+source+"/main.go").Output()
		must(b, err)
		if len(own) == 0 {
			b.Fatalf("%s has no %s: choose 5779202a or a later commit", commit, source)
		}
		source = filepath.Join(clone, filepath.Dir(string(own)))
	}
	must(b, command(b, "go", append([]string{"build", "-C", source, "-trimpath", "-o", binary}, flags...)...).Run())
	return binary
}

// A sampler is a process of such a program.
type sampler struct {
	cmd *exec.Cmd
	in  io.WriteCloser
	out io.Reader
}

func startSampler(b *testing.B, binary string, args ...string) *sampler {
	cmd := command(b, binary, args...)
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	must(b, errors.Join(inErr, outErr, cmd.Start()))
	return &sampler{cmd, in, out}
}

// ask sends one line, and returns the answer.
func (s *sampler) ask(b *testing.B, request string) (rate float64) {
	_, err := fmt.Fprintln(s.in, request)
	must(b, err)
	_, err = fmt.Fscanln(s.out, &rate)
	must(b, err)
	return rate
}

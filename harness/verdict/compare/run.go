package compare

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"xidlab/harness/result"
	"xidlab/internal/exit"
	"xidlab/internal/format"
	"xidlab/internal/inspect"
	"xidlab/internal/measured"
	"xidlab/internal/parameter"
	"xidlab/internal/stats"
	"xidlab/internal/textfile"
)

// A Config says what to compare.
type Config struct {
	A, B string // two variants, two result files, or two outputs of go test
	In   string // the run of the variants; "" stands for the newest in Dir
	Dir  string
	Options
	// Judged returns a run with the exclusions that the evidence beside its file demands.
	Judged func(r *measured.Run, file string) *measured.Run
}

// Run compares two variants, or two files. Its error means that the input is wrong.
func Run(cfg Config) (none Finding, err error) {
	a, b, in, o := cfg.A, cfg.B, cfg.In, cfg.Options
	if isFile(a) != isFile(b) {
		if isFile(a) {
			a, b = b, a
		}
		return none, fmt.Errorf("%s is not a file, but %s is: name two variants, or two existing result files", a, b)
	}
	if isFile(a) {
		if in != "" {
			return none, errors.New("-in applies only when comparing two variants: leave it out")
		}
		return cfg.files(a, b, o)
	}
	c, err := cfg.variants(a, b, in, o)
	if err != nil && in == "" && parameter.Base(a) == a && strings.ContainsAny(a, "./") {
		return none, fmt.Errorf("%s and %s are not files, and cannot be compared as variants: %w", a, b, err)
	}
	return c, err
}

func (cfg Config) variants(a, b, in string, o Options) (none Finding, err error) {
	if in == "" {
		newest, err := result.Newest(cfg.Dir)
		if err != nil {
			return none, err
		}
		in = newest
	}
	r, err := result.Load(in)
	if err != nil {
		return none, err
	}
	if o.Across {
		return none, errors.New("-across applies only when comparing two result files: leave it out")
	}
	a, errA := inspect.StoredName(a, r.Variants())
	b, errB := inspect.StoredName(b, r.Variants())
	if err := cmp.Or(errA, errB); err != nil {
		return none, err
	}
	for _, variant := range cfg.Judged(r, in).Failed() {
		if variant == a || variant == b {
			return none, fmt.Errorf("%s: %s; fix it, and measure again", in, violated(variant))
		}
	}
	c, err := withStore(r, r, o,
		func(r, _ *measured.Run) (*comparison, error) { return twoVariants(r, a, b, o) })
	if err != nil && !(slices.Contains(r.Variants(), a) && slices.Contains(r.Variants(), b)) {
		return none, fmt.Errorf("%s (-in selects another run): %w", in, err)
	} else if err != nil {
		return none, err
	}
	c.setFiles(in, in)
	c.command = r.Command
	return c, nil
}

// isFile reports whether a side is meant to be a file: it is there, and no folder,
// which may have the name of a variant; or it is named as results are.
func isFile(side string) bool {
	info, err := os.Stat(side)
	return err == nil && !info.IsDir() || slices.Contains([]string{".json", ".bench"}, textfile.Ext(side))
}

// Err is nil if all cases are decided, and B is slower in none. It has the exit code of the worse table.
func (f Finding) Err() error {
	if f.Store != nil && f.Count(slower) == 0 && f.Store.err() != nil {
		return fmt.Errorf("in the store, %w", f.Store.err())
	}
	if f.quoting != nil {
		return f.quoting(f.err())
	}
	return f.err()
}

func (c *comparison) err() error {
	if n := c.Count(slower); n > 0 {
		return exit.WithCode(exit.Failed, fmt.Errorf("%d of %d benchmark cases are slower in B", n, len(c.Lines)))
	}
	if !c.Complete() {
		hint := ""
		if slices.ContainsFunc(c.Lines, func(l caseLine) bool { return l.Verdict == undecided && l.Dropped > 0 }) {
			hint = "; -disturbed includes the samples affected by external load"
		}
		few := func(l caseLine) bool { return l.N+l.Dropped < stats.Need(c.Each) }
		headline := func(l caseLine) bool { return !few(l) && strings.Contains(l.Row, "gc=ballast") }
		if slices.ContainsFunc(c.Lines, few) && slices.ContainsFunc(c.Lines, headline) {
			hint = "; -row gc=ballast selects the headline mode, which has more samples"
		}
		if len(c.Problems) > 0 {
			hint = "; problem in " + format.Line(format.First(c.Problems, 1))
		}
		return exit.WithCode(exit.Inconclusive, fmt.Errorf("inconclusive: %d of %d benchmark cases are undecided, %d are on one side only%s", c.Count(undecided), len(c.Lines), len(c.OnlyA)+len(c.OnlyB), hint))
	}
	return nil
}

// A Ratio is the time of one variant over that of another in one benchmark case, from N pairs of samples.
type Ratio struct {
	Ratio, Lo, Hi float64
	N             int
	TooFew        string // why there is no interval, or ""
}

// Pair compares two rows of a run. Its interval is one of so many that must hold together.
func Pair(r *measured.Run, a, b *measured.Row, intervals int) (Ratio, error) {
	o := DefaultOptions().share(intervals)
	o.Rows = regexp.MustCompile("^(?:" + regexp.QuoteMeta(a.Name()) + "|" + regexp.QuoteMeta(b.Name()) + ")$")
	c, err := twoVariants(r, b.Variant, a.Variant, o)
	if err != nil {
		return Ratio{}, err
	}
	l := c.Lines[0]
	ratio := Ratio{Ratio: l.Ratio, Lo: l.Lo, Hi: l.Hi, N: l.N}
	if l.Verdict == undecided && l.N < stats.Need(c.Each) {
		ratio.TooFew = l.Why
	}
	return ratio, nil
}

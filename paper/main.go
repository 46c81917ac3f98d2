// Command paper keeps the numbers of the texts true. Generated parts of README.md,
// of paper/paper.md and of the notes in docs stand between comments:
//
//	<!--=ns txn epoch threads=2-->37.1 ns<!--/-->
//	<!--?faster txn epoch/rwmutex threads=2-->epoch is faster<!--/-->
//
// The first is replaced by what the results below results/paper say. The second is a
// claim: if they do not support it, the command names the sentence and fails.
//
//	go run ./paper                                   rewrite everything
//	go run ./paper -check                            say what would change
//	go run ./paper -html paper.html -pdf paper.pdf   print it
//	go run ./paper -measure                          make the results anew
//	go run ./paper -keys                             what a marker may say
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"xidlab/internal/exit"
	"xidlab/internal/outfile"
)

// Exit codes: those of xbench.
const (
	exitOK          = 0
	exitFailed      = 1 // a difference, or a claim that the results do not support
	exitUsage       = 2 // the command line, a text or a file of results is wrong
	exitEnvironment = 4 // this machine refuses: a folder, a browser
	exitInterrupted = 130
)

// defaultResults are those that the texts speak of.
const defaultResults = "results/paper"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop)
	os.Exit(run(ctx, os.Args[1:], os.Stdout, os.Stderr))
}

// A coded error chooses the exit code.
type coded struct {
	code int
	err  error
}

func (c *coded) Error() string { return c.err.Error() }
func (c *coded) Unwrap() error { return c.err }

func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	err := command(ctx, args, stdout, stderr)
	var c *coded
	switch {
	case err == nil:
		return exitOK
	case errors.Is(err, flag.ErrHelp):
		return exitOK
	}
	fmt.Fprintf(stderr, "paper: %v\n", err)
	switch {
	case errors.Is(err, context.Canceled):
		return exitInterrupted
	case errors.As(err, &c):
		return c.code
	}
	return exit.Code(err)
}

func command(ctx context.Context, args []string, stdout, stderr io.Writer) error {
	fs := flag.NewFlagSet("paper", flag.ContinueOnError)
	fs.SetOutput(stderr)
	fs.Usage = func() {
		fmt.Fprint(stderr, "Update the documents from stored results, and print the paper.\n\nUSAGE\n  go run ./paper [flags]\n\nFLAGS\n")
		fs.PrintDefaults()
		fmt.Fprint(stderr, "\nEXIT CODES\n  0  success\n  1  -check found a difference, or the results do not support a claim\n  2  invalid arguments, document or result file\n  4  an unwritable folder, no browser for -pdf, or a failed -measure command\n")
	}
	check := fs.Bool("check", false, "change nothing, and list what would change")
	keys := fs.Bool("keys", false, "list the marker keys")
	list := fs.Bool("list", false, "list the commands that make the results")
	measure := fs.Bool("measure", false, "run the commands whose results are missing")
	anew := fs.Bool("anew", false, "with -measure: also replace existing results")
	long := fs.Bool("long", false, "with -measure: also run the gate's self-test")
	only := fs.String("only", "", "with -measure: only these, `NAME,...` (see -list)")
	results := fs.String("results", defaultResults, "the `FOLDER` of the results")
	html := fs.String("html", "", "write the paper as one HTML page into `FILE`")
	pdf := fs.String("pdf", "", "print the paper to the PDF `FILE` with a browser")
	bench := fs.String("bench", "", "only write the stored runs into the folder `DIR`, as .bench files for benchstat")
	chromium := fs.String("chromium", "", "`PATH` of the browser for -pdf (default: the first chromium or chrome that starts)")
	if err := fs.Parse(args); err != nil {
		if errors.Is(err, flag.ErrHelp) {
			return err
		}
		return &coded{exitUsage, err}
	}
	if fs.NArg() > 0 {
		return &coded{exitUsage, fmt.Errorf("unexpected %q: the command takes only flags, see -h", fs.Arg(0))}
	}
	if *check && (*measure || *html != "" || *pdf != "") {
		return &coded{exitUsage, errors.New("-check changes nothing: give it alone")}
	}
	if *bench != "" && (*check || *measure || *html != "" || *pdf != "") {
		return &coded{exitUsage, errors.New("-bench only writes .bench files: give it alone, or with -results")}
	}
	if !*measure && (*anew || *long || *only != "") {
		return &coded{exitUsage, errors.New("-anew, -long and -only require -measure")}
	}
	if err := cmp.Or(outfile.PaperHTML.Check(*html), outfile.PaperPDF.Check(*pdf)); err != nil {
		return err
	}
	here, err := os.Getwd()
	if err != nil {
		return err
	}
	root, err := rootOf(here)
	if err != nil {
		return &coded{exitUsage, err}
	}
	j := &job{root: root, results: *results}
	if filepath.IsAbs(*results) {
		j.home = defaultResults // the texts call them by where they will lie
	}
	switch {
	case *keys:
		writeKeys(stdout)
		return nil
	case *list:
		writePlan(stdout)
		return nil
	}
	if *measure {
		if err := measurements(ctx, j, *anew, *long, splitComma(*only), stdout, stderr); err != nil {
			return err
		}
	}
	if _, err := os.Stat(j.folder()); err != nil {
		return &coded{exitUsage, fmt.Errorf("results: %w: make them with go run ./paper -measure, or name their folder with -results", err)}
	}
	if *bench != "" {
		s, err := openStore(filepath.ToSlash(j.folder()))
		if err != nil {
			return &coded{exitUsage, err}
		}
		return s.writeBench(*bench, stdout)
	}
	out, err := j.build()
	if err != nil {
		return &coded{exitUsage, err}
	}
	for _, c := range out.refuted {
		fmt.Fprintln(stderr, c.String())
	}
	if *check {
		differences, err := out.differences(root)
		if err != nil {
			return err
		}
		for _, d := range differences {
			fmt.Fprintln(stdout, d)
		}
		if len(differences)+len(out.refuted) > 0 {
			return &coded{exitFailed, fmt.Errorf("%d files differ, and %d claims or values are not supported by the results: run go run ./paper, and fix the rest by hand", len(differences), len(out.refuted))}
		}
		return nil
	}
	changed, err := out.write(root)
	for _, c := range changed {
		fmt.Fprintln(stdout, c)
	}
	if err != nil {
		return err
	}
	if err := printed(ctx, out, root, *html, *pdf, *chromium); err != nil {
		return err
	}
	if len(out.refuted) > 0 {
		return &coded{exitFailed, fmt.Errorf("the results do not support %d parts of the texts, named above", len(out.refuted))}
	}
	return nil
}

// printed writes the paper as HTML and as PDF, each if it has a name.
func printed(ctx context.Context, out *outcome, root, html, pdf, chromium string) error {
	if html == "" && pdf == "" {
		return nil
	}
	text, ok := out.files[paperText]
	if !ok {
		return &coded{exitUsage, fmt.Errorf("there is no %s to print", paperText)}
	}
	content, err := page(string(text), func(name string) ([]byte, error) {
		if made, ok := out.files[name]; ok {
			return made, nil
		}
		return os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
	})
	if err != nil {
		return &coded{exitUsage, err}
	}
	if html != "" {
		if err := outfile.PaperHTML.Write(html, content); err != nil {
			return err
		}
	}
	if pdf == "" {
		return nil
	}
	with, err := browser(ctx, chromium)
	if err != nil {
		return err
	}
	return printPage(ctx, with, content, pdf)
}

func splitComma(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r == ',' })
}

// writeKeys lists the verbs.
func writeKeys(w io.Writer) {
	fmt.Fprint(w, "GENERATED, <!--=KEY-->…<!--/-->; digits=N: significant ones\n")
	all := verbs()
	for _, name := range slices.Sorted(maps.Keys(all)) {
		fmt.Fprintf(w, "  %s\n", all[name].usage)
	}
	fmt.Fprintf(w, "  counts: %s\n  tables: %s\n", strings.Join(slices.Sorted(maps.Keys(counts)), ", "), strings.Join(slices.Sorted(maps.Keys(tables())), ", "))
	fmt.Fprint(w, "CLAIMED, <!--?KEY-->a sentence<!--/-->\n")
	fmt.Fprintf(w, "  faster %s\n", pairUsage)
	fmt.Fprint(w, "  KEY <|<=|=|!=|>=|> KEY or a number\n")
}

// writePlan lists the commands that make the results.
func writePlan(w io.Writer) {
	for _, s := range plan {
		note := ""
		if s.long {
			note = " (only with -long)"
		}
		line := strings.Join(s.command(defaultResults), " ")
		if s.goTest {
			line = shown(s.command(defaultResults)) // with quotes for the shell
		}
		fmt.Fprintf(w, "%-10s %s%s\n           %s\n", s.name, s.about, note, line)
	}
}

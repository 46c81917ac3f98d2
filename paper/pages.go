package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

const generated = "<!-- Written by go run ./paper. Do not edit. -->\n\n"

// claimsPage says of each claim what it is from, and which command that is.
func claimsPage(claims []claim, s *store) []byte {
	var b strings.Builder
	b.WriteString(generated + "# Claims\n\nEach generated value and checked claim in the documents, with its marker key and source. " +
		"A source is a result file, whose command is listed at the end, or a folder of code.\n")
	last := ""
	for _, c := range claims {
		if c.text != last {
			fmt.Fprintf(&b, "\n## %s\n\n| text | key | source |\n|---|---|---|\n", c.text)
			last = c.text
		}
		says := strings.Join(strings.Fields(marker.ReplaceAllString(c.said, "")), " ")
		if c.part.block {
			says, _, _ = strings.Cut(c.part.key, ` "`)
		}
		if c.part.claim {
			says = "“" + says + "”"
		}
		if c.refuted != "" {
			says = "**not supported**: " + strings.Join(strings.Fields(c.refuted), " ")
		}
		from := slices.Clone(c.from)
		slices.Sort(from)
		for i, f := range from {
			from[i] = path.Base(f)
			if baseOf(f) == f {
				from[i] = f
			}
		}
		fmt.Fprintf(&b, "| %s | `%s` | %s |\n", cell(says), cell(c.part.key), cell(strings.Join(slices.Compact(from), ", ")))
	}
	b.WriteString("\n## Files\n\n| file | command |\n|---|---|\n")
	for _, f := range s.files {
		fmt.Fprintf(&b, "| [%s](../%s) | `%s` |\n", path.Base(f.path), f.path, cell(shown(f.Command)))
	}
	return []byte(b.String())
}

func cell(s string) string { return strings.ReplaceAll(s, "|", "\\|") }

// resultsPage says what each file of the results is.
func resultsPage(s *store, dir string) []byte {
	var b strings.Builder
	b.WriteString(generated + "# Results\n\n`xbench` writes its results here, in one folder per machine. " +
		"Git tracks only the files that the paper, the README and the manual use, under `" + path.Base(dir) + "/`. " +
		"`go run ./paper -measure -anew` measures them again (add `-long` for the gate's self-test), and `go run ./paper` updates the documents. " +
		"The files are compressed, and `xbench` reads them as they are. `go run ./paper -bench DIR` writes the runs as `.bench` files for benchstat.\n")
	if len(s.files) == 0 {
		b.WriteString("\nThere are none yet.\n")
		return []byte(b.String())
	}
	env := s.files[0].Env
	fmt.Fprintf(&b, "\n## The machine\n\n| | |\n|---|---|\n")
	for _, a := range aboutMachine(env) {
		fmt.Fprintf(&b, "| %s | %s |\n", a[0], cell(a[1]))
	}
	b.WriteString("\n## The files\n\n| file | contents | started | duration | command |\n|---|---|---|---|---|\n")
	for _, f := range s.files {
		rel := strings.TrimPrefix(f.path, path.Dir(dir)+"/")
		what := f.step.about
		if there := f.Env.Fingerprint(); there != env.Fingerprint() {
			what += "; on another machine, `" + there + "`"
		}
		if f.Partial {
			what += "; **partial**"
		}
		fmt.Fprintf(&b, "| [%s](%s) | %s | %s | %s | `%s` |\n", path.Base(f.path), rel, what,
			f.Started.UTC().Format("2006-01-02 15:04 UTC"), took(f.Finished.Sub(f.Started)), cell(shown(f.Command)))
	}
	return []byte(b.String())
}

// rootOf returns the folder of the module, from where the command is run.
func rootOf(dir string) (string, error) {
	for at := dir; ; at = filepath.Dir(at) {
		if _, err := os.Stat(filepath.Join(at, "go.mod")); err == nil {
			return at, nil
		}
		if at == filepath.Dir(at) {
			return "", fmt.Errorf("%s is not in a Go module: run this in the repository", dir)
		}
	}
}

package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"xidlab/internal/format"
)

const generated = "<!-- Written by go run ./paper. Do not edit. -->\n\n"

// claimsPage says of each claim what it is from, and which command that is.
func claimsPage(claims []claim, s *store) []byte {
	var b strings.Builder
	b.WriteString(generated + "# Claims\n\nEach generated value and checked claim in the documents, with its marker key and source.\n" +
		"A source is a result file, whose command is listed at the end, or a folder of code.\n")
	var rows [][]string
	for i, c := range claims {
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
			if baseOf(f) == f && !strings.HasSuffix(f, benchmarkSuffix) {
				from[i] = f
			}
		}
		rows = append(rows, []string{says, format.Code(c.part.key), strings.Join(slices.Compact(from), ", ")})
		if i+1 == len(claims) || claims[i+1].text != c.text {
			b.WriteString(section(c.text, rows, "text", "key", "source"))
			rows = nil
		}
	}
	for _, f := range s.files {
		rows = append(rows, []string{fmt.Sprintf("[%s](../%s)", path.Base(f.path), f.path), format.Code(shown(f.Command))})
	}
	return []byte(b.String() + section("Files", rows, "file", "command"))
}

// section is a heading and a table of words.
func section(title string, rows [][]string, head ...string) string {
	return "\n## " + title + "\n\n" + grid{head: head, align: strings.Repeat("l", len(head)), rows: rows}.markdown() + "\n"
}

// resultsPage says what each file of the results is.
func resultsPage(s *store, dir string) []byte {
	var b strings.Builder
	b.WriteString(generated + "# Results\n\n`xbench` writes its results here, in one folder per machine.\n" +
		"Git tracks only the files that the paper, the README and the manual use, under `" + path.Base(dir) + "/`.\n" +
		"`go run ./paper -measure -anew` measures them again (add `-long` for the gate's self-test),\n" +
		"and `go run ./paper` updates the documents. " +
		"The files are compressed, and `xbench` reads them as they are.\n" +
		"`go run ./paper -bench DIR` writes the runs as `.bench` files for benchstat.\n")
	if len(s.files) == 0 {
		b.WriteString("\nThere are none yet.\n")
		return []byte(b.String())
	}
	env, commit := s.files[0].Env, s.files[0].Xbench
	b.WriteString("\nThe measured commit is " + commitName(commit) + ". A file's row names any other commit.\n")
	var machine, files [][]string
	for _, a := range aboutMachine(env) {
		machine = append(machine, a[:])
	}
	for _, f := range s.files {
		rel := strings.TrimPrefix(f.path, path.Dir(dir)+"/")
		what := f.step.about
		if there := f.Env.Fingerprint(); there != env.Fingerprint() {
			what += "; on another machine, `" + there + "`"
		}
		if f.Xbench != commit {
			what += "; its commit is " + commitName(f.Xbench)
		}
		if f.Partial {
			what += "; **partial**"
		}
		files = append(files, []string{fmt.Sprintf("[%s](%s)", path.Base(f.path), rel), what,
			f.Started.UTC().Format("2006-01-02 15:04 UTC"), took(f.Finished.Sub(f.Started)), format.Code(shown(f.Command))})
	}
	return []byte(b.String() + section("The machine", machine, "", "") + section("The files", files, "file", "contents", "started", "duration", "command"))
}

// commitName is the recorded version of xbench, for a sentence.
func commitName(version string) string {
	if version == "" {
		return "unknown"
	}
	return format.Code(version)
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

package main

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"codeberg.org/go-fonts/liberation/liberationmonoregular"
	"codeberg.org/go-fonts/liberation/liberationserifbold"
	"codeberg.org/go-fonts/liberation/liberationserifitalic"
	"codeberg.org/go-fonts/liberation/liberationserifregular"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
	ghtml "github.com/yuin/goldmark/v2/renderer/html"

	"xidlab/internal/outfile"
)

//go:embed print.css
var stylesheet string

// page renders the paper as one page of HTML that needs nothing else: pictures are
// in it. file reads what stands at a path from the module's root.
func page(text string, file func(name string) ([]byte, error)) ([]byte, error) {
	source, err := exhibited(text)
	if err != nil {
		return nil, err
	}
	document := parser.New(
		parser.WithExtensions(extension.NewTableParser(), extension.NewStrikethroughParser(), extension.NewFootnoteParser(),
			extension.NewTypographerParser()),
		parser.WithAutoHeadingID(),
	).Parse([]byte(source))
	renderer := ghtml.New(
		ghtml.WithExtensions(extension.NewTableHTMLRenderer(), extension.NewStrikethroughHTMLRenderer(),
			extension.NewFootnoteHTMLRenderer()),
		ghtml.WithUnsafe(), // the frames of exhibits
	)
	var body bytes.Buffer
	if err := renderer.Render(&body, []byte(source), document); err != nil {
		return nil, err
	}
	content, err := inlined(body.String(), file)
	if err != nil {
		return nil, err
	}
	content = localLink.ReplaceAllString(content, `<span class="file" title="$1">$2</span>`)
	content = captionStart.ReplaceAllString(content, `<p class="caption"><strong>$1</strong>`)
	title := "paper"
	if m := firstHeading.FindStringSubmatch(content); m != nil {
		title = html.UnescapeString(tags.ReplaceAllString(m[1], ""))
	}
	return []byte("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n" +
		"<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n" +
		"<title>" + html.EscapeString(title) + "</title>\n<style>\n" + faces() + stylesheet + "</style>\n</head>\n<body>\n<main>\n" +
		content + "</main>\n</body>\n</html>\n"), nil
}

// faces are the fonts, so that the page has the same lines and as many pages on
// every machine.
func faces() string {
	var b strings.Builder
	for _, f := range []struct {
		family, weight, style string
		ttf                   []byte
	}{
		{"Serif", "normal", "normal", liberationserifregular.TTF},
		{"Serif", "normal", "italic", liberationserifitalic.TTF},
		{"Serif", "bold", "normal", liberationserifbold.TTF},
		{"Mono", "normal", "normal", liberationmonoregular.TTF},
	} {
		fmt.Fprintf(&b, "@font-face { font-family: \"Paper %s\"; font-weight: %s; font-style: %s; src: url(data:font/ttf;base64,%s); }\n",
			f.family, f.weight, f.style, base64.StdEncoding.EncodeToString(f.ttf))
	}
	return b.String()
}

var (
	localLink    = regexp.MustCompile(`(?s)<a href="([^"#:][^":]*)">(.*?)</a>`)
	captionStart = regexp.MustCompile(`<p><strong>((?:Figure|Table) \d+\.)</strong>`)
	firstHeading = regexp.MustCompile(`(?s)<h1[^>]*>(.*?)</h1>`)
	tags         = regexp.MustCompile(`<[^>]*>`)
	image        = regexp.MustCompile(`<img src="([^"]*)"`)
)

// exhibited puts frames around figures and tables, turns the numbers that refer to
// them into links, and takes the other markers away.
func exhibited(text string) (string, error) {
	found, err := parts(paperText, text)
	if err != nil {
		return "", err
	}
	all, err := exhibitsOf(found)
	if err != nil {
		return "", err
	}
	id := func(x exhibit) string {
		return strings.ToLower(x.kind) + "-" + regexp.MustCompile(`[^A-Za-z0-9-]+`).ReplaceAllString(x.name, "-")
	}
	type mark struct{ open, close string }
	marks := map[int]mark{} // by where the part begins
	for _, p := range found {
		words, _, err := fields(p.key)
		if err != nil {
			return "", err
		}
		m := mark{}
		for _, x := range all {
			switch {
			case p.claim || len(words) < 2 || words[1] != x.name:
			case words[0] == "number" && strings.HasPrefix(text[p.body.from:p.body.to], x.kind):
				m = mark{`<a href="#` + id(x) + `">`, `</a>`}
			case p.block && words[0] != "number" && (x.kind == "Table") == (words[0] == "table"):
				m = mark{`<figure class="` + words[0] + `" id="` + id(x) + `">`, `</figure>`}
			}
		}
		marks[p.whole.from] = m
	}
	var b strings.Builder
	last := 0
	var cut func(p part)
	cut = func(p part) {
		b.WriteString(text[last:p.whole.from] + marks[p.whole.from].open)
		last = p.body.from
		for _, q := range found {
			if q.whole.from >= p.body.from && q.whole.to <= p.body.to {
				cut(q)
			}
		}
		b.WriteString(text[last:p.body.to] + marks[p.whole.from].close)
		last = p.whole.to
	}
	for _, p := range found {
		if p.whole.from >= last {
			cut(p)
		}
	}
	b.WriteString(text[last:])
	return b.String(), nil
}

// inlined puts the pictures into the page.
func inlined(content string, file func(string) ([]byte, error)) (string, error) {
	var failed error
	content = image.ReplaceAllStringFunc(content, func(tag string) string {
		src := image.FindStringSubmatch(tag)[1]
		name := path.Join(path.Dir(paperText), src)
		data, err := file(name)
		if err != nil || path.Ext(name) != ".svg" {
			failed = errors.Join(failed, fmt.Errorf("the image %s: %w", name, cmp.Or(err, errors.New("it is not an .svg file"))))
			return tag
		}
		return `<img src="data:image/svg+xml;base64,` + base64.StdEncoding.EncodeToString(data) + `"`
	})
	return content, failed
}

// browsers are the names that the browser may have.
var browsers = []string{"chromium", "chromium-browser", "google-chrome", "chrome", "chrome-headless-shell"}

// browser returns the given one, or else the first that starts. On Ubuntu, chromium may be installed and yet have no
// sandbox that an ordinary user can use.
func browser(ctx context.Context, given string) (string, error) {
	if given != "" {
		at, err := exec.LookPath(given)
		if err != nil {
			return "", &coded{exitEnvironment, fmt.Errorf("-chromium: %w", err)}
		}
		return at, nil
	}
	profiles, err := os.MkdirTemp("", "paper")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(profiles)
	var failures []string
	for _, name := range browsers {
		at, err := exec.LookPath(name)
		if err != nil {
			continue
		}
		if _, err = headless(ctx, at, filepath.Join(profiles, name), "--dump-dom", "about:blank"); err == nil {
			return at, nil
		}
		failures = append(failures, err.Error())
	}
	why := cmp.Or(strings.Join(failures, "; "), "looked for "+strings.Join(browsers, ", "))
	return "", &coded{exitEnvironment, fmt.Errorf("no browser to print with (%s): install chromium, "+
		"or give its path with -chromium; -html alone needs none", why)}
}

// printPage prints a page of HTML into a PDF.
func printPage(ctx context.Context, chromium string, content []byte, pdf string) error {
	profile, err := os.MkdirTemp("", "paper")
	if err != nil {
		return err
	}
	defer os.RemoveAll(profile)
	page, err := filepath.Abs(filepath.Join(profile, "paper.html"))
	if err == nil {
		err = os.WriteFile(page, content, 0o644)
	}
	if err != nil {
		return err
	}
	at := filepath.Join(profile, "paper.pdf")
	if _, err := headless(ctx, chromium, profile, "--print-to-pdf="+at, "--no-pdf-header-footer", "file://"+page); err != nil {
		return err
	}
	data, err := os.ReadFile(at)
	if err != nil {
		return &coded{exitEnvironment, fmt.Errorf("%s printed nothing: %w", chromium, err)}
	}
	return outfile.PaperPDF.Write(pdf, data)
}

// headless runs the browser, and returns what it prints.
func headless(ctx context.Context, chromium, profile string, args ...string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute) // for one that hangs: a busy machine may take long
	defer cancel()
	flags := []string{"--headless", "--disable-gpu", "--disable-extensions", "--no-first-run", "--disable-dev-shm-usage",
		"--host-resolver-rules=MAP * ~NOTFOUND", "--user-data-dir=" + profile}
	if os.Geteuid() == 0 { // its sandbox does not work for root
		flags = append(flags, "--no-sandbox")
	}
	cmd := exec.CommandContext(ctx, chromium, append(flags, args...)...)
	var said bytes.Buffer
	cmd.Stderr = &said
	out, err := cmd.Output()
	if err != nil {
		lines := strings.Split(strings.TrimSpace(said.String()), "\n")
		return nil, &coded{exitEnvironment, fmt.Errorf("%s: %w: %s", chromium, err, lines[len(lines)-1])}
	}
	return out, nil
}

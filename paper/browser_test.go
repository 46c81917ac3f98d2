package main

import (
	"bytes"
	"context"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"xidlab/internal/outfile"
	"xidlab/internal/test/testfile"
)

var withBrowser = flag.String("browser", "", "print the paper with this browser, and look at the pages")

// probe writes down what is wider than the paper, or cut off, at the width of a
// printed page.
const probe = `<style>main { width: 178mm; max-width: none !important; padding: 0 !important; margin: 0 }</style><script>
addEventListener("load", () => {
  const edge = document.querySelector("main").getBoundingClientRect().right + 1, wide = [];
  for (const e of document.querySelectorAll("main *")) {
    const r = e.getBoundingClientRect();
    if (r.width > 0 && r.right > edge || e.scrollWidth > e.clientWidth + 1 && e.clientWidth > 0 && getComputedStyle(e).display !== "inline")
      wide.push(e.tagName + " " + e.textContent.trim().slice(0, 40));
  }
  for (const i of document.images) if (!i.complete || i.naturalWidth === 0) wide.push("picture " + i.alt);
  document.documentElement.innerHTML = "<body>LOOKED AT " + document.querySelectorAll("*").length + "; WIDE: " + wide.join(" | ") + "</body>";
});
</script>`

// look returns what the probe says of a page.
func look(t *testing.T, page []byte) string {
	t.Helper()
	at := filepath.Join(t.TempDir(), "page.html")
	page = bytes.ReplaceAll(page, []byte("@media print"), []byte("@media all"))
	testfile.Write(t, at, strings.Replace(string(page), "</head>", probe+"</head>", 1))
	out, err := headless(context.Background(), *withBrowser, t.TempDir(), "--window-size=900,1200", "--virtual-time-budget=10000", "--dump-dom", "file://"+at)
	if err != nil {
		t.Fatal(err)
	}
	m := regexp.MustCompile(`(?s)LOOKED AT (\d+); WIDE: (.*?)</body>`).FindStringSubmatch(string(out))
	if m == nil {
		t.Fatalf("the browser did not look:\n%.2000s", out)
	}
	return strings.TrimSpace(m[2])
}

// TestPrinted: the paper has 8 to 12 pages, and nothing leaves them.
func TestPrinted(t *testing.T) {
	if *withBrowser == "" {
		t.Skip("needs a browser: give -browser chromium, as CI does")
	}
	out := build1(t, "..")
	made, err := page(string(out.files[paperText]), func(name string) ([]byte, error) {
		if data, ok := out.files[name]; ok {
			return data, nil
		}
		return os.ReadFile(filepath.Join("..", filepath.FromSlash(name)))
	})
	if err != nil {
		t.Fatal(err)
	}
	if wide := look(t, made); wide != "" {
		t.Errorf("wider than the page: %s", wide)
	}
	at := filepath.Join(t.TempDir(), "paper.pdf")
	if err := printPage(context.Background(), *withBrowser, made, at); err != nil {
		t.Fatal(err)
	}
	if err := outfile.PaperPDF.Check(at); err != nil {
		t.Errorf("the paper could not be printed again: %v", err)
	}
	pdf := []byte(testfile.Read(t, at))
	if n := pagesOf(pdf); n < 8 || n > 12 {
		t.Errorf("%d pages; 8 to 12 are wanted", n)
	}
}

// TestProbeFinds: what is too wide, or not there, is found.
func TestProbeFinds(t *testing.T) {
	if *withBrowser == "" {
		t.Skip("needs a browser: give -browser chromium, as CI does")
	}
	const head = "<!DOCTYPE html><html><head><title>x</title></head><body><main>"
	for body, want := range map[string]string{
		"<p>short</p>":                        "",
		"<div style='width:300mm'>long</div>": "DIV long",
		"<div style='overflow:hidden;width:20mm;white-space:nowrap'>cut cut cut cut cut cut cut</div>": "DIV cut",
		"<img alt='none' src='data:image/svg+xml;base64,AAAA'>":                                        "picture none",
	} {
		if got := look(t, []byte(head+body+"</main></body></html>")); want == "" && got != "" || !strings.Contains(got, want) {
			t.Errorf("%s: found %q, want %q", body, got, want)
		}
	}
}

func TestFirstBrowserThatStarts(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("its browsers are shell scripts")
	}
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	install := func(name, script string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script), 0o777); err != nil {
			t.Fatal(err)
		}
	}
	install("chromium", "echo 'No usable sandbox!' >&2; exit 1")
	if _, err := browser(t.Context(), ""); err == nil || !strings.Contains(err.Error(), "No usable sandbox!") {
		t.Errorf("got %v, want the reason why chromium does not start", err)
	}
	install("google-chrome", "")
	install("chrome", "")
	if got, err := browser(t.Context(), ""); err != nil || got != filepath.Join(dir, "google-chrome") {
		t.Errorf("got %q, %v; want google-chrome", got, err)
	}
}

func TestPagesOf(t *testing.T) {
	if n := pagesOf([]byte("<</Type /Pages /Count 2>> <</Type /Page\n/x>> <</Type/Page/y>>")); n != 2 {
		t.Errorf("%d pages", n)
	}
}

// pagesOf counts the pages of a PDF that the browser printed.
func pagesOf(pdf []byte) int { return len(regexp.MustCompile(`/Type\s*/Page\b[^s]`).FindAll(pdf, -1)) }

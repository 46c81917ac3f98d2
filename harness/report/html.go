package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"io"
	"regexp"
	"slices"
	"strings"

	"xidlab/harness/report/plot"
)

//go:embed page.html
var page string

//go:embed page.css
var style string

// mostHTML is the size in bytes that a page aims to stay within.
const mostHTML = 1_500_000

// tooltip matches what a plot has for one point.
var tooltip = regexp.MustCompile(`<circle class="pt"[^>]*><title>[^<]*</title></circle>\n`)

// WriteHTML writes the report as one file that needs no network and has no script. If the page exceeds 1.5 MB,
// WriteHTML omits the tooltips and the layouts for small screens, and then plots from the end of the page. The opening
// plots keep both layouts, and every table stays.
func WriteHTML(w io.Writer, r *Report) error {
	html, err := renderWithin(r, mostHTML)
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	_, err = w.Write(html)
	return err
}

// renderWithin returns a page of at most the given size, unless what [WriteHTML] must keep is larger.
func renderWithin(r *Report, most int) ([]byte, error) {
	drawn := map[*figure]drawing{}
	var optional []*figure // in reading order
	html, err := render(r, func(f *figure) (d drawing, err error) {
		if f != r.Overview && !slices.Contains(r.opening.Plots, f) {
			optional = append(optional, f)
		}
		drawn[f], err = svg(f)
		return drawn[f], err
	})
	if err != nil || len(html) <= most {
		return html, err
	}
	size := func(s template.HTML) int { return len(tooltip.ReplaceAllString(string(s), "")) }
	excess := size(template.HTML(html)) - most
	for _, f := range optional {
		d := drawn[f]
		excess, drawn[f] = excess-size(d.Narrow), drawing{Own: d.Own, Wide: d.Wide}
	}
	// The excess is an estimate until the page is rendered, because a note replaces each omitted plot.
	for {
		for ; excess > 0 && len(optional) > 0; optional = optional[:len(optional)-1] {
			f := optional[len(optional)-1]
			excess, drawn[f] = excess-size(drawn[f].Own), drawing{}
		}
		html, err = render(r, func(f *figure) (drawing, error) { return drawn[f], nil })
		html = tooltip.ReplaceAll(html, nil)
		if excess = len(html) - most; err != nil || excess <= 0 || len(optional) == 0 {
			return html, err
		}
	}
}

func render(r *Report, draw func(*figure) (drawing, error)) ([]byte, error) {
	t, err := template.New("page").Funcs(template.FuncMap{
		"blocks": blocks, "svg": draw, "cells": htmlCells, "wide": wide,
	}).Parse(page)
	if err != nil {
		return nil, err
	}
	var b bytes.Buffer
	err = t.Execute(&b, struct {
		*Report
		opening
		Style template.CSS
	}{r, r.opening, template.CSS(plot.CSS() + style)})
	return b.Bytes(), err
}

// blocks puts figures that follow one another into a block, which is drawn as a grid.
func blocks(list []block) (out []block) {
	var row figureGrid
	for _, b := range list {
		if f, ok := b.(*figure); !ok {
			out, row = append(out, b), nil
		} else if row = append(row, f); len(row) == 1 {
			out = append(out, row)
		} else {
			out[len(out)-1] = row
		}
	}
	return out
}

// htmlCells returns the head and the body of t.
func htmlCells(t *dataTable) template.HTML {
	class := func(names ...string) string {
		all := strings.Join(strings.Fields(strings.Join(names, " ")), " ")
		return when(all != "", ` class="`+all+`"`)
	}
	return template.HTML(t.grid(func(c tableCell, _ bool) string { return string(c.Text.HTML()) }).HTML(func(n, k int) string {
		if n == 0 {
			return class(when(t.Columns[k].Number, "n"))
		}
		switch row := t.Rows[n-1]; {
		case k < 0, k >= len(row.Cells):
			return ""
		case k == 0:
			return class(when(t.repeats(n-1, k), "again"))
		default:
			return class(when(t.Columns[k].Number, "n"), when(t.repeats(n-1, k), "again"), string(row.Cells[k].Mark))
		}
	}))
}

// wide reports whether a table is printed on a page that lies on its side.
func wide(t *dataTable) bool { return len(t.Columns) > 10 }

package report

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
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

//go:embed save.js
var script string

// mostHTML is the size in bytes that a page aims to stay within.
const mostHTML = 1_500_000

// A detail is how much of its plots a page draws. Their tables are always there.
type detail int

const (
	fullDetail    detail = iota // plots of open sections have a second scale or a narrow layout
	oneLayout                   // only the overview has
	noFoldedPlots               // and folded sections have only the tables
	noTooltips                  // and no point has a tooltip, and only the opening plot has a narrow layout
	fewPlots                    // and a section has only the tables after its first mostPlots plots
)

const mostPlots = 12

// tooltip matches what a plot has for one point. The plot's table says the same.
var tooltip = regexp.MustCompile(`<circle class="pt [^>]*><title>[^<]*</title></circle>\n`)

// WriteHTML writes the report as one file that needs no network. The page's only script lets the
// reader save plots. If the page exceeds 1.5 MB, WriteHTML omits first the alternative scales and
// layouts of the plots, then the plots of collapsed sections, then the tooltips, and at last the
// later plots of long sections.
func WriteHTML(w io.Writer, r *Report) error {
	drawn := map[*figure]drawing{}
	for level := fullDetail; ; level++ {
		html, err := render(r, level, drawn)
		if err != nil {
			return fmt.Errorf("report: %w", err)
		}
		if level >= noTooltips {
			html = tooltip.ReplaceAll(html, nil)
		}
		if len(html) <= mostHTML || level == fewPlots {
			_, err = w.Write(html)
			return err
		}
	}
}

// render keeps the plots in drawn, because a later level needs only parts of them.
func render(r *Report, level detail, drawn map[*figure]drawing) ([]byte, error) {
	draw := func(f *figure) (drawing, error) {
		folded := slices.ContainsFunc(r.Sections, func(s *section) bool { return s.Folded && slices.Contains(s.Blocks, block(f)) })
		if folded && level >= noFoldedPlots || level >= fewPlots && plotsBefore(r, f) >= mostPlots {
			return drawing{}, nil
		}
		overview := f == r.Overview && (r.Scorecard == nil || level < noTooltips)
		opens := slices.Contains(r.opening.Plots, f)
		alternatives := overview || opens || !folded && level == fullDetail
		d, ok := drawn[f]
		if !ok {
			var err error
			if d, err = svg(f, alternatives); err != nil {
				return d, err
			}
			drawn[f] = d
		}
		if !alternatives {
			d = drawing{Own: d.Own, Wide: d.Wide}
		}
		return d, nil
	}
	t, err := template.New("page").Funcs(template.FuncMap{
		"blocks": blocks, "svg": draw, "kind": kindOf, "cells": htmlCells, "short": short, "columns": columns,
		"colour": func(name string, of map[string]string) template.CSS { return template.CSS(of[name]) }, "wide": wide,
	}).Parse(page)
	if err != nil {
		return nil, err
	}
	source := strings.ReplaceAll(script, "\r\n", "\n") // as a browser hashes it
	hash := sha256.Sum256([]byte(source))
	var b bytes.Buffer
	err = t.Execute(&b, struct {
		*Report
		opening
		Style      template.CSS
		Script     template.JS
		ScriptHash string
	}{r, r.opening, template.CSS(plot.CSS() + style + hiding(r.Variants)), template.JS(source),
		base64.StdEncoding.EncodeToString(hash[:])})
	return b.Bytes(), err
}

// plotsBefore counts the plots that precede f in its section.
func plotsBefore(r *Report, f *figure) (n int) {
	for _, s := range r.Sections {
		for _, b := range s.Blocks[:max(slices.Index(s.Blocks, block(f)), 0)] {
			if _, ok := b.(*figure); ok {
				n++
			}
		}
	}
	return n
}

// hiding are the rules that hide a design wherever it is shown: its lines and labels
// become transparent, its rows and columns go.
func hiding(variants []string) string {
	var b strings.Builder
	for _, v := range variants {
		id := short(v)
		hidden := "body:has(#show-" + id + ":not(:checked))"
		b.WriteString(plot.Hide(hidden+" main", v))
		fmt.Fprintf(&b, "%s main [data-variant=\"%s\"]{display:none}\n", hidden, id)
		fmt.Fprintf(&b, "%s{--hide-%s:none}\n", hidden, id)
	}
	for k := 1; k <= 2*len(variants)+otherColumns; k++ { // a plot's table may also have variants of other runs
		fmt.Fprintf(&b, "table[style] td:nth-child(%d){display:var(--column-%[1]d,table-cell)}\n", k)
	}
	return b.String()
}

// otherColumns is the most columns that a table has before those of the variants.
const otherColumns = 8

// columns ties the columns of t to the rules of hiding. An attribute in every cell would be a sixth of a large page.
func columns(t *dataTable) template.CSS {
	var b strings.Builder
	for i, c := range t.Columns {
		if c.Variant != "" {
			fmt.Fprintf(&b, "--column-%d:var(--hide-%s);", i+1, short(c.Variant))
		}
	}
	return template.CSS(b.String())
}

// short makes a name fit for an identifier of style sheets.
func short(name string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' {
			return r
		}
		return '-'
	}, name)
}

// blocks puts figures that follow one another into a block, which is drawn as a grid.
func blocks(list []block) (out []any) {
	var grid []*figure
	flush := func() {
		if grid != nil {
			out, grid = append(out, grid), nil
		}
	}
	for _, b := range list {
		if f, ok := b.(*figure); ok {
			grid = append(grid, f)
			continue
		}
		flush()
		out = append(out, b)
	}
	flush()
	return out
}

func kindOf(b any) string {
	switch b.(type) {
	case paragraph:
		return "paragraph"
	case note:
		return "note"
	case list:
		return "list"
	case heading:
		return "heading"
	case terms:
		return "terms"
	case *dataTable:
		return "table"
	case []*figure:
		return "figures"
	}
	panic(fmt.Sprintf("report: no template for %T", b))
}

// htmlCells returns the head and the body of t.
func htmlCells(t *dataTable) template.HTML {
	attributes := func(class, variant string) (text string) {
		if class != "" {
			text = ` class="` + template.HTMLEscapeString(class) + `"`
		}
		if variant != "" {
			text += ` data-variant="` + short(variant) + `"`
		}
		return text
	}
	return template.HTML(t.grid(func(c tableCell, _ bool) string { return string(c.Text.HTML()) }).HTML(func(n, k int) string {
		if n == 0 {
			return attributes(when(t.Columns[k].Number, "n"), t.Columns[k].Variant)
		}
		switch row := t.Rows[n-1]; {
		case k < 0:
			return attributes(when(row.Group, "group"), row.Variant)
		case k >= len(row.Cells):
			return ""
		case k == 0:
			return attributes(when(t.repeats(n-1, k), "again"), "")
		default:
			return attributes(class(t, t.Columns[k], row.Cells[k], t.repeats(n-1, k)), "")
		}
	}))
}

// class is the class of a cell.
// In a table with columns of variants, most cells are plain numbers. To save space, a cell without a class is one there.
func class(t *dataTable, c tableColumn, cell tableCell, again bool) string {
	var names []string
	if c.Number {
		names = append(names, "n")
	}
	if again {
		names = append(names, "again")
	}
	if cell.Mark != unmarked {
		names = append(names, string(cell.Mark))
	}
	switch all := strings.Join(names, " "); {
	case !slices.ContainsFunc(t.Columns, func(c tableColumn) bool { return c.Variant != "" }):
		return all
	case all == "n":
		return ""
	default:
		return cmp.Or(all, "t")
	}
}

// wide reports whether a table is printed on a page that lies on its side.
func wide(t *dataTable) bool { return len(t.Columns) > 10 }

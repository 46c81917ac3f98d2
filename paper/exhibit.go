package main

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"xidlab/harness/report/plot"
	"xidlab/internal/evidence"
	"xidlab/internal/format"
)

// An exhibit is a figure or a table of a text, which others refer to by number.
type exhibit struct {
	kind   string // "Figure", "Table"
	name   string
	number int
}

// A drawing is a figure's file.
type drawing struct {
	path string // from the module's root
	svg  []byte
}

// exhibitsOf numbers the figures and tables of a text.
func exhibitsOf(found []part) (list []exhibit, err error) {
	count := map[string]int{}
	for _, p := range found {
		words, _, err := fields(p.key)
		if err != nil || p.claim || len(words) < 2 {
			continue
		}
		kind := map[string]string{"figure": "Figure", "table": "Table", "interleaving": "Figure", "diagram": "Figure"}[words[0]]
		if kind == "" {
			continue
		}
		if slices.ContainsFunc(list, func(x exhibit) bool { return x.name == words[1] && x.kind == kind }) {
			return nil, fmt.Errorf("line %d: %s %s appears twice", p.line, words[0], words[1])
		}
		count[kind]++
		list = append(list, exhibit{kind, words[1], count[kind]})
	}
	return list, nil
}

// caption is what stands below a figure, or above a table.
func (e *engine) caption(kind, name, words string) string {
	for _, x := range e.exhibits {
		if x.kind == kind && x.name == name {
			return fmt.Sprintf("**%s %d.** %s", kind, x.number, words)
		}
	}
	return words
}

// exhibitVerbs are those that make figures and tables, and refer to them.
func exhibitVerbs() map[string]verb {
	return map[string]verb{
		"figure": {`figure CHART "CAPTION" [in=main]`, (*engine).figure},
		"table":  {`table NAME "CAPTION"`, (*engine).table},
		"interleaving": {`interleaving MUTANT "CAPTION"`, func(e *engine, c *call, _ style) (value, error) {
			if err := c.want("a mutant", "a caption"); err != nil {
				return value{}, err
			}
			x, f, err := e.violation(c.args[0])
			if err != nil {
				return value{}, err
			}
			return value{text: strings.TrimRight(brief(x), "\n") + "\n\n" + e.caption("Figure", c.args[0], c.args[1]), block: true, from: []string{f.path}}, nil
		}},
		"diagram": {`diagram FILE.svg "CAPTION": an existing image, by its path from the root`, func(e *engine, c *call, _ style) (value, error) {
			if err := c.want("a file", "a caption"); err != nil {
				return value{}, err
			}
			name := path.Clean(c.args[0])
			if path.Ext(name) != ".svg" {
				return value{}, fmt.Errorf("%s is not an .svg file", name)
			}
			if _, err := fs.Stat(e.root, name); err != nil {
				return value{}, err
			}
			return value{text: e.picture(name, c.args[1], name, c.args[1]), block: true, from: []string{name}}, nil
		}},
		"number": {"number NAME [of=figure|table]", func(e *engine, c *call, _ style) (value, error) {
			if err := c.want("the name of a figure or a table"); err != nil {
				return value{}, err
			}
			kind := c.opt("of")
			var fit []exhibit
			var there []string
			for _, x := range e.exhibits {
				if there = append(there, strings.ToLower(x.kind)+" "+x.name); x.name == c.args[0] && (kind == "" || strings.EqualFold(x.kind, kind)) {
					fit = append(fit, x)
				}
			}
			switch len(fit) {
			case 0:
				return value{}, unknown("figure or table", c.args[0], there)
			case 1:
				return textValue(fmt.Sprintf("%s"+nbsp+"%d", fit[0].kind, fit[0].number), "the text"), nil
			}
			return value{}, fmt.Errorf("there is a figure and a table %s: say of=figure, or of=table", c.args[0])
		}},
	}
}

func (e *engine) figure(c *call, _ style) (value, error) {
	if err := c.want("a chart", "a caption"); err != nil {
		return value{}, err
	}
	in := cmp.Or(c.opt("in"), "main")
	f, err := e.store.find(in)
	if err != nil {
		return value{}, err
	}
	var charts []*plot.Chart
	if f.run != nil {
		charts = plot.Charts(f.run)
	} else {
		charts = plot.Predicted(f.evidence, nil)
	}
	name := c.args[0]
	var there []string
	for _, chart := range charts {
		if there = append(there, chart.Name); chart.Name != name {
			continue
		}
		file := name
		if in != "main" && in != "predict" && !slices.Contains(strings.Split(name, "-"), in) {
			file += "-" + in
		}
		key := in + " " + file
		if e.charts[key] == nil {
			if chart.Kind == "sweep" || in == "predicted-shards" { // as xbench plot draws it into a single file
				chart, _ = chart.Slide()
			}
			svg, err := chart.Encode("svg")
			if err != nil {
				return value{}, err
			}
			e.charts[key] = &drawing{path: "paper/figures/" + file + ".svg", svg: svg}
		}
		return value{text: e.picture(e.charts[key].path, chart.Alt(), name, c.args[1]), block: true, from: []string{f.path}}, nil
	}
	return value{}, unknown("chart of "+f.path, name, there)
}

// picture is an image and its caption.
func (e *engine) picture(file, alt, name, words string) string {
	alt = strings.NewReplacer("[", "(", "]", ")", "\n", " ").Replace(alt)
	return fmt.Sprintf("![%s](%s)\n\n%s", alt, relative(e.text, file), e.caption("Figure", name, words))
}

// relative is the path to a file from the folder of another, both from the root.
func relative(from, to string) string {
	dir := path.Dir(from)
	up := ""
	for dir != "." && !strings.HasPrefix(to, dir+"/") {
		up, dir = up+"../", path.Dir(dir)
	}
	if dir != "." {
		to = strings.TrimPrefix(to, dir+"/")
	}
	return up + to
}

// A grid is a table's cells.
type grid struct {
	head  []string
	align string // of the first columns, as in format.Table; the others are of numbers
	rows  [][]string
	note  string // below it
}

// markdown writes the grid in Markdown.
func (g grid) markdown() string {
	t := format.Table{Align: g.align + strings.Repeat("r", len(g.head)-len(g.align))}
	t.Row(g.head...)
	for _, r := range g.rows {
		t.Row(r...)
	}
	return strings.TrimRight(t.Markdown()+"\n"+g.note, "\n")
}

func (e *engine) table(c *call, s style) (value, error) {
	if len(c.args) < 2 {
		return value{}, fmt.Errorf("table needs a name and a caption")
	}
	name, words := c.args[0], c.args[1]
	all := tables()
	t, ok := all[name]
	if !ok {
		return value{}, unknown("table", name, slices.Collect(maps.Keys(all)))
	}
	if len(c.args) > 2 {
		return value{}, fmt.Errorf("table does not accept %q", c.args[2])
	}
	f, err := e.store.find(t.result)
	if err != nil {
		return value{}, err
	}
	out := &cells{e: e, from: []string{f.path}}
	g := t.build(out, f, c, s)
	if out.err != nil {
		return value{}, out.err
	}
	if len(g.rows) == 0 {
		return value{}, fmt.Errorf("the table %s would be empty", name)
	}
	return value{text: e.caption("Table", name, words) + "\n\n" + g.markdown(), block: true, from: out.from}, nil
}

// cells evaluates keys for the cells of a table.
type cells struct {
	e     *engine
	doubt bool
	err   error
	from  []string // the files that the cells have read
}

// value returns the value of a key, and records its error, its doubt and its files.
func (c *cells) value(key string) value {
	v, err := c.e.eval(key)
	if err != nil {
		c.err = cmp.Or(c.err, err)
		return textValue("–")
	}
	c.doubt, c.from = c.doubt || v.doubt != "", append(c.from, v.from...)
	return v
}

// at returns the text of a key's value. What the results lack is a dash; what is in
// doubt has a mark.
func (c *cells) at(format string, args ...any) string {
	v := c.value(fmt.Sprintf(format, args...))
	text := v.text
	if v.doubt != "" {
		text = strings.TrimSuffix(text, " (unreliable)") + "†"
	}
	return text
}

func (c *cells) note() string {
	if c.doubt {
		return "† Unreliable: external load affected at least half of the samples, or the threads may not have overlapped."
	}
	return ""
}

// brief is an interleaving as in a text: where its last reason says which answer would be
// right, that is enough for people.
func brief(x *evidence.Interleaving) string {
	if len(x.Why) == 0 {
		return x.Markdown()
	}
	_, right, ok := strings.Cut(x.Why[len(x.Why)-1], ", want ")
	if !ok {
		return x.Markdown()
	}
	short := *x
	short.Why = nil
	return short.Markdown() + "\nExpected: " + right + "\n"
}

package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"xidlab/harness/result"
	"xidlab/harness/stats"
	"xidlab/internal/format"
)

// answer is the answer in three sentences: what is fastest, where something else is as
// good or better, and what cannot be concluded.
func (m *model) answer() []Text {
	if len(m.chosen) == 0 {
		if len(m.runs) == 0 {
			return []Text{"No run is among these files that measures the designs beside each other, so nothing is said about which to choose.", "`xbench run` makes one, in minutes."}
		}
		return []Text{"No workload was measured on two designs or more in one run, so nothing is said about which to choose.", "`xbench run` measures all of them, in minutes."}
	}
	return []Text{m.fastest(), m.others(), m.open()}
}

// headlines are the choices that the first sentence is about: those over all kinds of
// work, or all if there is only one kind.
func (m *model) headlines() (list []*choice) {
	for _, c := range m.chosen {
		if c.kind.all {
			list = append(list, c)
		}
	}
	if list == nil {
		return m.cases()
	}
	return list
}

// cases are the choices that are about one kind of work each.
func (m *model) cases() (list []*choice) {
	for _, c := range m.chosen {
		if !c.kind.all {
			list = append(list, c)
		}
	}
	return list
}

// best is the design that the answer is about: of those that lead the headlines, of the
// most threads that had a CPU each, the one that is beaten in the fewest cases. It is ""
// if nothing is decided.
func (m *model) best() (best string) {
	leaders := m.variantNames()
	for _, c := range m.headlines() {
		if c.decided() && !c.crowded() {
			leaders = c.unbeaten()
		}
	}
	most := 0
	for _, v := range leaders {
		n := 0
		for _, c := range m.chosen {
			if c.beats(v) {
				n++
			}
		}
		if n > most {
			best, most = v, n
		}
	}
	return best
}

// fastest is the first sentence: what to choose, what the baseline costs, and why.
func (m *model) fastest() Text {
	best := m.best()
	if best == "" {
		return Text(fmt.Sprintf("**No difference between the designs could be told** in %s: %s.", cells(len(m.chosen)), missing(m.chosen)))
	}
	// The same is said once, however many numbers of threads it is said of.
	var parts []string
	list := m.headlines()
	for i := 0; i < len(list); {
		k := i + 1
		for k < len(list) && list[k].as(list[i]) {
			k++
		}
		parts = append(parts, ahead(list[i:k]))
		i = k
	}
	about := "Over all kinds of work together, "
	if h := list[0]; !h.kind.all {
		about = "For " + h.kind.in + ", "
	}
	text := "**Choose " + format.Code(best) + "**"
	alike := m.alike(best)
	if len(alike) > 1 {
		text = "**Choose " + format.List(format.Codes(alike), "or") + "**, which these files do not tell apart"
	}
	if beaten, _ := m.decidedBy(best); len(beaten) > 0 {
		text += ", if your work is not one of the exceptions below"
	}
	text += ". " + about + strings.Join(parts, "; ") + "."
	if c := m.largest(); c != nil {
		name, l := c.behindMost()
		text += fmt.Sprintf(" The lead is largest for %s: there, with %s, %s takes %s.", c.kind.in, threads(c.threads), format.Code(name), long(l))
	}
	return Text(text + m.reason(best))
}

// alike returns the designs of which the same is known as of that one: they are beaten
// where it is, and nowhere else.
func (m *model) alike(design string) (names []string) {
	for _, v := range m.variantNames() {
		if !slices.ContainsFunc(m.chosen, func(c *choice) bool { return c.beats(v) != c.beats(design) }) {
			names = append(names, v)
		}
	}
	return names
}

// long says how long something takes, beside what is fastest.
func long(l versus) string { return digits(l.Ratio) + " times as long" + l.mark() }

// reason is what a snapshot costs the design, and the baseline, what speaks for another
// one in any case, and in what else they differ.
func (m *model) reason(best string) string {
	of := map[string]Variant{}
	for _, v := range m.variants {
		of[v.Name] = v
	}
	a, b := of[best], of[result.Baseline]
	if a.Snapshot == "" || b.Snapshot == "" || best == result.Baseline {
		return ""
	}
	text := fmt.Sprintf(" A snapshot costs %s %s. It costs %s %s.", format.Code(best), a.Snapshot, format.Code(result.Baseline), b.Snapshot)
	var others []string
	for _, x := range []struct{ what, a, b string }{
		{"who waits for whom", a.Blocks, b.Blocks}, {"the order of xids", a.Order, b.Order}, {"memory", a.Memory, b.Memory}, {"which snapshots are refused", a.Stale, b.Stale},
	} {
		if x.a != x.b {
			others = append(others, x.what)
		}
	}
	var needs []string
	for _, v := range m.variants {
		if v.If != "" && v.Name != best {
			needs = append(needs, format.Code(v.Name)+" if "+v.If)
		}
	}
	if len(needs) > 0 {
		text += " Whatever the times say, look at " + strings.Join(needs, ", and ") + "."
	}
	if len(others) > 0 {
		text += " " + format.Code(best) + " and " + format.Code(result.Baseline) + " also differ in " + and(others) + ": see “" + pricesTitle + "”."
	}
	return text
}

// as reports whether the same can be said of c as of b, in other figures.
func (c *choice) as(b *choice) bool {
	x, l := c.behindMost()
	y, k := b.behindMost()
	return slices.Equal(c.unbeaten(), b.unbeaten()) && l.disturbed == k.disturbed && x == y
}

// behindMost returns the design to name beside the fastest: the baseline, as everybody
// knows it, or where that is not behind the next.
func (c *choice) behindMost() (name string, l versus) {
	if i := slices.Index(c.variants, result.Baseline); i > 0 && c.behind(i) {
		return result.Baseline, c.lines[i]
	}
	return c.next()
}

// ahead says who is fastest, in choices of which the same can be said.
func ahead(list []*choice) string {
	var with, behind []string
	for _, c := range list {
		shared := ""
		if c.crowded() {
			shared = " that share " + count(max(c.run.Env.GOMAXPROCS, 1), "CPU", "CPUs")
		}
		if c.only > 0 {
			shared += " (" + count(c.only, "kind", "kinds") + " of work only)"
		}
		with = append(with, "with "+threads(c.threads)+shared)
		_, l := c.behindMost()
		behind = append(behind, digits(l.Ratio))
	}
	c := list[0]
	if !c.decided() {
		return and(with) + " no difference could be told"
	}
	verb := "is"
	if len(c.unbeaten()) > 1 {
		verb = "are"
	}
	name, l := c.behindMost()
	return fmt.Sprintf("%s %s %s fastest, and %s takes %s times as long%s", and(with), and(format.Codes(c.unbeaten())), verb, format.Code(name), and(behind), l.mark())
}

// largest is the case in which what everybody knows is the furthest behind; nil if there is only
// one kind of work.
func (m *model) largest() (most *choice) {
	if !m.headlines()[0].kind.all {
		return nil
	}
	lead := 1.0
	for _, c := range m.cases() {
		if _, l := c.behindMost(); l.Lo > lead {
			most, lead = c, l.Lo
		}
	}
	return most
}

// others is the second sentence: where the best is beaten, and where another is as good.
func (m *model) others() Text {
	best := m.best()
	if best == "" {
		var names []string
		for _, c := range m.chosen {
			if l := format.Code(c.leader()); !slices.Contains(names, l) {
				names = append(names, l)
			}
		}
		return Text("What leads in the figures as they are, " + format.List(names, "or") + ", may lead by chance.")
	}
	beaten, leads := m.decidedBy(best)
	decided := len(beaten) + len(leads)
	if decided == 0 {
		return Text("By kind of work nothing is decided: " + missing(m.cases()) + ".")
	}
	text := fmt.Sprintf("**Nothing is shown to be faster** than %s in any of the %s in which a difference of more than %s could be told", format.Code(best), cells(decided), stats.Percent(margin))
	if decided == 1 {
		text = fmt.Sprintf("**Nothing is shown to be faster** than %s in the one case in which a difference of more than %s could be told", format.Code(best), stats.Percent(margin))
	}
	if len(beaten) > 0 {
		slices.SortStableFunc(beaten, func(a, b *choice) int {
			return cmp.Compare(b.line(best).Lo, a.line(best).Lo)
		})
		var where []string
		for _, c := range beaten[:min(len(beaten), 3)] {
			where = append(where, fmt.Sprintf("%s for %s, with %s (%s takes %s)", format.List(format.Codes(c.unbeaten()), "or"), c.kind.in, threads(c.threads), format.Code(best), long(c.line(best))))
		}
		if more := len(beaten) - len(where); more > 0 {
			where = append(where, "others in "+number(more)+" more")
		}
		text = fmt.Sprintf("**Something else is faster** in %s of %s in which a difference of more than %s could be told: %s", number(len(beaten)), cells(decided), stats.Percent(margin), strings.Join(where, "; "))
	}
	var among []string
	for _, v := range m.variantNames() {
		n, of := 0, ""
		for _, c := range slices.Concat(beaten, leads) {
			if i := slices.Index(c.variants, v); i >= 0 && c.close(i) {
				n++
			}
		}
		if len(among) == 0 {
			of = " of them"
		}
		if n > 0 {
			among = append(among, format.Code(v)+" in "+number(n)+of)
		}
	}
	if len(among) > 1 {
		text += ". Among the fastest are " + and(among)
	}
	return Text(text + "." + m.gain(best))
}

// decidedBy returns the decided cases in which the design is beaten, and those in which it
// is not.
func (m *model) decidedBy(design string) (beaten, leads []*choice) {
	for _, c := range m.cases() {
		switch {
		case !c.decided() || !slices.Contains(c.variants, design):
		case c.beats(design):
			leads = append(leads, c)
		default:
			beaten = append(beaten, c)
		}
	}
	return beaten, leads
}

// open is the third sentence: what these files cannot tell.
func (m *model) open() Text {
	var parts []string
	most, cpus := 0, 0
	for _, c := range m.chosen {
		cpus = max(cpus, c.run.Env.CPUs(), 1)
		if !c.crowded() {
			most = max(most, c.threads)
		}
	}
	switch {
	case most <= 1 && cpus <= 1:
		parts = append(parts, "how the designs scale, as this machine has one CPU")
	case most <= 1:
		parts = append(parts, "how the designs scale, as no more than one thread was measured")
	default:
		parts = append(parts, fmt.Sprintf("how they scale to more than %s, the most that had a CPU each", threads(most)))
	}
	undecided := 0
	for _, c := range m.cases() {
		if !c.decided() {
			undecided++
		}
	}
	if undecided > 0 && undecided < len(m.cases()) && m.best() != "" { // else it has been said
		parts = append(parts, fmt.Sprintf("which is fastest in %s of %d, where no difference could be told (%s)", cells(undecided), len(m.cases()), missing(m.cases())))
	}
	text := "**What cannot be concluded:** " + strings.Join(parts, "; nor ")
	if m.marked() {
		text += ". A * marks what rests on disturbed slices: it says who is faster on a busy machine, not by how much on an idle one"
	}
	if slices.ContainsFunc(m.runs, func(r *result.Run) bool { return r.Partial }) {
		text += ". A run was interrupted, and what it lacks is not here"
	}
	return Text(text + ".")
}

// gain says how much more the most threads that had a CPU each do together than one, on
// a design, and for which work.
func (m *model) gain(design string) string {
	for _, r := range m.broadest {
		var least, most result.Scaling
		last := func(x result.Scaling) float64 { return x.Speedup[len(x.Speedup)-1] }
		for _, x := range r.Scalings() {
			if x.Variant != design || x.Threads[0] != 1 {
				continue
			}
			if least.Speedup == nil || last(x) < last(least) {
				least = x
			}
			if most.Speedup == nil || last(x) > last(most) {
				most = x
			}
		}
		if least.Speedup == nil || least.Workload == most.Workload {
			continue
		}
		return fmt.Sprintf(" On %s %s together do %s times the work of one (%s) to %s times (%s).",
			format.Code(design), threads(most.Threads[len(most.Threads)-1]), digits(last(least)), format.Code(least.Workload), digits(last(most)), format.Code(most.Workload))
	}
	return ""
}

// marked reports whether anything is told that rests on disturbed slices.
func (m *model) marked() bool {
	return slices.ContainsFunc(m.chosen, func(c *choice) bool {
		for i, l := range c.lines {
			if c.behind(i) && l.disturbed {
				return true
			}
		}
		return false
	})
}

// missing says why nothing was decided in some of the choices.
func missing(list []*choice) string {
	few, wide, most, needs := 0, 0, 0, 0
	for _, c := range list {
		switch {
		case c.decided():
		case c.pairs() < c.needs:
			few++
			needs, most = c.needs, max(most, c.pairs())
		default:
			wide++
		}
	}
	tooWide := "the intervals are too wide for it"
	tooFew := fmt.Sprintf("there are %d pairs of slices at most, and a statement takes %d; a longer `xbench run -duration 10m` makes more", most, needs)
	switch {
	case few == 0:
		return tooWide
	case wide == 0:
		return tooFew
	}
	return fmt.Sprintf("in %s %s, in %s %s", number(wide), tooWide, number(few), tooFew)
}

// crowded reports whether threads had to share CPUs.
func (c *choice) crowded() bool { return c.threads > max(c.run.Env.GOMAXPROCS, 1) }

func threads(n int) string { return count(n, "thread", "threads") }

// cells names kinds of work with a number of threads each.
func cells(n int) string { return count(n, "case", "cases") }

package main

import (
	"slices"
	"strings"
	"testing"
)

// TestValues: what each verb says about the sample. \u00a0 is shown as _.
func TestValues(t *testing.T) {
	e := sampleEngine(t)
	e.exhibits = []exhibit{{"Figure", "cost-txn-snapshot", 2}, {"Table", "costs", 1}}
	for _, c := range []struct{ key, want string }{
		{"ns txn epoch threads=1", "49.4_ns"},
		{"ns txn epoch threads=1 digits=1", "50_ns"},
		{"ns txn-snapshot/active=256 rwmutex threads=2 digits=2", "890_ns"},
		{"ns ref-fetch-add-padded reference threads=1 digits=1", "5_ns"},
		{"ns txn sharded threads=2 digits=2", "59_ns (unreliable)"},
		{"bytes txn epoch threads=1", "2.00_KiB"},
		{"latency txn epoch commit 0.99 threads=1", "260_ns"},
		{"latency txn epoch commit 0.999 threads=1", "1.50_µs"},
		{"latency txn epoch commit max threads=1", "90.0_µs"},
		{"response txn epoch 0.5 at=200000 threads=1", "800_ns"},
		{"metric txn epoch retained-B/op threads=1", "12.5"},
		{"over txn-snapshot/active=256,txn epoch threads=1 digits=1", "6"},
		{"ratio txn-snapshot/active=256 epoch/rwmutex threads=1 digits=2", "0.33"},
		{"times txn-snapshot/active=256 epoch/rwmutex threads=1 digits=2", "3.0"},
		{"interval txn-snapshot/active=256 epoch/rwmutex threads=1 digits=1", "0.3 to 0.3"},
		{"scaling txn epoch digits=2", "2.0"},
		{"predicted txn epoch@64 digits=2", "60_million"},
		{"predicted txn epoch@64/epoch@1 digits=2", "15"},
		{"predicted txn epoch@64/rwmutex,sharded@64 digits=2", "20"},
		{"costs pass", "1"},
		{"machine cpus", "2"},
		{"machine hypervisor", "kvm"},
		{"contaminated", "21.1_%"},
		{"apart", "10.5_%"},
		{"command costs", "`go run ./cmd/xbench run -costs`"},
		{"command explore", "`go run -tags sim ./cmd/xbench explore`"},
		{"date main", "2 January 2026"},
		{"explore wrong", "1"},
		{"check violations", "0"},
		{"selftest slowed", "40"},
		{"mutants all", "3"},
		{"mutants faults", "2"},
		{"mutants small", "1"},
		{"mutants survived", "1"},
		{"isolation transactions", "190"},
		{"isolation forbidden", "0"},
		{"number cost-txn-snapshot", "Figure_2"},
		{"number costs of=table", "Table_1"},
	} {
		v, err := e.eval(c.key)
		if got := strings.ReplaceAll(v.text, "\u00a0", "_"); err != nil || got != strings.ReplaceAll(c.want, " million", "_million") {
			t.Errorf("%s: got %q, %v; want %q", c.key, got, err, c.want)
		}
	}
}

// TestOutput: what a command printed is shown as it printed it.
func TestOutput(t *testing.T) {
	e := sampleEngine(t)
	for name, want := range map[string]string{
		"explore":  "  snapshot  1200000        3       WRONG\n     bound       >7        -",
		"progress": "operation  epoch\nCommit     at most 4",
		"mutants":  "mutant       explore  progress  suite  stress\noff-by-one",
	} {
		v, err := e.eval("output " + name)
		if err != nil || !v.block || !strings.HasPrefix(v.text, "```text\n") || !strings.HasSuffix(v.text, "\n```") || !strings.Contains(v.text, want) {
			t.Errorf("%s: %v, %+v", name, err, v)
		}
	}
	if _, err := e.eval("output check"); err == nil || !strings.Contains(err.Error(), "choose from details, explore, headline, mutants") {
		t.Errorf("the output of a command that is not shown: %v", err)
	}
}

// TestCounts: what is counted in the code is there; the figures themselves are the
// texts'.
func TestCounts(t *testing.T) {
	e := sampleEngine(t)
	for name := range counts {
		if v, err := e.eval("count " + name); err != nil || v.num < 1 || len(v.from) == 0 {
			t.Errorf("count %s: %+v, %v", name, v, err)
		}
	}
}

// TestUnknownKeys: an error says what there is.
func TestUnknownKeys(t *testing.T) {
	e := sampleEngine(t)
	for _, c := range []struct{ key, want string }{
		{"nanoseconds txn epoch", `no verb "nanoseconds"; choose from`},
		{"ns txm epoch threads=1", `no workload "txm"; choose from ref-empty-loop, ref-fetch-add, ref-fetch-add-padded, ref-ping-pong, txn, txn-snapshot/active=256`},
		{"ns txn epochs threads=1", `no variant of txn "epochs"; choose from epoch, rwmutex, sharded`},
		{"ns txn epoch", "ambiguous: choose one of threads=1 pinned=true gc=ballast; threads=2"},
		{"ns txn epoch threads=3", "no benchmark case"},
		{"ns txn epoch threads=1 color=red", "does not accept color=red"},
		{"ns txn epoch now threads=1", `does not accept "now"`},
		{"ns txn", "needs a workload and a variant"},
		{"ns txn epoch threads=1 in=gc", "has no result of gc: make it with"},
		{"ns txn epoch threads=1 in=never", `no result named "never"; choose from badger, check, costs`},
		{"ns txn epoch threads=1 digits=12", "give 1 to 9"},
		{"latency txn epoch begin 0.5 threads=1", "choose from commit"},
		{"latency txn epoch commit 0.75 threads=1", "choose from 0.5, 0.99, 0.999"},
		{"metric txn epoch size threads=1", "choose from retained-B/op"},
		{"ratio txn epoch threads=1", "compares two variants"},
		{"machine price", "choose from arch, caches"},
		{"explore right", "choose from wrong"},
		{"count sheep", "no count of"},
		{`interleaving none "x"`, "choose from epoch/late"},
		{"table nothing \"x\"", "no table"},
		{"figure nothing \"x\"", "no chart of"},
		{"diagram docs/none.svg \"x\"", "none.svg"},
		{"number none", "no figure or table"},
		{`figure x "y`, "a quote is not closed"},
	} {
		if v, err := e.eval(c.key); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %q, %v; want an error with %q", c.key, v.text, err, c.want)
		}
	}
}

// TestClaims: what the sample supports, and what it does not.
func TestClaims(t *testing.T) {
	e := sampleEngine(t)
	for _, c := range []struct {
		key   string
		holds bool
	}{
		{"faster txn-snapshot/active=256 epoch/rwmutex threads=1", true},
		{"faster txn-snapshot/active=256 rwmutex/epoch threads=1", false},
		{"faster txn epoch/sharded threads=2", false}, // it is, but every pair was disturbed
		{"ns txn epoch threads=1 < ns txn-snapshot/active=256 epoch threads=1", true},
		{"ns txn epoch threads=1 > 100", false},
		{"ns txn sharded threads=1 > 10", false}, // it is, but in doubt
		{"mutants survived = 0", false},
		{"mutants survived >= 1", true},
		{"explore wrong != 0", true},
	} {
		v, err := e.judge(c.key)
		if err != nil || v.holds != c.holds || v.found == "" {
			t.Errorf("%s: %+v, %v; want %v", c.key, v, err, c.holds)
		}
	}
	for _, key := range []string{"best txn epoch/rwmutex threads=1", "< 3", "machine cpu = 3", "faster txn epoch threads=1", "faster txn epoch/rwmutex threads=1 x=1"} {
		if _, err := e.judge(key); err == nil {
			t.Errorf("%s was judged", key)
		}
	}
}

// TestIntervalsHoldTogether: with more comparisons each interval is wider.
func TestIntervalsHoldTogether(t *testing.T) {
	e := sampleEngine(t)
	const key = "interval txn epoch/rwmutex threads=1 digits=6"
	alone, err := e.eval(key)
	if err != nil {
		t.Fatal(err)
	}
	for range 300 {
		e.compared[strings.Repeat("x", len(e.compared))] = true
	}
	among, err := e.eval(key)
	if err != nil || among.text == alone.text {
		t.Errorf("alone %s, among others %s, %v", alone.text, among.text, err)
	}
}

func TestFigure(t *testing.T) {
	v, err := sampleEngine(t).eval(`figure throughput-txn "Caption."`)
	if err != nil || !strings.Contains(v.text, "/throughput-txn.svg") || !strings.Contains(v.text, "rwmutex") {
		t.Errorf("%s, %v", v.text, err)
	}
}

// TestTables: every table can be made of the sample, or says what is missing.
func TestTables(t *testing.T) {
	e := sampleEngine(t)
	made := 0
	for name := range tables() {
		v, err := e.eval("table " + name + ` "Caption."`)
		if err != nil {
			if !strings.Contains(err.Error(), "has no result of") && !strings.Contains(err.Error(), "epoch-recycle") {
				t.Errorf("table %s: %v", name, err)
			}
			continue
		}
		made++
		lines := strings.Split(v.text, "\n")
		if lines[0] != "Caption." || lines[1] != "" || strings.Count(lines[2], "|") != strings.Count(lines[3], "|") || len(lines) < 5 || len(v.from) == 0 {
			t.Errorf("table %s:\n%s", name, v.text)
		}
	}
	if made < 9 {
		t.Errorf("only %d tables could be made", made)
	}
	v, err := e.eval(`table active "A"`)
	if err != nil || !strings.Contains(v.text, "| 256 | 1 | 894\u00a0ns |") || !strings.Contains(v.text, "†") {
		t.Errorf("%v:\n%s", err, v.text)
	}
}

// TestNumbers: digits, units and carries.
func TestNumbers(t *testing.T) {
	s := style{digits: 3}
	for _, c := range []struct{ got, want string }{
		{s.number(0.3333), "0.333"}, {s.number(9.996), "10.0"}, {s.number(99.96), "100"}, {s.number(123456), "123,000"},
		{s.number(1), "1.00"}, {s.number(0), "0"}, {s.ns(999.7), "1.00\u00a0µs"}, {s.ns(2.5e9), "2.50\u00a0s"}, {s.many(340_000), "340,000"},
		{s.percent(0.0001), "less than 0.100\u00a0%"}, {s.percent(0.123), "12.3\u00a0%"}, {grouped(-1234567), "-1,234,567"}, {grouped(4096), "4096"},
		{s.bytes(100), "100\u00a0B"}, {s.bytes(3 << 20), "3.00\u00a0MiB"},
	} {
		if c.got != c.want {
			t.Errorf("got %s, want %s", c.got, c.want)
		}
	}
}

func TestFlagsOf(t *testing.T) {
	for _, c := range []struct{ line, want string }{
		{"xbench run -variant all -workload all -explain -pinned=true -gc ballast -o x -duration 3s", "main"},
		{"xbench run -costs -quick -o=y", "costs"},
		{"xbench explore -save dir -budget 10s", "explore"},
		{"xbench check -isolation -save z", "isolation"},
		{"xbench check -save z", "check"},
		{"xbench run", "default"},
		{"xbench run -variant all -workload all", "scorecard"},
		{"xbench run -explain -pinned=true -gc=ballast -workload=txn", ""},
	} {
		got := ""
		if s := match(strings.Fields(c.line)); s != nil {
			got = s.name
		}
		if got != c.want {
			t.Errorf("%s: is %q, want %q", c.line, got, c.want)
		}
	}
	for _, s := range plan { // each finds itself
		if got := match(append([]string{"xbench"}, append(slices.Clone(s.args), "-o", "x")...)); got == nil || got.name != s.name {
			t.Errorf("%s is taken for %v", s.name, got)
		}
	}
}

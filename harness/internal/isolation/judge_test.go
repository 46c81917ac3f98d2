package isolation

import (
	"strings"
	"testing"
)

// TestJudge: outcomes that depend on what a file records, with their reasons.
func TestJudge(t *testing.T) {
	const (
		text        = textMagic + "\nlevel read-committed\n"
		missesWrite = `{:type :ok, :process 1, :index 1, :value [[:w :x 1]]} {:type :ok, :process 1, :index 2, :value [[:r :x nil]]}`
		deleted     = "T1: write s/a 1, write x 1\nT2 unknown: delete s/a 2, write y 1\nT3: read x 1, scan s {}"
		blind       = "T1 serializable: write x 1, write y 1\nT2: write x 2, write y 2\n"
	)
	for _, c := range []struct {
		history, model string // no model: the levels in the history
		want           Outcome
		because        string
	}{
		{text, "read-committed", Undecided, "no transaction committed"},
		{text + "T1: write x 1", "serializable", Kept, ""},
		{text + "T1: write x 1", "strong-session-serializable", Undecided, "does not say when"},
		{text + "T1 at 1 2: write x 1\nT2: read x 1", "strict-serializable", Undecided, "does not say when"},

		// Completions alone give the order of a process, and no real time.
		{missesWrite, "serializable", Kept, ""},
		{missesWrite, "strong-session-PL-3", Violated, "Process 1 ran T0 before T1."},
		{missesWrite, "PL-SS", Violated, "Process 1 ran T0 before T1."},
		{missesWrite, "strong-read-committed", Undecided, "does not say when"},
		{strings.Replace(missesWrite, ":index 1", ":index 3", 1), "strong-session-serializable", Kept, ""},
		{strings.Replace(missesWrite, ":process 1", ":process 2", 1), "strong-session-serializable", Kept, ""},
		{strings.ReplaceAll(missesWrite, ":process 1", ""), "strong-session-serializable", Undecided, "does not say when"},

		// A skipped operation prevents a pass, and may explain a value, but no cycle.
		{missesWrite + `{:type :ok, :f :cas, :value [1 2]}`, "read-committed", Undecided, "1 client operation could not be read"},
		{missesWrite + `{:type :invoke, :f :cas, :value [1 2]}`, "", Undecided, "1 client operation could not be read"},
		{missesWrite + `{:type :fail, :f :cas, :value [1 2]}`, "", Kept, ""},
		{missesWrite + `{:type :ok, :f :cas, :value [1 2]}`, "strong-session-serializable", Violated, "Process 1"},
		{`{:type :ok, :f :put, :value 2} {:type :ok, :value [[:r :x 2]]}`, "", Undecided, "could not be read"},

		// Values are told as the file has them.
		{`{:type :fail, :value [[:w 1 0]]} {:type :ok, :value [[:r 1 0]]}`, "", Violated, "T1 read version 0 of 1, which T0 wrote, and T0 aborted."},
		{`{:type :ok, :value [[:append 1 "a"] [:append 1 :a]]} {:type :ok, :value [[:r 1 [:a "a"]]]}`, "", Violated, `T0 appended "a" to 1 before :a,`},

		// Appends that nobody read have an order, too.
		{text + "T1: append l 1, read x initial, write y 1\nT2: append l 2, read y initial, write x 1", "snapshot-isolation", Violated, "Inferred: l has version"},
		{text + "T1: write x 1 over initial, read y 1\nT2: write x 2, write y 1", "read-committed", Violated, "the history gives the complete version order up to the earlier of these versions"},

		// A scan that finds no value may have seen a deletion whose outcome is unknown.
		{text + deleted, "serializable", Kept, ""},
		{text + deleted + ", read y initial", "serializable", Violated, "If T3 saw the initial version of s/a:"},
		{text + deleted + ", read y initial", "repeatable-read", Kept, ""},

		{text + blind + "T3: read x 1, read y 1", "", Kept, ""},
		{text + blind + "T3: read x 1, read y 2", "", Undecided, "use different isolation levels"},
	} {
		h, err := Read("f", strings.NewReader(c.history))
		if err != nil {
			t.Fatal(err)
		}
		v := check(t, h)
		j := v.JudgeAsked()
		if m, ok := ParseModel(c.model); ok {
			j = v.Judge(m)
		} else if c.model != "" {
			t.Fatalf("no model %s", c.model)
		}
		if h.Skipped > 0 && v.Judge(Model{Level: ReadCommitted}).Outcome == Kept {
			t.Errorf("%s\nholds a level although operations were skipped", c.history)
		}
		if j.Outcome != c.want || !strings.Contains(j.Reason, c.because) && !explains(j, c.because) {
			t.Errorf("%s\nat %q: %+v\nwant %v and %q", c.history, c.model, j, c.want, c.because)
		}
	}
}

func TestParseModel(t *testing.T) {
	names := map[string]Model{
		":strong-snapshot-isolation": {SnapshotIsolation, RealTimeOrder},
		"strong-session-PL-2":        {ReadCommitted, SessionOrder},
		"PL-2.99":                    {RepeatableRead, AnyOrder},
		"conflict-serializable":      {Serializable, AnyOrder},
	}
	for _, m := range Models() {
		names[m.String()] = m
	}
	for name, want := range names {
		if got, ok := ParseModel(name); !ok || got != want {
			t.Errorf("%s is %v (%v), want %v", name, got, ok, want)
		}
	}
	for _, name := range []string{"", "strong-", "read-uncommitted", "strict-strict-serializable"} {
		if m, ok := ParseModel(name); ok {
			t.Errorf("%q is %v", name, m)
		}
	}
}

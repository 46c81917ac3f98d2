package isolation

import (
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
)

// again reads what WriteText writes of h.
func again(t testing.TB, h *History) *History {
	t.Helper()
	var b strings.Builder
	if err := h.WriteText(&b); err != nil {
		t.Fatal(err)
	}
	got, err := Read("again", strings.NewReader(b.String()))
	if err != nil {
		t.Fatalf("%v\n%s", err, b.String())
	}
	return got
}

// TestText: a history is read as it was written.
func TestText(t *testing.T) {
	odd := &History{
		Title:  "odd names",
		Scopes: []string{"a/b", "with space", `quo"te#/x`, "x"},
		Keys:   []Key{{"x", 0}, {"y z", 0}, {"", 1}, {"k:", 2}, {":k", 3}, {"/", 4}, {"l", 0}},
		Txns: []Txn{
			{Name: "level", Level: Serializable, Process: 7, Invoked: -5, Completed: Never, Status: Unknown},
			{Name: "a b", Level: RepeatableRead, Completed: 1},
		},
	}
	for k := range odd.Keys {
		odd.Txns[1].Ops = append(odd.Txns[1].Ops, Op{Kind: Write, Key: uint32(k), Value: -3}, Op{Kind: Delete, Key: uint32(k), Value: 4, Knew: true, Over: -3},
			Op{Kind: ReadRegister, Key: uint32(k), Gone: true, Value: 4}, Op{Kind: ReadRegister, Key: uint32(k)})
	}
	odd.Keys = append(odd.Keys, Key{"list", 0})
	odd.Txns[1].Ops = append(odd.Txns[1].Ops, Op{Kind: Append, Key: 7, Value: 1}, Op{Kind: ReadList, Key: 7, List: []int64{1, -2}},
		Op{Kind: ReadList, Key: 7}, Op{Kind: Scan, Key: 2, Seen: []Seen{{4, true, 4}}, Knew: true}, Op{Kind: Scan, Key: 1})
	histories := []*History{odd, {}}
	for seed := range uint64(200) {
		histories = append(histories, drawn(rand.New(rand.NewPCG(seed, 6))))
	}
	for name := range literature {
		histories = append(histories, read(t, name))
	}
	for _, h := range histories {
		got := again(t, h)
		if a, b := text(got), text(h); a != b {
			t.Fatalf("read %s\nwant %s", a, b)
		}
		// Keys are numbered as they occur: once read, always the same.
		if next := again(t, got); !reflect.DeepEqual(next, got) {
			t.Fatalf("read again, %+v differs from %+v", next, got)
		}
		if a, b := names(check(t, got).Anomalies), names(check(t, h).Anomalies); a != b {
			t.Errorf("read, it shows %q, and not %q", a, b)
		}
	}
}

// TestMistakes: what is wrong is said, and where.
func TestMistakes(t *testing.T) {
	const head = textMagic + "\n"
	for input, want := range map[string]string{
		"":                                        `f:1:1: expected "xidlab isolation 1" in the first line`,
		"\n\nxidlab":                              `f:3:1: expected "xidlab isolation 1" in the first line`,
		head + "T1 read x 1":                      `f:2:4: expected ":" and operations`,
		head + "T1 comitted: ":                    `f:2:4: expected ":" and operations`,
		head + "T1 aborted unknown: ":             `f:2:12: a transaction can have only one status`,
		head + "T1 process -1: ":                  `f:2:12: expected the number of a process, from 0`,
		head + "T1 at 5 4: ":                      `f:2:9: expected a time no earlier than the invocation at 5`,
		head + "T1 at 5: ":                        `f:2:8: expected the completion time`,
		head + "level serial":                     `f:2:7: expected a level: read-committed,`,
		head + "level serializable x":             `f:2:20: expected the end of the line`,
		head + "  read x 1":                       `f:2:1: expected a transaction`,
		head + "T1: raed x 1":                     `f:2:5: expected an operation: append,`,
		head + "T1: read x":                       `f:2:11: expected the number of a version`,
		head + "T1: read x 0":                     `f:2:12: version 0 is the initial version`,
		head + "T1: write x initial":              `f:2:13: expected the number of a version`,
		head + "T1: write x 99999999999999999999": `f:2:13: expected the number of a version, from`,
		head + "T1: write x 1 write y 1":          `f:2:15: expected "," or the end of the line`,
		head + "T1: write x 1\n  over 2":          `f:3:3: expected an operation`,
		head + "T1: list x 1":                     `f:2:12: expected '['`,
		head + "T1: list x [1, 2]":                `f:2:14: expected an element, or ]`,
		head + "T1: scan s {a 1}":                 `f:2:15: expected '='`,
		head + "T1: scan s {a=1":                  `f:2:16: expected the name of a key, or }`,
		head + "T1: scan s {} rest":               `f:2:19: expected the word initial`,
		head + `T1: read "x 1`:                    `f:2:10: a quoted name is unterminated`,
		head + "T1: read /x 1":                    `f:2:10: expected a key`,
		head + "T1: write x 1\nT2: write x 1":     `f:3:5: version 1 of x is also written by T1`,
		head + "T1: write x 1, append x 2":        `f:2:16: x is used as a list and as a register`,
		head + "T1: append s/x 2":                 `f:2:5: s/x is a list, but a scope can contain only registers`,
		head + "T1: scan s {a=1 a=2}":             `f:2:5: the scan saw s/a twice`,
		head + "T1: write x 1 over 1":             `f:2:5: version 1 replaces itself`,
	} {
		_, err := Read("f", strings.NewReader(input))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q:\n got %v\nwant %s", input, err, want)
		}
	}
}

// TestInvalid: histories that are made, not read, are looked at, too.
func TestInvalid(t *testing.T) {
	for want, h := range map[string]*History{
		"transaction T0: there is no level 9":                                    {Txns: []Txn{{Level: 9}}},
		"transaction T0: there is no status 9":                                   {Txns: []Txn{{Status: 9}}},
		"transaction T0: it completed at 1, before":                              {Txns: []Txn{{Invoked: 2, Completed: 1}}},
		"transaction T0, operation 1: there is no key 3":                         {Txns: []Txn{{Ops: []Op{{Kind: Write, Key: 3, Value: 1}}}}},
		"transaction T0, operation 1: there is no scope 0":                       {Txns: []Txn{{Ops: []Op{{Kind: Scan}}}}},
		"transaction T0, operation 1: there is no kind of operation":             {Txns: []Txn{{Ops: []Op{{Kind: 77}}}}},
		"operation 1: there is no key 5":                                         {Scopes: []string{"s"}, Txns: []Txn{{Ops: []Op{{Kind: Scan, Seen: []Seen{{Key: 5, Value: 1}}}}}}},
		"operation 1: the scan of s saw x, which is not in that scope":           {Scopes: []string{"s"}, Keys: []Key{{"x", 0}}, Txns: []Txn{{Ops: []Op{{Kind: Scan, Seen: []Seen{{Key: 0, Value: 1}}}}}}},
		"operation 1: the scan lists the initial version (0) of s/x":             {Scopes: []string{"s"}, Keys: []Key{{"x", 1}}, Txns: []Txn{{Ops: []Op{{Kind: Scan, Seen: []Seen{{Key: 0}}}}}}},
		"operation 1: version 0 is the initial version":                          {Keys: []Key{{"x", 0}}, Txns: []Txn{{Ops: []Op{{Kind: Write}}}}},
		"operation 1: version 0 is the initial version and cannot be a deletion": {Keys: []Key{{"x", 0}}, Txns: []Txn{{Ops: []Op{{Kind: ReadRegister, Gone: true}}}}},
		`key "x" refers to scope 2, but the history has 1`:                       {Scopes: []string{"s"}, Keys: []Key{{"x", 2}}},
	} {
		if _, err := Check(h); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

// seeds adds the files of testdata with one of the extensions.
func seeds(f *testing.F, ext string) {
	names, _ := filepath.Glob("testdata/*" + ext)
	if len(names) == 0 {
		f.Fatal("no files")
	}
	for _, name := range names {
		data, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
}

// sound reads data; if it is a history, it can be judged, shown, written and read.
func sound(t *testing.T, data []byte) {
	h, err := Read("f", strings.NewReader(string(data)))
	if err != nil {
		if _, ok := err.(*SyntaxError); !ok {
			t.Fatalf("%T: %v", err, err)
		}
		return
	}
	v := check(t, h)
	if err := v.WriteHTML(&strings.Builder{}, v.Anomalies); err != nil {
		t.Fatal(err)
	}
	for _, l := range Levels {
		if err := v.WriteHTML(&strings.Builder{}, v.Judge(Model{l, SessionOrder}).Anomalies); err != nil {
			t.Fatal(err)
		}
	}
	if got := text(again(t, h)); got != text(h) {
		t.Fatalf("read again, it is %s\nand was %s", got, text(h))
	}
}

func FuzzText(f *testing.F) {
	seeds(f, ".txt")
	f.Fuzz(func(t *testing.T, data []byte) { sound(t, data) })
}

func FuzzJSON(f *testing.F) {
	seeds(f, "/*.json")
	f.Add([]byte(`{"type":"ok","f":"put","process":1,"value":[["w","k\n","a"],["w",2,0]]}` + "\n" + `{"type":"ok","value":[["r",2,0]],"error":{"a":[null]}}`))
	f.Fuzz(func(t *testing.T, data []byte) { sound(t, data) })
}

func FuzzEDN(f *testing.F) {
	seeds(f, ".edn")
	seeds(f, "/*.edn")
	f.Add([]byte(`{:type :ok, :f :txn, :value [[:append 1 2] [:r 1 [0 2]]], :process 0} {:type :ok, :f :txn, :value [[:r 1 [0]]], :process 1}`)) // nobody appends 0
	f.Add([]byte(`[{:type :ok, :value [[:w :x 1] [:r "y" nil] [:r 3 7]], :process 1, :f :txn} #_ignored #jepsen.Op{:type :info :process :nemesis}]`))
	f.Fuzz(func(t *testing.T, data []byte) { sound(t, data) })
}

package isolation

import (
	"fmt"
	"strings"
	"testing"
)

// TestEDN: the forms in which Jepsen writes histories.
func TestEDN(t *testing.T) {
	for name, c := range map[string]struct{ edn, want string }{
		"completions only": {
			`{:type :ok, :value [[:append :x 1] [:r :y [2 3]]]}
			 {:type :fail, :value [[:append :y 3]]}
			 {:type :info, :value [[:append :y 2] [:r :x nil]]}`,
			"T0: append :x 1, list :y [2 3]\nT1 aborted: append :y 3\nT2 unknown: append :y 2\n",
		},
		"a vector, with commas, comments, tags and discarded values": {
			`; a history
			[{:index 0, :type :invoke, :process 3, :f :txn, :time 100, :value [[:append 1 2]], :error [:odd {"a" #{1 2}}]}
			 #jepsen.history.Op{:index 1 :type :ok :process 3 :f :txn :time 250 :value [[:append 1 2]] :extra #inst "2020"} #_{:type :wrong}
			 #_ #_ 1 2 ]`,
			"T0 process 3 at 100 250: append 1 2\n",
		},
		"registers": {
			`{:type :invoke, :process 0, :value [[:w "x" 1] [:r y nil]], :index 4}
			 {:type :ok, :process 0, :value [[:w "x" 1] [:r y nil]], :index 5}
			 {:type :invoke, :process 1, :value [[:r "x" nil] [:w y -2]], :index 6}
			 {:type :ok, :process 1, :value [[:r "x" 1] [:w y -2]], :index 9}`,
			"T0 at 4 5: write x 1, read y initial\nT1 process 1 at 6 9: read x 1, write y -2\n",
		},
		"what is not known": {
			`{:type :invoke, :process 0, :value [[:append 1 1] [:r 1 nil]], :time 1}
			 {:type :invoke, :process 1, :value [[:append 1 2]], :time 2}
			 {:type :info, :process 0, :value [[:append 1 1] [:r 1 nil]], :time 3}
			 {:type :info, :process :nemesis, :value :start, :time 3}
			 {:type :invoke, :process 2, :value [[:append 1 3]], :time 4}
			 {:type :fail, :process 2, :value nil, :time 5}
			 {:type :invoke, :process 3, :f :read, :value nil, :time 6}`,
			"T0 at 1 - unknown: append 1 1\nT1 process 2 at 4 5 aborted: append 1 3\nT2 process 1 at 2 - unknown: append 1 2\n",
		},
		"JSON in an array": {
			`[{"type":"invoke","process":1,"f":"txn","time":3,"value":[["w","a\u0020b",-1],["r",2,null]]},
			  {"type":"info","process":"nemesis","f":"kill","value":{"n1":[true,1e3,"\""]}},
			  {"value" : [["w","a b",-1],["r",2,[]]], "type" : "ok", "process":1, "time":4, "error":null}]`,
			"T0 process 1 at 3 4: write \"a b\" -1, list 2 []\n",
		},
		"JSON lines": {
			"{\"type\":\"ok\",\"value\":[[\"append\",1,2]]}\r\n{\"type\":\"ok\",\"value\":[[\"r\",1,[2]]]}\r\n",
			"T0: append 1 2\nT1: list 1 [2]\n",
		},
		"namespaced maps": {
			`#:jepsen.history{:type :ok, :value [[:w 1 2]], :error #:db{:code 4, :match #"a\d", :by #'a/b, :at #object[a.B 0x1f "c"]}}`,
			"T0: write 1 2\n",
		},
		"any :f, if the value is a transaction": {
			`{:value [[:r 1 nil]], :type :invoke, :f :read} {:value [[:r 1 2]], :type :ok, :f :read} {:type :ok, :f "write", :value [[:w 1 2]]}`,
			"T0 at 1 2: read 1 2\nT1: write 1 2\n",
		},
		"the index orders equal times": {
			`{:type :invoke, :process 1, :time 7, :index 2} {:type :ok, :process 1, :time 20, :index 3}
			 {:type :invoke, :process 0, :time 5, :index 0} {:type :ok, :process 0, :time 7, :index 1}`,
			"T0 process 1 at 8 20:\nT1 at 5 7:\n",
		},
		"the file orders equal times": {
			`{:type :invoke, :time 0} {:type :ok, :time 0} {:type :invoke, :time 0} {:type :ok, :time 0}`,
			"T0 at 0 1:\nT1 at 2 3:\n",
		},
		"fractions order the times of a merged file": {
			`{:type :invoke, :process 0, :time 1.1} {:type :ok, :process 0, :time 1.9} {:type :invoke, :process 1, :time 1.3} {:type :ok, :process 1, :time 14e-1}`,
			"T0 at 1 4:\nT1 process 1 at 2 3:\n",
		},
		"times as text": {
			`{:type :invoke, :time #inst "1970-01-01T00:00:00.000001Z"} {:type :ok, :time "1970-01-01 01:00:00.000002+01:00"}`,
			"T0 at 1000 2000:\n",
		},
		"a time that is not understood is not compared with the others": {
			`{:type :invoke, :time 500, :index 1} {:type :ok, :time :soon, :index 2} {:type :invoke, :time 700, :index 3} {:type :ok, :time 800, :index 4}`,
			"T0 at 1 2:\nT1 at 3 4:\n",
		},
		"a 0 that nobody writes is the initial version": {
			`{:type :ok, :value [[:r 1 0]]}`,
			"T0: read 1 initial\n",
		},
		"a number and a string are different keys": {
			`{:type :ok, :value [[:w 1 5] [:w "1" 5]]}`,
			"T0: write 1 5, write \"1 (key 2)\" 5\n",
		},
		"an empty list is a list": {
			`{:type :ok, :value [[:r 1 nil]]} {:type :ok, :value [[:append 1 5]]} {:type :ok :value nil}`,
			"T0: list 1 []\nT1: append 1 5\nT2:\n",
		},
	} {
		h, err := Read("f", strings.NewReader(c.edn))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		_, got, _ := strings.Cut(text(h), "level serializable\n")
		if got != c.want {
			t.Errorf("%s: read\n%swant\n%s", name, got, c.want)
		}
	}
}

func TestEDNMistakes(t *testing.T) {
	for input, want := range map[string]string{
		`{:type :ok, :value [[:append 1 2]]`:    `f:1:1: missing '}' for the bracket that opens here`,
		`{:type :ok, :value [[:append 1 2]}`:    `f:1:34: expected ']', found '}'`,
		`[{:type :ok, :value []}`:               `f:1:24: the file ends inside a vector`,
		`{:type :ok}]`:                          `f:1:12: unmatched closing ']'`,
		`{:type}`:                               `f:1:1: a map key has no value`,
		"{}":                                    `f:1:1: an operation has no :type`,
		"{:type :ok}\n{:type :okay}":            `f:2:8: type :okay`,
		"[\n 17]":                               `f:2:2: expected an operation`,
		`{:type :ok, :value 7}`:                 `f:1:20: expected the operations of a transaction`,
		`{:type :ok, :value [7]}`:               `f:1:21: expected an operation such as`,
		`{:type :ok, :value [[:cas 1 2]]}`:      `f:1:22: expected :append, :w or :r`,
		`{:type :ok, :value [[:append 1 nil]]}`: `f:1:21: expected a value to write`,
		`{:type :ok, :value [[:append 1 0] [:append 1 0]]}`:        `f:1:1: version 0 of 1 is also written by T0`,
		`{:type :ok, :value [[:append 1 2 3]]}`:                    `f:1:21: expected an operation such as`,
		`{:type :ok, :process :a, :value [[:w 1 2]]}`:              `f:1:1: a transaction's :process is not an integer`,
		`{:type :invoke, :value [[:r 1 nil]]} {:type :ok}`:         `f:1:38: an :ok operation has no :value`,
		"[{\"type\": \"ok\"},\n {\"type\": \"ok\", \"value\": 7}]": `f:2:26: expected the operations of a transaction`,
		`{:type :ok, :value [[:append 1 1.5]]}`:                    `f:1:21: expected a value to write`,
		`{:type :ok, :value [[:append [1] 1]]}`:                    `f:1:30: expected a key`,
		`{:type :ok, :value [[:r 1 {}]]}`:                          `f:1:27: expected a read result`,
		`{:type :ok, :value [[:r 1 [[]]]]}`:                        `f:1:28: expected an element of a list`,
		`{:type :ok, :value [[:append 1 2] [:w 1 3]]}`:             `f:1:1: 1 is used as a list and as a register`,
		`{:type :ok, :value [[:append 1 2] [:append 1 2]]}`:        `f:1:1: version 2 of 1 is also written by T0`,
		`{:type :invoke :process 1} {:type :invoke :process 1}`:    `f:1:28: process 1 invokes a transaction before`,
		`{:type :ok :process -1}`:                                  `f:1:1: process -1: expected a number from 0 to 2147483647`,
		`{:type :invoke :time 5} {:type :ok :time 4}`:              `f:1:25: it completed at 4, before its invocation at 5`,
		`{:type "ok`:             `f:1:8: unterminated string`,
		`{:type #}`:              `f:1:8: "#" is not followed by a set or a tag`,
		`{:type #tag}`:           `f:1:8: tag #tag without a value`,
		`{:type :}`:              `f:1:8: a keyword without a name`,
		`#_`:                     `f:1:1: "#_" is not followed by a value to discard`,
		strings.Repeat("[", 300): `f:1:2: expected an operation`,
	} {
		_, err := Read("f", strings.NewReader(input))
		if err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q:\n got %v\nwant %s", input, err, want)
		}
	}
}

func TestCompletionRepeatsInvocation(t *testing.T) {
	for completion, consistent := range map[string]bool{
		":ok :value [[:w 1 2] [:r 2 [5]]]": true, ":fail :value [[:w 1 2]]": true, ":info :value :timeout": true,
		":ok :value [[:w 1 3] [:r 2 5]]": false, ":ok :value [[:w 1 2] [:r 3 5]]": false, ":ok :value [[:append 1 2] [:r 2 5]]": false,
		":ok :value [[:r 2 5] [:w 1 2]]": false, ":ok :value [[:w 1 2]]": false, ":ok :value []": false,
		":fail :value [[:w 1 3]]": false, ":info :value [[:w 1 2] [:r 2 nil] [:w 2 1]]": false,
	} {
		_, err := Read("f", strings.NewReader("{:type :invoke :value [[:w 1 2] [:r 2 nil]]}\n{:type "+completion+"}"))
		if consistent != (err == nil) || err != nil && !strings.HasPrefix(err.Error(), "f:2:1: these operations are not those that process 0 invoked in line 1") {
			t.Errorf("%s: %v", completion, err)
		}
	}
}

// TestInconsistentOrder has a stale read, which only a real-time or session order can show.
func TestInconsistentOrder(t *testing.T) {
	for _, c := range []struct {
		reader int
		stamps [4]string
		want   Outcome
		reason string
	}{
		{2, [4]string{":index 1", ":index 2", ":index 1", ":index 2"}, Undecided, "line 3 repeats :index 1 of line 1"},
		{1, [4]string{":index 1", ":index 2", ":index 1", ":index 2"}, Violated, ""},
		{2, [4]string{":index 1 :time 5", ":index 2 :time 6", ":index 1 :time 6", ":index 2 :time 7"}, Undecided, "repeats :index"},
		{2, [4]string{":index 1 :time 5", ":index 2 :time 6", ":index 1 :time 7", ":index 2 :time 8"}, Violated, ""},
		{2, [4]string{":index 1", ":index 2", ":index 1", ""}, Undecided, "repeats :index"},
		{1, [4]string{":time 1", ":time 3", ":time 2", ":time 4"}, Violated, ""},
		{2, [4]string{":time 1", ":time 3", ":time 2", ":time 4"}, Kept, ""},
	} {
		h, err := Read("f", strings.NewReader(fmt.Sprintf(`{:type :invoke :process 1 :value [[:w 1 2]] %s}
			{:type :ok :process 1 :value [[:w 1 2]] %s}
			{:type :invoke :process %[5]d :value [[:r 1 nil]] %[3]s}
			{:type :ok :process %[5]d :value [[:r 1 nil]] %[4]s}`, c.stamps[0], c.stamps[1], c.stamps[2], c.stamps[3], c.reader)))
		if err != nil {
			t.Fatal(err)
		}
		v := check(t, h)
		j := v.Judge(Model{Serializable, RealTimeOrder})
		if j.Outcome != c.want || !strings.Contains(j.Reason, c.reason) ||
			(h.noRealTime == "" && v.holds(Serializable, true)) != (c.want == Kept) || !v.holds(Serializable, false) {
			t.Errorf("%+v: %+v", c, j)
		}
	}
}

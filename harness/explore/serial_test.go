package explore

import (
	"testing"

	"xidlab/core"
	"xidlab/internal/follow"
	"xidlab/internal/sched"
)

// TestSerialAnswers changes an answer of the last thread's last operation, and
// has the judge say whether a manager might have given it.
func TestSerialAnswers(t *testing.T) {
	const (
		skew  = "x=Begin y=Begin BeginSerializable(x) BeginSerializable(y) RecordRead(x, a[1]) RecordRead(y, a[2]) CommitSerializable(x, a[2]); "
		near  = "i=Begin p=Begin o=Begin BeginSerializable(i) BeginSerializable(p) BeginSerializable(o) RecordRead(i, a[1]) RecordRead(p, a[2]) CommitSerializable(i, a[3]) CommitSerializable(o, a[2]); "
		far   = "i=Begin p=Begin o=Begin z=Begin BeginSerializable(i) BeginSerializable(p) BeginSerializable(o) RecordRead(i, a[1]) RecordRead(p, a[2]) CommitSerializable(i, a[3]) BeginSerializable(z) CommitSerializable(o, a[2]); "
		many  = "x=Begin y=Begin BeginSerializable(x) BeginSerializable(y) RecordRead(x, a[1]) RecordRead(y, a[3]) RecordRead(y, a[4]) CommitSerializable(x, a[2]); "
		waits = "w=Begin x=Begin Rollback(w) BeginSerializable(x) PruneAborted; "
	)
	refuse := func(in, pivot, out core.Xid, inKey, outKey string) func(*follow.Answer, core.Xid) {
		return func(a *follow.Answer, x core.Xid) {
			*a = follow.Answer{Refused: follow.Refusal{Kind: follow.Serialization}, Why: &core.SerializationError{Xid: x, In: in, Pivot: pivot, Out: out, InKey: inKey, OutKey: outKey}}
		}
	}
	accept := func(a *follow.Answer, _ core.Xid) { *a = follow.Answer{} }
	say := func(yes bool) func(*follow.Answer, core.Xid) {
		return func(a *follow.Answer, _ core.Xid) { a.Yes = yes }
	}
	status := func(s core.Status) func(*follow.Answer, core.Xid) {
		return func(a *follow.Answer, _ core.Xid) { a.Status = s }
	}
	misuse := func(k follow.ErrorKind, x core.Xid, s core.Status) func(*follow.Answer, core.Xid) {
		return func(a *follow.Answer, _ core.Xid) {
			*a = follow.Answer{Refused: follow.Refusal{Kind: k, Xid: x, Status: s}}
		}
	}
	for _, c := range []struct {
		what, text string
		change     func(a *follow.Answer, x core.Xid)
		right      bool
	}{
		{"a refusal", skew + "CommitSerializable(y, a[1])", refuse(1, 2, 1, "a[1]", "a[2]"), true},
		{"what must be refused is not", skew + "CommitSerializable(y, a[1])", accept, false},
		{"the refusal names another key", skew + "CommitSerializable(y, a[1])", refuse(1, 2, 1, "a[1]", "a[3]"), false},
		{"the refusal names no key", skew + "CommitSerializable(y, a[1])", refuse(1, 2, 1, "", "a[2]"), false},
		{"the refusal names one that is not in it", skew + "CommitSerializable(y, a[1])", refuse(2, 1, 2, "a[2]", "a[1]"), false},
		{"one conflict is refused", skew + "CommitSerializable(y, a[3])", refuse(1, 2, 1, "a[3]", "a[2]"), false},
		{"commits of nearly the same time", near + "CommitSerializable(p, a[1])", refuse(1, 2, 3, "a[1]", "a[2]"), true},
		{"the same, not refused", near + "CommitSerializable(p, a[1])", accept, true},
		{"commits far apart", far + "CommitSerializable(p, a[1])", refuse(1, 2, 3, "a[1]", "a[2]"), false},
		{"many reads as one of the whole", many + "CommitSerializable(y, a[1])", refuse(1, 2, 1, "a[1]", "a"), true},
		{"one read as one of the whole", many + "CommitSerializable(y, a[5])", refuse(1, 2, 1, "a[5]", "a"), false},
		{"danger is denied", skew + "WouldBeDangerous(y, a[1])", say(false), false},
		{"danger where there is none", skew + "WouldBeDangerous(y, a[3])", say(true), false},
		{"danger where there may be", near + "WouldBeDangerous(p, a[1])", say(true), true},
		{"none where there may be", near + "WouldBeDangerous(p, a[1])", say(false), true},
		{"a whole scope is written", skew + "CommitSerializable(y, v[t/*])", misuse(follow.WholeScope, 2, core.Active), true},
		{"a whole scope is written, and that is all right", skew + "CommitSerializable(y, v[t/*])", accept, false},
		{"of two reasons the one", skew + "CommitSerializable(y, v[t/*], x)", misuse(follow.WholeScope, 2, core.Active), true},
		{"of two reasons the other", skew + "CommitSerializable(y, v[t/*], x)", misuse(follow.NotActive, 1, core.Committed), true},
		{"a reason that is none", skew + "CommitSerializable(y, a[3])", misuse(follow.WholeScope, 2, core.Active), false},
		{"one that is not registered", skew + "CommitSerializable(x, a[1])", misuse(follow.NotRegistered, 1, core.Committed), true},
		{"another's reason", skew + "CommitSerializable(x, a[1])", misuse(follow.NotRegistered, 2, core.Active), false},
		{"the protection ends with the transaction", waits + "Rollback(x) || Status(w)", status(core.Committed), true},
		{"the protection ends a little later", waits + "Rollback(x) || Status(w)", status(core.Aborted), true},
		{"the protection stays", waits + "Rollback(x) Status(w)", status(core.Aborted), false},
		{"the protection ends too early", waits + "Commit(x) || Status(w)", status(core.Committed), false},
	} {
		s, err := parse(c.text)
		if err != nil {
			t.Fatal(err)
		}
		k := newChecker(newClient(s, newToy(none)))
		x := sched.Replay(k.c.start, nil, nil)
		k.c.finish()
		last := len(k.c.threads) - 1
		st := s.stepsOfThreads()[last]
		c.change(&k.c.threads[last], st.with(k.c.xids).Xid())
		k.c.final = nil
		j := newJudge(k.c)
		k.intervals(x)
		nodes := []*node{j.nodes[0]}
		for p := range k.called { // one after the other, or all at once
			calls := uint64(1) << p
			if len(s.threads) > 1 {
				calls, p = 1<<len(k.called)-1, last
			}
			nodes = j.closure(nodes, calls, false, p)
		}
		if got := len(nodes) > 0; got != c.right {
			t.Errorf("%s: %s -> %s: it may be so: %v, want %v", c.what, c.text, k.c.threads[last].Text(st.Op), got, c.right)
		}
	}
}

// TestAnomaly has histories with a cycle and without; nobody refuses.
func TestAnomaly(t *testing.T) {
	for _, c := range []struct {
		text  string
		cycle int // its length
	}{
		{"x=Begin y=Begin BeginSerializable(x) BeginSerializable(y) RecordRead(x, a[1]) RecordRead(y, a[2]) CommitSerializable(x, a[2]) CommitSerializable(y, a[1])", 2},
		{"x=Begin y=Begin BeginSerializable(x) BeginSerializable(y) RecordRead(x, a[1]) RecordRead(y, a[2]) CommitSerializable(x, a[2]) Rollback(y)", 0},
		{"x=Begin y=Begin BeginSerializable(x) RecordRead(x, a[1]) CommitSerializable(x, a[2]) BeginSerializable(y) RecordRead(y, a[2]) CommitSerializable(y, a[1])", 0},
		{"x=Begin y=Begin BeginSerializable(x) BeginSerializable(y) RecordCollectionRead(x, a) RecordRead(y, a[1]) CommitSerializable(x, a[1]) CommitSerializable(y, a[2])", 2},
		{"x=Begin y=Begin BeginSerializable(x) BeginSerializable(y) RecordVaultRead(x, v[-/*]) RecordVaultRead(y, v[-/k]) CommitSerializable(x, v[-/k]) CommitSerializable(y, v[-/l])", 2},
		{"x=Begin y=Begin BeginSerializable(x) BeginSerializable(y) RecordVaultRead(x, v[t/*]) RecordVaultRead(y, v[-/k]) CommitSerializable(x, v[-/k]) CommitSerializable(y, v[-/l])", 0},
		{"p=Begin o=Begin i=Begin BeginSerializable(p) RecordRead(p, a[2]) BeginSerializable(o) CommitSerializable(o, a[2]) BeginSerializable(i) RecordRead(i, a[2]) RecordRead(i, a[1]) CommitSerializable(i) CommitSerializable(p, a[1])", 3},
	} {
		s, err := parse(c.text)
		if err != nil {
			t.Fatal(err)
		}
		k := newClient(s, newToy(neverRefuses))
		sched.Replay(k.start, nil, nil)
		k.finish()
		cycle := k.anomaly()
		if len(cycle) != c.cycle {
			t.Errorf("%s: cycle %q, want %d", c.text, cycle, c.cycle)
		}
		t.Log(cycle)
	}
}

func TestParseKeys(t *testing.T) {
	for _, text := range []string{
		"x=Begin; RecordRead(x, a)", "x=Begin; RecordRead(x, v[t/k])", "x=Begin; RecordRead(x, a[b])", "x=Begin; RecordRead(x, [1])",
		"x=Begin; RecordCollectionRead(x, a[1])", "x=Begin; RecordVaultRead(x, a[1])", "x=Begin; RecordVaultRead(x, v[t/)", "x=Begin; RecordVaultRead(x, v[/k])",
		"x=Begin; RecordVaultRead(x, v[t/])", "x=Begin; CommitSerializable(x, a)", "x=Begin; WouldBeDangerous(x, x)", "CommitSerializable(a[1])",
	} {
		if _, err := parse(text); err == nil {
			t.Errorf("%q is no program", text)
		}
	}
}

package progen

import (
	"regexp"
	"slices"
	"strings"
)

var writtenCall = regexp.MustCompile(`(?:(\w+)=)?(?:(\w+)\.)?(\w+)(?:\(([^)]*)\))?`)

var endings = map[string]string{"Commit": "C", "Rollback": "A", "Release": "E", "Close": "X"}

var needNoSession = []string{"Includes", "Scan", "OldestRequired", "OldestCSN", "GuardCSNs"}

// InSessions returns the race of a written program in the calls of a manager with only sessions. For example,
//
//	w=c.Retain c.Release(w); g=c.Retain || AllocateCommitted OldestRequired
//
// gets a second session, which begins and commits. A call without a counterpart, such as Pin, is left out. So is one
// that would use the session of another thread. whole reports that there was no such call. The result is "" if the
// program needs no translation, or if only one of its threads is left.
func InSessions(text string) (_ string, whole bool) {
	parts := strings.Split(text, ";")
	if len(parts) == 1 {
		parts = []string{"", text}
	}
	t := &translator{text: text, named: map[string]string{}, threads: map[string]int{}}
	setup, shared := t.translate(parts[0]), slices.Clip(t.xids)
	all, written := shared, strings.Split(parts[1], "||")
	var threads []string
	for i, calls := range written {
		t.thread, t.xids = i+1, shared
		if calls := t.translate(calls); calls != "" {
			all, threads = append(all, t.xids[len(shared):]...), append(threads, calls)
		}
	}
	t.thread, t.xids = 0, all
	end := t.translate(strings.Join(parts[2:], ""))
	if !t.plain || len(threads) < min(len(written), 2) {
		return "", false
	}
	return setup + "; " + strings.Join(threads, " || ") + "; " + strings.TrimSpace(end+" "+t.end()), !t.partial
}

type translator struct {
	sessionScript
	text    string
	thread  int               // 0 in the setup and in the end
	named   map[string]string // the new name of each variable
	threads map[string]int    // that use the sessions

	plain, partial bool // the program has a plain call; a call was left out
}

func (t *translator) translate(calls string) string {
	for _, m := range writtenCall.FindAllStringSubmatch(calls, -1) {
		result, session, operation := m[1], m[2], m[3]
		first, second, _ := strings.Cut(strings.ReplaceAll(m[4], " ", ""), ",")
		first, second = t.named[first], t.named[second]
		calls := len(t.calls)
		t.plain = t.plain || session == "" && !slices.Contains(needNoSession, operation)
		switch operation {
		case "Begin", "AllocateCommitted":
			if session = t.find(session, "", "B"); session != "" {
				t.named[result] = t.xids[len(t.xids)-1]
			}
			if operation == "AllocateCommitted" && session != "" {
				t.run(session + "C")
			}
		case "Snapshot", "Retain": // a guard has an owner only in the session of that transaction
			if session = t.find(session, first, "R"); session != "" {
				t.named[result] = t.sessions[session[0]-'a'].guard
			}
		case "Commit", "Rollback", "Release", "Close":
			if first != "" {
				t.find("", first, endings[operation])
			}
		case "Includes", "Scan":
			if first != "" && second != "" && t.find("", first, "") != "" {
				t.calls = append(t.calls, operation+"("+first+","+second+")")
			}
		case "Status": // only a new snapshot can tell whether the xid has committed
			if first != "" {
				session = t.find("", "", "R")
			}
			if session != "" {
				t.calls = append(t.calls, "Includes("+t.sessions[session[0]-'a'].guard+","+first+")")
				t.run(session + "E")
			}
		case "OldestRequired", "OldestActive", "PruneAborted": // the adapter for xids prunes in its horizon
			t.run("zH")
		case "OldestCSN", "GuardCSNs":
			t.calls = append(t.calls, operation)
		}
		t.partial = t.partial || len(t.calls) == calls || operation == "PruneAborted"
	}
	return t.take()
}

// find runs a script in a session that the current thread may use, and returns that session or "". It is the named
// one, or else the one that has the variable, or else a free one. The setup gives each variable a session of its own,
// because it does not know which thread will need it.
func (t *translator) find(name, variable, script string) string {
	for i, s := range t.sessions[:len(t.sessions)-1] { // the last one is for the end
		session := string(rune('a' + i))
		idle, user := s.xid == "" && s.guard == "", t.threads[session]
		taken := strings.Contains(t.text, session+".") || !idle && (user == 0 || t.thread == 0)
		switch {
		case name != "" && session != name, name == "" && variable != "" && variable != s.xid && variable != s.guard:
		case name == "" && variable == "" && taken:
		case t.thread != 0 && user != 0 && user != t.thread:
		case t.run(session + script):
			t.threads[session] = max(user, t.thread)
			return session
		}
	}
	if script == "R" && name == "" && variable != "" {
		return t.find("", "", script)
	}
	return ""
}

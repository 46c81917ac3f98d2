package progen

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// This file has the families for a manager with only sessions. They are written as scripts. Each word of a script
// is the name of a session, followed by one letter for each call:
//
//	B Begin    C Commit    A Rollback    R Retain    E Release    X Close    H Horizon    L GuardCSNs
//	Q asks the session's guard about every transaction that its thread can name
//
// So the setup "cB" with the threads "cC" and "dRQ" becomes x1=c.Begin; c.Commit(x1) || g2=d.Retain Includes(g2,x1).

// Sessions c and d belong to the two threads, and e belongs to neither.
var (
	sessionStates = []string{
		"",
		"cB",
		"cB dB",
		"eBC cR",
		"cR eBC",
		"eBC cR dR",
		"cR eBC dR",
		"cR dB",
		"cBR dBR",
		"cBRCE dBRCE eHR cB",
		"eB cR dBC",
	}
	sessionTurns = strings.Fields("B BC C CRQ A RQ RE E ERQ X H")

	stalledCalls = strings.Fields("B BC C RQ E X H")
	busyTurns    = strings.Fields("BCH CH BCRQH CRQH BCREH RBCH RCH EBCH CERQH BCBCH")
)

func sessionPairs(uint64) []string  { return besideEachOther(sessionTurns, sessionTurns) }
func sessionRounds(uint64) []string { return besideEachOther(stalledCalls, busyTurns) }

// besideEachOther returns the valid programs in which c makes the calls of one list, and d those of the other.
func besideEachOther(first, second []string) (texts []string) {
	for _, setup := range sessionStates {
		for _, a := range first {
			for _, b := range second {
				if text, ok := sessionProgram(setup, "c"+a, "d"+b); ok {
					texts = append(texts, text)
				}
			}
		}
	}
	return texts
}

var sessionCrowds = [][]string{
	{"aB bB cB", "aC", "bC", "cC"},
	{"aB bB cB", "aC", "bC", "cCRQ"},
	{"aB bB cB dB", "aC", "bC", "cC", "dC"},
	{"aB bB cB dB", "aC", "bC", "cA", "dA"},
	{"aB bB cB", "aC", "bC", "cC", "dRQ"},
	{"aB bB", "aC", "bC", "cRQ", "dH"},
	{"aB", "aC", "bRQ", "cRQ", "dRQ"},
	{"aB", "aCH", "bRE", "cRE", "dRQ"},
	{"aR bR eBC cR", "aE", "bE", "cE", "dRH"},
	{"", "aBRCEBRC", "bBRCEBRC", "cBRCEH"},
	{"", "a" + strings.Repeat("BC", 20)},
	{"", "a" + strings.Repeat("RE", 20)},
}

func sessionQueues(uint64) (texts []string) {
	for _, crowd := range sessionCrowds {
		text, _ := sessionProgram(crowd[0], crowd[1:]...) // a test parses every program
		texts = append(texts, text)
	}
	return texts
}

// sessionSequences lets only some of the sessions write, so that an engine with one writer runs some programs.
func sessionSequences(seed uint64) (texts []string) {
	for i := range sequenceCount {
		rng, p := rand.New(rand.NewPCG(seed, uint64(i))), new(sessionScript)
		writers, sessions := 1+i%4, 4+rng.IntN(3)
		for len(p.calls) < 2*sequenceSteps {
			n, words := rng.IntN(sessions), []string{"R", "R", "Q", "QE", "H", "B", "B", "C", "C", "BC", "A"}
			if n >= writers {
				words = words[:5]
			}
			p.run(string(rune('a'+n)) + words[rng.IntN(len(words))]) // an invalid call adds nothing
		}
		texts = append(texts, p.take()+"; OldestRequired; "+p.end())
	}
	return texts
}

// sessionProgram reports false if a script misuses a session.
func sessionProgram(setup string, threads ...string) (text string, ok bool) {
	p := new(sessionScript)
	ok = p.run(setup)
	text, shared := p.take(), slices.Clip(p.xids)
	all, texts := shared, []string(nil)
	for _, script := range threads {
		p.xids = shared
		ok = p.run(script) && ok
		all, texts = append(all, p.xids[len(shared):]...), append(texts, p.take())
	}
	p.xids = all
	return text + "; " + strings.Join(texts, " || ") + "; " + p.end(), ok
}

// A sessionScript turns scripts into calls.
type sessionScript struct {
	calls, xids []string
	names       int
	sessions    [26]struct {
		xid, guard string
		closed     bool
	}
}

// end returns the calls that expose a wrong state. A new guard must see all commits. Each guard must keep
// the horizon below a later commit, also when the other guards are gone.
func (p *sessionScript) end() string {
	each := func(call string) {
		for n := range p.sessions {
			p.run(string(rune('a'+n)) + call) // it adds nothing where the call is invalid
		}
	}
	p.run("zHRQE")
	each("C")
	p.run("zBCRQE")
	for n := range p.sessions {
		if p.sessions[n].guard != "" {
			p.run("zH")
			each("Q")
			p.run(string(rune('a'+n)) + "E")
		}
	}
	return p.take()
}

func (p *sessionScript) take() string {
	text := strings.Join(p.calls, " ")
	p.calls = nil
	return text
}

// run adds the calls of a script up to the first invalid one, and reports whether all were valid.
func (p *sessionScript) run(script string) bool {
	for word := range strings.FieldsSeq(script) {
		for _, call := range word[1:] {
			if !p.call(word[:1], call) {
				return false
			}
		}
	}
	return true
}

func (p *sessionScript) call(session string, call rune) (valid bool) {
	const mostAsked = 6
	s := &p.sessions[session[0]-'a']
	add := func(result, method, arg string) { p.calls = append(p.calls, result+session+"."+method+"("+arg+")") }
	name := func(prefix string) string { p.names++; return fmt.Sprint(prefix, p.names) }
	switch {
	case call == 'H':
		p.calls = append(p.calls, "OldestRequired")
	case call == 'L':
		p.calls = append(p.calls, "GuardCSNs")
	case s.closed:
		return false
	case call == 'B' && s.xid == "":
		s.xid = name("x")
		p.xids = append(p.xids, s.xid)
		add(s.xid+"=", "Begin", "")
	case (call == 'C' || call == 'A') && s.xid != "":
		add("", map[rune]string{'C': "Commit", 'A': "Rollback"}[call], s.xid)
		s.xid = ""
	case call == 'R' && s.guard == "":
		s.guard = name("g")
		add(s.guard+"=", "Retain", s.xid)
	case (call == 'E' || call == 'X' && s.xid == "") && s.guard != "":
		add("", map[rune]string{'E': "Release", 'X': "Close"}[call], s.guard)
		s.guard, s.closed = "", call == 'X'
	case call == 'Q' && s.guard != "":
		for _, x := range p.xids[max(len(p.xids)-mostAsked, 0):] {
			p.calls = append(p.calls, "Includes("+s.guard+","+x+")")
		}
	default:
		return false
	}
	return true
}

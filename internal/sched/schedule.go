package sched

import (
	"fmt"
	"strconv"
	"strings"
)

// A Decision is what the scheduler decided at one point of an execution: which
// thread makes the next access, or which alternative a [Choose] took.
type Decision struct {
	Choice bool
	N      int  // the thread, or the alternative
	Flush  bool // the thread's oldest buffered store reaches memory
}

func (d Decision) letter() rune {
	if d.Flush {
		return rune('a' + d.N)
	}
	return rune('A' + d.N)
}

// access is the decision of a letter for which isThread holds.
func access(c byte) Decision {
	if c >= 'a' {
		return Decision{N: int(c - 'a'), Flush: true}
	}
	return Decision{N: int(c - 'A')}
}

// A Schedule is all decisions of an execution, in order. Its text is a letter
// for each access, A for the first thread, and #n for each choice; a number
// before a letter repeats it: "3A2B#1A". A lower-case letter is a flush of that
// thread's store buffer.
type Schedule []Decision

// mostRepeats is the largest number before a letter: a text of some bytes is not to fill
// the memory.
const mostRepeats = 1_000_000

func (s Schedule) String() string {
	var b strings.Builder
	for i := 0; i < len(s); {
		n := 1
		for !s[i].Choice && n < mostRepeats && i+n < len(s) && s[i+n] == s[i] {
			n++
		}
		switch {
		case s[i].Choice:
			fmt.Fprintf(&b, "#%d.", s[i].N)
		case n > 1:
			fmt.Fprintf(&b, "%d%c", n, s[i].letter())
		default:
			fmt.Fprintf(&b, "%c", s[i].letter())
		}
		i += n
	}
	return b.String()
}

// ParseSchedule reads the text of a Schedule.
func ParseSchedule(text string) (Schedule, error) {
	var s Schedule
	for i := 0; i < len(text); {
		bad := func(what string) (Schedule, error) {
			return nil, fmt.Errorf("schedule, at character %d (%q): %s", i+1, text[i:min(i+8, len(text))], what)
		}
		c := text[i]
		switch {
		case c == '#':
			digits, _, ok := strings.Cut(text[i+1:], ".")
			n, err := strconv.Atoi(digits)
			if !ok || err != nil || n < 0 || n >= maxChoices {
				return bad("a choice is written as #, a number and a dot")
			}
			s = append(s, Decision{Choice: true, N: n})
			i += 2 + len(digits)
		case '0' <= c && c <= '9':
			digits := text[i:]
			if end := strings.IndexFunc(digits, func(r rune) bool { return r < '0' || r > '9' }); end >= 0 {
				digits = digits[:end]
			}
			n, err := strconv.Atoi(digits)
			at := i + len(digits)
			if err != nil || n < 1 || n > mostRepeats || len(s)+n > 8*mostRepeats || at == len(text) || !isThread(text[at]) {
				return bad("a repeat count must be at most a million and be followed by a thread letter, and the limit of all steps is 8 million")
			}
			for range n {
				s = append(s, access(text[at]))
			}
			i = at + 1
		case isThread(c):
			s = append(s, access(c))
			i++
		default:
			return bad(fmt.Sprintf("threads are the letters A to %c", 'A'+maxActors-1))
		}
	}
	return s, nil
}

func isThread(c byte) bool { return 'A' <= c && c < 'A'+maxActors || 'a' <= c && c < 'a'+MaxThreads }

package coretest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/core"
)

// A lagging horizon of a [core.SessionManager] that has stalled gets furtherTime to catch up. The first
// mostFurther commits in that time run without a pause.
const mostFurther, furtherTime = 1 << 20, 10 * time.Second

// mixTime ends the transactions of one mix early, so that slow commits do not exceed the timeout of a check.
const mixTime = 4 * time.Second

var mixWords = map[mix]string{
	guardedCommits: "commit beside an open reader", commitsOnly: "only commit", abortsOnly: "only abort",
	readersOnly: "only read",
}

// await runs transactions of a mix in the first session until the horizon passes a mark. A declared lag is only a
// warning, as long as further commits move the horizon. The manager of the trial must be trial.m.
func (m *markTrial) await(mark core.Xid, each mix) {
	if m.behind != "" {
		return
	}
	n, passed := m.passes(mark, each)
	if passed {
		return
	}
	m.askAll()
	stall := fmt.Sprintf("the horizon has not passed the mark %s within %d transactions that call only %s",
		name(mark), n, each)
	if !core.HorizonLags(m.manager) {
		m.failLater(stall)
		return
	}
	further, passed := m.drive(mark)
	switch m.askAll(); {
	case passed:
		m.stalls, m.further = append(m.stalls, mixWords[each]), max(m.further, further)
	case further < core.MaxHorizonLag:
		m.warn(fmt.Sprintf("the horizon stayed behind for %d commits, and there was no time for more, "+
			"so the checks may not have tested it; shorten the lag", further))
	default:
		m.failLater(fmt.Sprintf("%s, nor after %v with %d further commits; too low: look for a reader that is still "+
			"counted, or shorten the lag so that the checks can test the horizon", stall, furtherTime, further))
	}
}

// passes gives the horizon what [core.MaxHorizonLag] allows, and returns the number of transactions. It waits for
// background work only until the first stall.
func (m *markTrial) passes(mark core.Xid, each mix) (n int, ok bool) {
	c, slept, began := m.clients[0], time.Duration(0), time.Now()
	for ; m.horizon() <= mark; n++ {
		if n >= core.MaxHorizonLag {
			if slept += lagPoll; slept > lagGrace || len(m.stalls) > 0 {
				return n, false
			}
			time.Sleep(lagPoll)
		} else if core.HorizonLags(m.manager) && time.Since(began) > mixTime {
			return n, false
		}
		guards := each == guardedCommits || each == readersOnly
		if each != readersOnly {
			m.begin(c)
		}
		if guards {
			m.retain(c)
		}
		if each == abortsOnly {
			m.rollback(c)
		} else if each != readersOnly {
			m.commit(c)
		}
		if guards {
			m.release(c)
		}
	}
	return n, true
}

// drive makes guarded commits until the horizon passes a mark, and returns their number. They write no rows, to
// save memory.
func (m *markTrial) drive(mark core.Xid) (n int, ok bool) {
	s, began := core.Open(m.m), time.Now()
	for ; !ok && time.Since(began) < furtherTime; n++ {
		if n >= mostFurther {
			time.Sleep(lagPoll)
		}
		_, refused := s.Begin()
		_, err := s.Retain()
		if err = errors.Join(refused, err, s.Commit(), s.Release()); err != nil {
			m.fail("a further transaction returned the error %v", err)
		}
		ok = m.rows.Horizon() > mark
	}
	s.Close()
	return n, ok
}

func (m *markTrial) warnOfStalls() {
	if len(m.stalls) > 0 && m.behind == "" {
		m.warn(fmt.Sprintf("the horizon stays behind while transactions %s (further commits with a reader until it "+
			"caught up: %d)", strings.Join(slices.Compact(m.stalls), ", or "), m.further))
	}
}

package coretest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"xidlab/core"
)

// A lagging horizon of a [core.SessionManager] that has stalled gets so many further commits, or so much time for them.
const mostFurther, furtherTime = 1 << 20, 10 * time.Second

// await runs transactions of a mix in the first session until the horizon passes a mark. A declared lag is only a
// warning, as long as further commits move the horizon. The manager of the trial must be trial.m.
func (m *markTrial) await(mark core.Xid, each mix) {
	if m.behind != "" || m.passes(mark, each) {
		return
	}
	m.askAll()
	stall := fmt.Sprintf("the horizon has not passed the mark %s within core.MaxHorizonLag transactions "+
		"that call only %s", name(mark), each)
	switch {
	case !core.HorizonLags(m.manager):
		m.failLater(stall)
	case !m.drive(mark):
		m.failLater(stall + ", nor after further commits; too low: " +
			"look for a reader that is still counted, or shorten the lag")
	case !slices.Contains(m.stalls, string(each)):
		m.stalls = append(m.stalls, string(each))
	}
}

// passes gives the horizon what [core.MaxHorizonLag] allows. It waits for background work only until the first stall.
func (m *markTrial) passes(mark core.Xid, each mix) bool {
	c, slept := m.clients[0], time.Duration(0)
	for n := 0; m.horizon() <= mark; n++ {
		if n >= core.MaxHorizonLag {
			if slept += lagPoll; slept > lagGrace || len(m.stalls) > 0 {
				return false
			}
			time.Sleep(lagPoll)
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
	return true
}

// drive reports whether further guarded commits move the horizon past a mark. They write no rows, to save memory.
func (m *markTrial) drive(mark core.Xid) bool {
	s, began := core.Open(m.m), time.Now()
	defer s.Close()
	for n := 1; n <= mostFurther && time.Since(began) < furtherTime; n++ {
		_, refused := s.Begin()
		_, err := s.Retain()
		if err = errors.Join(refused, err, s.Commit(), s.Release()); err != nil {
			m.fail("a further transaction returned the error %v", err)
		}
		if m.rows.Horizon() > mark {
			m.further = max(m.further, n)
			return true
		}
	}
	return false
}

func (m *markTrial) warnOfStalls() {
	if len(m.stalls) > 0 && m.behind == "" {
		m.warn(fmt.Sprintf("the horizon stalls during %d transactions that call only %s "+
			"(further guarded commits until it catches up: %d)",
			core.MaxHorizonLag, strings.Join(m.stalls, ", or only "), m.further))
	}
}

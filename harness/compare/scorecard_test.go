package compare

import (
	"testing"

	"xidlab/internal/test/scorecardtest"
)

func TestScorecardRowsAreNotMissingFromOlderRuns(t *testing.T) {
	old, newer := scorecardtest.Run(scorecardtest.Three()...), scorecardtest.Run(scorecardtest.Three()...)
	newer.Rows = append(newer.Rows, scorecardtest.Row("epoch", "old-rows", 2, 9, 1))
	for _, old.Scorecard = range []bool{false, true} {
		c, err := Runs(old, newer, Options{Confidence: 0.95, Margin: 0.05})
		if err != nil || (len(c.OnlyB) > 0) != old.Scorecard {
			t.Errorf("with a scorecard on both sides %v: %+v, %v", old.Scorecard, c, err)
		}
	}
}

func TestSessionRowsAreNotMissingFromOlderScorecards(t *testing.T) {
	old, newer := scorecardtest.Run(scorecardtest.Three()...), scorecardtest.Run(scorecardtest.Three()...)
	newer.Rows = append(newer.Rows, scorecardtest.Row("epoch", "session-txn", 2, 9, 1))
	if c, err := Runs(old, newer, Options{Confidence: 0.95, Margin: 0.05}); err != nil || !old.Scorecard || len(c.OnlyB) > 0 {
		t.Errorf("%+v, %v", c, err)
	}
}

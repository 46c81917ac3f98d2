//go:build sim

package cli_test

import (
	"path/filepath"
	"testing"
)

func TestOutsideVariantsInWorkers(t *testing.T) {
	dir := t.TempDir()
	expect(t, "explore", 2, `^xbench explore: variant "plain" .* cannot see .*\n$`)
	expect(t, "explore -variant mine,lossy -program snapshot -progress=false -processes 2 -budget 1h -o "+dir, 1, `1 of 2 searches found a violation`)
	expect(t, "explore -replay "+filepath.Join(dir, "lossy-snapshot.json"), 1, `snapshot on lossy: not linearizable`)
}

func TestSkippedAndUndecidedSearches(t *testing.T) {
	explore := "explore -variant lossy -progress=false -processes 3 -budget 1h -o " + t.TempDir() + " -program "
	expect(t, explore+"snapshot,key", 1, `1 of 1 searches found a violation`)
	expect(t, explore+"key", 2, `no verdict: every chosen program needs a capability that the manager lacks`)
	expect(t, explore+"Status(1099511627776)", 2, `xbench explore: .*no verdict: .*\nNO VERDICT: .*\n$`)
	expect(t, "explore -variant lossy -starvation", 0, `lossy: skipped .*: CommitGroup, Wait, Retain, `)
}

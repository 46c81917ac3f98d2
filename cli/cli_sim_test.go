//go:build sim

package cli_test

import (
	"path/filepath"
	"testing"
)

func TestOutsideVariantsInWorkers(t *testing.T) {
	dir := t.TempDir()
	expect(t, "explore", 2, `^xbench explore: variant "plain" .* cannot see .*\n$`)
	expect(t, "explore -variant mine,lossy -program snapshot -progress=false -processes 2 -budget 1h -o "+dir, 1, `1 of 2 searches found something wrong`)
	expect(t, "explore -replay "+filepath.Join(dir, "lossy-snapshot.json"), 1, `snapshot on lossy: not linearizable`)
}

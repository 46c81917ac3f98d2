package experiment

import (
	"encoding/json"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
)

func TestReleasedFilesOpenWhole(t *testing.T) {
	for i, release := range strings.Fields("8fed4c3 90c6cc2 59fa929 9177428 088adb4e e7292471 a40abbea 5779202a 894b85f9") {
		t.Run(release, func(t *testing.T) {
			testfile.Unpack(t, "../../../../cli/internal/compat/testdata/"+release+".zip")
			s, err := LoadState("gate-state.json")
			if err != nil || s == nil {
				t.Fatalf("the state was not read: %v", err)
			}
			testfile.Holds(t, s, testfile.Read(t, "gate-state.json"))

			var r Result
			stored := testfile.Read(t, "gate-result.json")
			if err := json.Unmarshal([]byte(stored), &r); err != nil || r.Schema != ResultSchema || r.Verdict != Fail {
				t.Errorf("result %+v, %v", r, err)
			}
			if testfile.Holds(t, r, stored); i >= 2 { // only the first two archives have a self-test
				return
			}
			header, records, err := ReadSelfTest("gate-selftest.jsonl")
			if err != nil {
				t.Fatal(err)
			}
			lines := strings.Split(strings.TrimSpace(testfile.Read(t, "gate-selftest.jsonl")), "\n")
			testfile.Holds(t, header, lines[0])
			testfile.Holds(t, records, "["+strings.Join(lines[1:], ",")+"]")
		})
	}
}

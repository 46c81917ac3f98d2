package repo

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
)

// bareSessions hides every optional method of a design with only sessions.
const bareSessions = `package bare

import "xidlab/core"

type manager struct{ core.SessionManager }

func New(m core.SessionManager) core.Manager { return core.SessionsOnly{Design: manager{m}} }

func (m manager) Open(writeBack func(x, stamp core.Xid)) core.Session {
	return struct{ core.Session }{m.SessionManager.Open(writeBack)}
}
`

// TestAddVariant follows "Add a variant" of CONTRIBUTING.md with the example and with bareSessions. Neither has an
// optional interface. The quick size runs their tests in an overlay. The long size runs all quick tests in a copy of
// the tree.
func TestAddVariant(t *testing.T) {
	testsize.Compiles(t)
	atRoot(t)
	t.Parallel()
	s := besideClone(t)
	s.env = append(s.env, "XIDLAB_LONG=0", "XIDLAB_COMPILE=0")
	if testsize.Long() {
		s.expect(`git -C "$XIDLAB" ls-files -z -co --exclude-standard | tar -c -C "$XIDLAB" --null -T - | tar -x`, 0)
	}
	var changed []string
	register := func(list, name, call, source string, edits ...string) {
		file := "variants/" + name + "/" + name + ".go"
		s.write(file, source, edits...)
		row := fmt.Sprintf(`{Name: %q, Summary: "new", New: func() core.Manager { return %s }},`, name, call)
		s.write(list, strings.TrimSuffix(testfile.Read(t, list), "}\n")+row+"\n}\n",
			`"xidlab/core"`, `"xidlab/core"; "xidlab/variants/`+name+`"`)
		changed = append(changed, file, list)
	}
	register("variants/variants.go", "onelock", "onelock.New()", testfile.Read(t, "example/mine/mine.go"),
		"\npackage mine", "\npackage onelock", `"sync"`, `"xidlab/internal/sync"`)
	register("variants/sessionsonly.go", "bare", "bare.New(hekaton.New())", bareSessions)

	const documented = "Test(Managers|SessionsOnlyConform)/NAME"
	if !strings.Contains(testfile.Read(t, "CONTRIBUTING.md"), "go test ./variants -run '"+documented+"'") {
		t.Errorf("CONTRIBUTING.md does not select the conformance suite with %s", documented)
	}
	suite := strings.Replace(documented, "NAME", "(onelock|bare)", 1)
	passed := []string{"--- PASS: TestManagers/onelock ", "--- PASS: TestSessionsOnlyConform/bare "}
	if testsize.Long() {
		s.expect("go test ./variants -v -run '"+suite+"' && go test ./...", 0, passed...)
		s.expect("go test -tags sim ./variants ./harness/explore/internal/stall ./harness/explore/internal/starvation", 0)
		return
	}
	clone, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	replace := map[string]string{}
	for _, name := range changed {
		replace[filepath.Join(clone, name)] = filepath.Join(s.dir, name)
	}
	overlay, err := json.Marshal(struct{ Replace map[string]string }{replace})
	if err != nil {
		t.Fatal(err)
	}
	s.write("overlay.json", string(overlay))
	s.expect(`go test -C "$XIDLAB" -overlay "$PWD/overlay.json" -vet=off -v ./variants \
		-run '`+suite+`|TestFinishedTransactionIsNoOwner|TestXidsAndBytesOnAnyMachine'`, 0, passed...)
}

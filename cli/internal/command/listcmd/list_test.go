package listcmd

//ci:skip-package race

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"xidlab/cli/internal/command/commandtest"
	"xidlab/internal/exit"
)

func TestCheckFitness(t *testing.T) {
	var out strings.Builder
	inv := commandtest.Invocation(&out, nil)
	inv.TryPins = func([]int) error { return errors.New("no") }
	err := checkFitness(inv, true)
	var list []struct{ Subject, Do string }
	if jsonErr := json.Unmarshal([]byte(out.String()), &list); jsonErr != nil || exit.Code(err) != exit.Environment ||
		len(list) == 0 || list[0].Subject != "pinning" || list[0].Do == "" {
		t.Errorf("%v, %v:\n%s", err, jsonErr, &out)
	}
	inv.Out = commandtest.FullDisk{}
	if err := checkFitness(inv, true); err == nil || !strings.Contains(err.Error(), "disk full") {
		t.Errorf("nobody could read it: %v", err)
	}
}

package benchsource

import (
	"strings"
	"testing"
)

func TestSelectedFunctions(t *testing.T) {
	for _, c := range []struct{ bench, skip, want string }{
		{".", "", "X Y Z"}, {"X/a|Z", "", "X Z"}, {"(X|Y)/Z", "", "X Y"}, {"[/X]", "", "X"}, {`X\|Y`, "", ""},
		{"/a", "X|Y/a", "Y Z"},
	} {
		if got, err := Selected([]string{"X", "Y", "Z"}, c.bench, c.skip); err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%+v: %v, %v", c, got, err)
		}
	}
	if _, err := Selected(nil, ".", "X/("); err == nil || !strings.HasPrefix(err.Error(), "-skip: ") {
		t.Errorf("a bad pattern: %v", err)
	}
}

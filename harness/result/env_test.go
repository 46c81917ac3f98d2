package result

import (
	"reflect"
	"regexp"
	"strings"
	"testing"

	"xidlab/internal/evidence"
	"xidlab/internal/measured"
)

func TestFingerprint(t *testing.T) {
	base := sampleRun().Env
	const known = "amd-epyc-7r13-2cpu-9ebc8456b9" // changes only with Schema: folders of old results keep their names
	if d := base.Differences(base); d != nil {
		t.Errorf("a machine differs from itself: %q", d)
	}
	if got := base.Fingerprint(); got != known {
		t.Errorf("fingerprint %s, want %s", got, known)
	}
	safe := regexp.MustCompile(`^[a-z0-9-]+$`)
	for i := range reflect.TypeFor[evidence.Env]().NumField() {
		e := base
		field := reflect.ValueOf(&e).Elem().Field(i)
		if field.Kind() == reflect.String {
			field.SetString("3/../x é")
		} else {
			field.SetInt(77)
		}
		name := reflect.TypeFor[evidence.Env]().Field(i).Name
		if d := e.Differences(base); len(d) != 1 || !strings.HasPrefix(d[0], reflect.TypeFor[evidence.Env]().Field(i).Tag.Get("json")+": ") {
			t.Errorf("with another %s the machines differ in %q", name, d)
		}
		if e.Fingerprint() == known {
			t.Errorf("the fingerprint does not depend on %s", name)
		}
		if !safe.MatchString(e.Fingerprint()) {
			t.Errorf("with an odd %s the fingerprint is %s", name, e.Fingerprint())
		}
	}
}

// Older files from macOS and Windows do not name the processor.
func TestUnnamedProcessor(t *testing.T) {
	for _, c := range []struct {
		os, kernel string
		same       bool
	}{
		{"darwin", evidence.Unknown, true},
		{"windows", evidence.Unknown, true},
		{"windows", "6.1.0", false}, // an older release under Wine
		{"linux", evidence.Unknown, false},
	} {
		env := func(cpu string) evidence.Env { return evidence.Env{OS: c.os, Kernel: c.kernel, CPU: cpu} }
		old, named := env(evidence.Unknown), env("Apple M1")
		for what, same := range map[string]bool{
			"fingerprint":         old.Fingerprint() == named.Fingerprint(),
			"old against new":     old.Differences(named) == nil,
			"new against old":     named.Differences(old) == nil,
			"lines for benchstat": reflect.DeepEqual(benchConfig(&measured.Run{Env: old}), benchConfig(&measured.Run{Env: named})),
		} {
			if same != c.same {
				t.Errorf("%s with kernel %s, %s: equal is %v", c.os, c.kernel, what, same)
			}
		}
		if d := named.Differences(env("Apple M2")); len(d) != 1 {
			t.Errorf("%s: two processors differ in %q", c.os, d)
		}
	}
}

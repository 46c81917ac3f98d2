package sched

import (
	"reflect"
	"regexp"
	"testing"
)

func TestWhosePanic(t *testing.T) {
	for name, c := range map[string]struct {
		body func()
		want string
	}{
		"the program's": {func() { panic("no luck") }, `^panic: no luck\n  in sched.TestWhosePanic.func\d+ \(panics_test.go:\d+\)$`},
		"a nil lock":    {func() { (*Mutex)(nil).Lock() }, `^panic: .*nil pointer.*\n  in sched.TestWhosePanic`},
		"a nil channel": {func() { Close(reflect.ValueOf((chan int)(nil))) }, `^panic: close of nil channel\n  in sched.TestWhosePanic`},
		"a breach":      {func() { panic(Breach("too high")) }, `^contract violation: too high$`},
		"the checker's": {func() { Choose(maxChoices + 1) }, `^not repeatable: ` + OwnFault + `.*, in sched.Choose \(wait.go:\d+\)$`},
	} {
		f := Rerun(func() []func() { return []func(){c.body} }, nil).Failure()
		if f == nil || !regexp.MustCompile(c.want).MatchString(f.Error()) {
			t.Errorf("%s: %v", name, f)
		}
	}
}

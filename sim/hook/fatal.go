package hook

import (
	"fmt"
	"os"

	"xidlab/internal/sched"
)

// Fatal wraps f, which is the function or method with the given name, such as log.Fatalf or testing.Fatal.
// In the model checker, the result fails the execution instead of ending the process.
func Fatal[F func(...any) | func(string, ...any)](f F, name string) F {
	switch p := any(&f).(type) {
	case *func(string, ...any):
		original := *p
		*p = func(format string, v ...any) {
			sched.Fatal(name + ": " + fmt.Sprintf(format, v...))
			original(format, v...)
		}
	case *func(...any):
		original, text := *p, fmt.Sprint
		if name == "log.Fatalln" {
			text = fmt.Sprintln
		}
		*p = func(v ...any) {
			sched.Fatal(name + ": " + text(v...))
			original(v...)
		}
	}
	return f
}

// Exit replaces [os.Exit] in a library, whose own logger may call it.
func Exit(code int) {
	sched.Fatal(fmt.Sprintf("os.Exit(%d)", code))
	os.Exit(code)
}

// Goexit replaces runtime.Goexit.
func Goexit() { sched.Goexit() }

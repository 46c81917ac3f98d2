package instrument

import (
	"go/types"
	"regexp"
	"slices"
	"strings"
)

// A substitute is the function of package hook that replaces a standard one. typeArgs
// instantiates the standard function or type, if that is generic.
type substitute struct{ hook, typeArgs string }

// substituteFor returns the replacement of obj, or the zero substitute.
func substituteFor(obj types.Object) substitute {
	f, ok := obj.(*types.Func)
	if !ok || f.Pkg() == nil || f.Signature().Recv() != nil {
		return substitute{}
	}
	switch f.FullName() {
	case "runtime.Gosched", "runtime.NumCPU", "runtime.GOMAXPROCS", "time.Sleep":
		return substitute{hook: f.Name()}
	case "maps.All", "maps.Keys", "maps.Values", "maps.DeleteFunc":
		return substitute{f.Name(), "[map[int]int]"}
	case "math/rand/v2.N":
		return substitute{"RandN", "[int]"}
	}
	if sig := f.Signature(); within(f.Pkg().Path(), "math/rand") && sig.Results().Len() == 1 {
		result := "[" + sig.Results().At(0).Type().String() + "]"
		switch {
		case strings.HasPrefix(f.Name(), "Float"):
			return substitute{hook: "RandFloat" + result}
		case !strings.HasPrefix(f.Name(), "Int") && !strings.HasPrefix(f.Name(), "Uint"):
		case sig.Params().Len() == 1:
			return substitute{hook: "RandN" + result}
		default:
			return substitute{hook: "Rand" + result}
		}
	}
	return substitute{}
}

// modelled returns the replacement of a function or type in the model checker alone, or the zero
// substitute.
func modelled(obj types.Object) substitute {
	if obj == nil || obj.Pkg() == nil || obj.Pkg().Scope().Lookup(obj.Name()) != obj {
		return substitute{}
	}
	switch name := obj.Pkg().Path() + "." + obj.Name(); name {
	case "context.AfterFunc":
		return substitute{hook: "AfterCancel"}
	case "hash/maphash.Bytes", "hash/maphash.String":
		return substitute{hook: "Hash" + obj.Name()}
	case "hash/maphash.Comparable":
		return substitute{"HashComparable", "[int]"}
	case "hash/maphash.WriteComparable", "hash/maphash.Hasher", "hash/maphash.ComparableHasher":
		return substitute{obj.Name(), "[int]"}
	case "hash/maphash.MakeSeed", "hash/maphash.Seed", "hash/maphash.Hash",
		"context.Cause", "context.WithCancel", "context.WithCancelCause", "context.WithDeadline",
		"context.WithDeadlineCause", "context.WithTimeout", "context.WithTimeoutCause",
		"time.Now", "time.Since", "time.Until", "time.After", "time.AfterFunc", "time.Tick",
		"time.NewTimer", "time.NewTicker", "time.Timer", "time.Ticker", "os.Exit", "runtime.Goexit":
		return substitute{hook: obj.Name()}
	}
	return substitute{}
}

// diagnostics are for logs and metrics. If an answer depends on one, executions do not repeat.
var diagnostics = strings.Fields(`runtime.NumGoroutine runtime.ReadMemStats runtime.Callers runtime.Stack debug.Stack
	runtime.CallersFrames runtime.Next runtime.FuncForPC runtime.Name runtime.FileLine
	pprof.Do pprof.Labels pprof.SetGoroutineLabels pprof.WithLabels`)

var reportsToTest = regexp.MustCompile(`^(Error|Fail|Fatal|Helper|Log|Name)`).MatchString

// controllable reports whether the model checker accepts obj in a rewritten package, whatever
// standardUse says.
func controllable(obj types.Object, user origin) bool {
	path, name := obj.Pkg().Path(), obj.Pkg().Name()+"."+obj.Name()
	return within(path, "context", "expvar", "hash/maphash", "sync", "time") || slices.Contains(diagnostics, name) ||
		name == "runtime.Goexit" || path == "testing" && reportsToTest(obj.Name()) || user == downloaded && (name == "os.Exit" || path == "reflect" && !usesChannel(obj))
}

func usesChannel(obj types.Object) bool {
	return obj.Pkg().Path() == "reflect" && slices.Contains([]string{"Select", "Send", "Recv", "TrySend", "TryRecv", "Close"}, obj.Name())
}

// harmlessPackages give callers no way to synchronize, and their results repeat.
var harmlessPackages = strings.Fields(`bufio bytes cmp container crypto/md5 crypto/sha1 crypto/sha256
	crypto/sha512 embed encoding errors fmt hash io iter log maps math path regexp slices sort strconv
	strings sync text unicode unsafe`)

// harmlessNames are the like in other packages.
var harmlessNames = strings.Fields(`os.Getenv os.LookupEnv os.Stderr os.Stdout reflect.DeepEqual
	reflect.TypeFor reflect.TypeOf runtime.Caller runtime.KeepAlive time.Date time.ParseDuration time.UTC time.Unix`)

// standardUse says what is wrong with using a standard function or variable, or returns "".
func standardUse(obj types.Object) string {
	path, name := obj.Pkg().Path(), obj.Pkg().Name()+"."+obj.Name()
	f, ok := obj.(*types.Func)
	switch method := ok && f.Signature().Recv() != nil; {
	case name == "sync.Go":
		return "WaitGroup.Go starts a goroutine"
	case name == "iter.Pull", name == "iter.Pull2":
		return name + " starts a goroutine"
	case path == "context", name == "io.Pipe", usesChannel(obj):
		return name + " synchronizes through channels"
	case path == "hash/maphash":
		return name + " has a random seed"
	case method && within(path, "time", "reflect", "math/rand"), slices.Contains(harmlessNames, name), substituteFor(obj).hook != "":
		return ""
	case path == "time":
		return name + " depends on the clock"
	case within(path, "math/rand") && !strings.HasPrefix(obj.Name(), "New"):
		return name + " uses the global random generator"
	case name == "runtime.SetFinalizer", name == "runtime.AddCleanup", path == "weak":
		return name + " depends on the garbage collector"
	case within(path, harmlessPackages...):
		return ""
	}
	return name + " uses state outside the manager"
}

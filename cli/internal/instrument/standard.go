package instrument

import (
	"go/types"
	"slices"
	"strings"
)

// A substitute is the function of package hook that replaces a standard one. typeArgs
// instantiates the standard function, if that is generic.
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
	case path == "context", name == "io.Pipe":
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

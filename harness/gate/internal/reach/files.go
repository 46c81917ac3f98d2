package reach

import (
	"bytes"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// A fileRule says with which names of a standard package a program can learn about a file whose path it has chosen.
// The names are those of functions, methods and types. They include the unexported ones that inlining leaves behind.
type fileRule struct {
	// opening matches those names. If it is nil, harmless matches all the others, so a name of a later Go counts.
	opening, harmless *regexp.Regexp
}

func opening(names string) fileRule {
	return fileRule{opening: regexp.MustCompile(`^(?i:` + names + `)$`)}
}

func allExcept(names string) fileRule {
	return fileRule{harmless: regexp.MustCompile(`^(?:` + names + `)$`)}
}

// constants matches names such as O_RDONLY, EINTR and SIGPIPE.
const constants = `[A-Z\d_]+`

// fileRules has the standard packages that can open such a file. A method of os.File is harmless, because code that is
// counted must have opened the file.
var fileRules = map[string]fileRule{
	"os": allExcept(constants + `|Args|Std(in|out|err)|Exit|DevNull|Interrupt|Kill|Signal|Pipe|[hH]ostname|Get\w+|` +
		`(Clear|Set|Unset)env|LookupEnv|Environ|Expand(Env)?|[eE]rr\w+|\w+Error|underlyingErrorIs|Is[A-Z]\w+|` +
		`Mode\w+|Path(List)?Separator|(New)?File|file|fileStat|dirInfo|File(Info|Mode)|DirEntry|User\w+Dir|[eE]xecutable|` +
		`TempDir|tempDir|(Create|Mkdir)Temp|Remove(All)?|removeAll`),
	"syscall": allExcept(constants + `|Errno|Signal|Rusage|Rlimit|Time(val|spec)|Get(e?[ug]id|p?pid|env|pagesize|rusage|rlimit)|` +
		`Std(in|out|err)|(Raw)?Conn|Termios|Stat_t|Fstat|Read|Write|Close|Mmap|Munmap|Madvise|errnoErr|rawSyscallNoError`),
	"io/ioutil":     allExcept(`Discard|NopCloser|ReadAll|Temp(Dir|File)`),
	"path/filepath": opening(`(Glob|Walk|EvalSymlinks)\w*`),
	"runtime":       opening(`cgocall`),

	"archive/zip":   opening(`OpenReader`),
	"crypto/tls":    opening(`Load\w+`),
	"net/http":      opening(`Dir|ServeFile|(ListenAnd)?ServeTLS`),
	"html/template": opening(`Parse(Files|Glob)`),
	"text/template": opening(`Parse(Files|Glob)`),

	"go/parser":   opening(`Parse(File|Dir|ExprFrom)`),
	"go/build":    allExcept(``),
	"go/importer": allExcept(``),
	"plugin":      allExcept(``),

	"debug/buildinfo": opening(`ReadFile`),
	"debug/elf":       opening(`Open\w*`),
	"debug/macho":     opening(`Open\w*`),
	"debug/pe":        opening(`Open\w*`),
	"debug/plan9obj":  opening(`Open\w*`),
}

// systemFilesOnly has the other standard packages that import one of those, from Go 1.21 to 1.28. They open only files of
// the system and temporary ones, or they start a process, which counts as reaching the change.
var systemFilesOnly = strings.Fields(`archive/tar crypto/rand crypto/x509 encoding/gob expvar flag fmt go/ast go/printer
	go/scanner go/types log log/syslog mime mime/multipart net net/http/cgi net/http/fcgi net/http/httptest net/http/pprof
	os/exec os/signal os/user runtime/coverage runtime/debug runtime/pprof testing text/scanner time time/tzdata`)

// OpensFile reports whether a name of a standard package can open a file whose path the caller has chosen. The empty
// name stands for any name.
func OpensFile(pkg, name string) bool {
	switch rule, known := fileRules[pkg]; {
	case !known:
		return false
	case name == "":
		return true
	case rule.opening != nil:
		return rule.opening.MatchString(name)
	default:
		return !rule.harmless.MatchString(name)
	}
}

// MethodOpensFile is like [OpensFile] for a method whose receiver is not known.
func MethodOpensFile(name string) bool {
	return slices.Contains([]string{"ParseFiles", "ParseGlob", "ListenAndServeTLS", "ServeTLS"}, name)
}

// Unreviewed reports whether a standard package with these imports could open files that [OpensFile] does not know of.
// That is the case for a package of a later Go.
func Unreviewed(pkg string, imports []string) bool {
	if OpensFile(pkg, "") || slices.Contains(systemFilesOnly, pkg) {
		return false
	}
	return slices.ContainsFunc(imports, func(path string) bool {
		return slices.Contains([]string{"os", "syscall", "io/ioutil", "path/filepath"}, path)
	})
}

// entersKernel reports whether an instruction, such as "(a.s:3)\tSYSCALL", is a system call.
func entersKernel(instruction []byte) bool {
	_, text, _ := bytes.Cut(instruction, []byte(")\t"))
	mnemonic, operands, _ := bytes.Cut(text, []byte("\t"))
	switch string(mnemonic) {
	case "SYSCALL", "SYSENTER", "SVC", "SWI", "ECALL":
		return true
	case "INT":
		return string(operands) == "$128"
	}
	return false
}

// The groups are the package, the function or type, and the method. A type counts because of its methods.
var qualifiedName = regexp.MustCompile(`^(?:go:itab\.|type:)?\*?([\w/]+)\.(?:\(\*)?(\w+)\)?(?:\.(\w+))?`)

// An access says how code can learn about a file. Each value includes those before it.
type access int

const (
	noFiles access = iota
	opens          // it must open the file, which the kernel can report
	anyWay         // it may also ask for a file's size or existence, or use code that no listing has
)

var (
	// These symbols learn about a file only by opening it. A raw system call is among them, because programs make the
	// other calls through the functions of asksKernel.
	onlyOpens = regexp.MustCompile(`^(os\.(Open|OpenFile|Create|ReadFile|WriteFile|ReadDir)|io/ioutil\.(ReadFile|WriteFile|ReadDir)|` +
		`syscall\.(Open|[oO]penat|(Raw)?Syscall\d*))(·f)?$`)
	asksKernel = regexp.MustCompile(`^golang\.org/x/sys/unix\.((?i:l?stat|fstatat|statx|f?access(at)?2?|readlink(at)?))(·f)?$`)
)

// accessOf returns the access of code that refers to a symbol.
func accessOf(symbol string) access {
	switch {
	case onlyOpens.MatchString(symbol):
		return opens
	case starter.MatchString(symbol) || asksKernel.MatchString(symbol):
		return anyWay
	}
	m := qualifiedName.FindStringSubmatch(symbol)
	if m == nil {
		return noFiles
	}
	pkg, name, method := m[1], m[2], m[3]
	if OpensFile(pkg, name) || OpensFile(pkg, "") && MethodOpensFile(method) {
		return anyWay
	}
	return noFiles
}

// An Opener is code that can learn about a file. The zero value stands for none.
type Opener struct {
	// Function is the name of its symbol.
	Function string
	// Watchable reports that all such code within reach must open a file to learn about it.
	Watchable bool
}

// Opener returns such code that a benchmark function or the initialization of its process reaches in the working tree.
func (c *Change) Opener(function string) Opener {
	if c.openers == nil {
		c.findOpeners()
	}
	for _, level := range []access{anyWay, opens} {
		for _, root := range slices.Concat(c.declared(function), c.startUp) {
			if name := c.openers[level][root]; name != "" {
				return Opener{Function: name, Watchable: level == opens}
			}
		}
	}
	return Opener{}
}

// findOpeners sets openers and startUp.
func (c *Change) findOpeners() {
	c.startUp = c.declared("TestMain")
	code := program{}
	for _, pkg := range slices.Sorted(maps.Keys(c.sides[1])) {
		if !c.ReadsNoFiles[pkg] {
			code.link(c.sides[1][pkg])
			c.startUp = append(c.startUp, initializers(c.sides[1][pkg])...)
		}
	}
	if c.AllMethods {
		code.boxAll()
	}
	users, direct := map[string][]string{}, map[access][]string{}
	for _, name := range slices.Sorted(maps.Keys(code)) {
		for _, s := range code[name] {
			for _, target := range slices.Concat(s.targets, s.implied) {
				users[target] = append(users[target], name)
			}
			direct[s.access] = append(direct[s.access], name)
		}
	}
	c.openers = map[access]map[string]string{opens: nearest(direct[opens], users), anyWay: nearest(direct[anyWay], users)}
}

// nearest follows all references backward from some symbols. For each symbol that reaches one, it returns the nearest.
func nearest(symbols []string, users map[string][]string) map[string]string {
	found := map[string]string{}
	for _, name := range symbols {
		found[name] = name
	}
	for todo := slices.Clone(symbols); len(todo) > 0; todo = todo[1:] {
		for _, user := range users[todo[0]] {
			if found[user] == "" {
				found[user] = found[todo[0]]
				todo = append(todo, user)
			}
		}
	}
	return found
}

package reach

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"xidlab/internal/foreign"

	"github.com/cespare/xxhash/v2"
)

// A Listing has the symbols of some packages. Its keys are import paths as go list -test prints them.
type Listing map[string][]*symbol

// A symbol is a function, a variable, a constant or a type descriptor.
type symbol struct {
	name    string
	sum     uint64   // of its attributes, bytes and relocations
	targets []string // of its relocations, in the order of their offsets
	implied []string // it reaches them without holding their addresses, so they do not count in sum

	function, wrapper bool
	access            access // that of the symbols which it refers to directly
}

// A type descriptor becomes two symbols. The one with its own name lacks the methods. The one with this prefix is
// complete, and stands for the type in an interface.
const boxed = "boxed "

// childProcess names a symbol that always differs between the sides.
const childProcess = "child process"

var (
	// With these symbols, code outside the standard library starts a process. Some are left over from inlining.
	starter = regexp.MustCompile(`^(type:\*?)?(os/exec\.(Cmd$|\(\*Cmd\)\.(Start|Run|Output|CombinedOutput))|` +
		`net/http/cgi\.(\(\*)?Handler|(os|syscall)\.([sS]tartProcess|[fF]orkExec))`)

	descriptor = regexp.MustCompile(`^type:[^.]`)

	// These markers put no type into an interface. Any other marker of a type or itab counts as R_USEIFACE.
	harmless = regexp.MustCompile(`^t=R_(USETYPE|USEIFACEMETHOD|KEEP)$`)

	attributes = regexp.MustCompile(`^S[A-Z_]+( [a-z]+)* size=\d+( [a-z]+(=\w+)?)*$`)

	// Outside the runtime, only the compiler's wrappers have a function ID. Its value depends on the version of Go.
	special = regexp.MustCompile(` funcid=0x[^0]`)

	// The compiler numbers these symbols throughout a package, so any change can rename them.
	numbered = regexp.MustCompile(`(\.\.stmp_|\.\.gobytes\.|\.\.typeAssert\.|\.\.interfaceSwitch\.|` +
		`\.init\.|\.init\.func|\.glob\.\.func|^type:\.namedata\..*\.)\d+`)
)

// Parse reads what the go command prints when the compiler and the assembler have the flag -S. Any line that it does
// not understand is an error. Source positions do not count, so code that has only moved is equal.
func Parse(r io.Reader) (Listing, error) {
	p := parser{listing: Listing{}, names: map[string]target{}}
	lines := bufio.NewScanner(r)
	lines.Buffer(make([]byte, 1<<16), 1<<26)
	for lines.Scan() {
		if !p.line(lines.Bytes()) {
			return nil, &foreign.Error{Err: errors.New("it has an unknown line, which the log quotes"),
				Heading: "the compiler printed", Printed: foreign.New(lines.Text())}
		}
	}
	p.finish()
	return p.listing, lines.Err()
}

type parser struct {
	listing Listing
	pkg     string
	symbol  *symbol
	hash    xxhash.Digest // of symbol so far
	names   map[string]target

	hex         []byte // of symbol, if it is a descriptor
	relocations []relocation
}

// A target is the name of a symbol: as it is, without the compiler's number, and in an interface.
type target struct {
	name, stable, boxed string
	starter             bool
	access              access
}

type relocation struct {
	offset           int
	kind, name, text string
}

func (p *parser) line(line []byte) (understood bool) {
	switch {
	case len(line) == 0:
		return true
	case bytes.HasPrefix(line, []byte("# ")):
		p.finish()
		p.pkg, p.symbol = string(line[2:]), nil
		return true
	case p.pkg == "":
		return bytes.HasPrefix(line, []byte("go: ")) // a message of the go command
	case line[0] != '\t':
		return p.heading(line)
	case p.symbol == nil:
		return false
	case bytes.HasPrefix(line, []byte("\t0x")):
		return p.content(line)
	}
	return p.relocation(line)
}

func (p *parser) add(data []byte) {
	_, _ = p.hash.Write(data) // it never fails
	p.symbol.sum = p.hash.Sum64()
}

// heading reads a line such as "m.F STEXT nosplit size=4 args=0x8". A name may contain spaces.
func (p *parser) heading(line []byte) bool {
	at := bytes.LastIndex(line, []byte(" S"))
	if at < 0 || !attributes.Match(line[at+1:]) {
		return false
	}
	p.finish()
	p.symbol = &symbol{name: p.target(line[:at]).boxed, function: bytes.HasPrefix(line[at:], []byte(" STEXT"))}
	p.symbol.wrapper = special.Match(line[at:])
	p.listing[p.pkg] = append(p.listing[p.pkg], p.symbol)
	p.hash.Reset()
	p.add(line[at:])
	return true
}

// content reads "0x0000 48 ff c0 c3  H...". It skips "0x0000 00000 (m.go:3) INCQ AX", whose bytes follow later.
func (p *parser) content(line []byte) bool {
	_, rest, _ := bytes.Cut(line, []byte(" "))
	first, after, _ := bytes.Cut(rest, []byte(" "))
	if len(first) != 2 {
		if entersKernel(after) {
			p.symbol.access = max(p.symbol.access, opens)
		}
		return bytes.HasPrefix(after, []byte("("))
	}
	hex, _, ok := bytes.Cut(rest, []byte("  "))
	if p.add(hex); p.inDescriptor() {
		p.hex = append(append(p.hex, hex...), ' ')
	}
	return ok
}

// relocation reads a line such as "rel 33+4 t=R_CALL m.G+0".
func (p *parser) relocation(line []byte) bool {
	fields := bytes.SplitN(line, []byte(" "), 4)
	if len(fields) < 4 || string(fields[0]) != "\trel" {
		return false
	}
	addend := bytes.LastIndexByte(fields[3], '+')
	if addend < 0 {
		return false
	}
	s, to := p.symbol, p.target(fields[3][:addend])
	if to.starter {
		s.implied = append(s.implied, childProcess)
	}
	s.access = max(s.access, to.access)
	offset, size, _ := bytes.Cut(fields[1], []byte("+"))
	if string(size) == "0" { // it is a marker, which writes no address and only informs the linker
		if (to.boxed != to.name || strings.HasPrefix(to.name, "go:itab.")) && !harmless.Match(fields[2]) {
			s.implied = append(s.implied, to.boxed)
		}
		return true
	}
	if s.function {
		s.targets = append(s.targets, to.name)
	} else {
		s.targets = append(s.targets, to.boxed)
	}
	text := fmt.Appendf(nil, "\n%s %s %s%s", fields[1], fields[2], to.stable, fields[3][addend:])
	if p.add(text); !p.inDescriptor() {
		return true
	}
	at, err := strconv.ParseUint(string(offset), 10, 24)
	p.relocations = append(p.relocations, relocation{int(at), string(fields[2]), to.name, string(text)})
	return err == nil
}

func (p *parser) target(name []byte) target {
	to, known := p.names[string(name)]
	if !known {
		to.name, to.starter = string(name), starter.Match(name)
		to.access = accessOf(to.name)
		to.stable, to.boxed = numbered.ReplaceAllString(to.name, "$1"), to.name
		if descriptor.Match(name) {
			to.boxed = boxed + to.name
		}
		p.names[to.name] = to
	}
	return to
}

func (p *parser) inDescriptor() bool {
	return p.symbol != nil && strings.HasPrefix(p.symbol.name, boxed)
}

// finish ends a symbol. For a descriptor, it adds the symbol without the methods. Their table is last, and has only
// zeros and four relocations for each method: its name, and three of R_METHODOFF. Their counts fill the four bytes
// after the offset of the import path. Older versions of Go print the kinds as numbers, so nothing is left out there.
func (p *parser) finish() {
	if !p.inDescriptor() {
		return
	}
	s, text := &symbol{name: p.symbol.name[len(boxed):]}, []byte(nil)
	for i, r := range p.relocations {
		if i+1 < len(p.relocations) && p.relocations[i+1].kind == "t=R_METHODOFF" {
			break
		}
		if r.kind == "t=R_ADDROFF" && strings.HasPrefix(r.name, "type:.importpath.") {
			copy(p.hex[min(3*(r.offset+4), len(p.hex)):], "00 00 00 00")
		}
		s.targets, text = append(s.targets, r.name), append(text, r.text...)
	}
	s.sum = xxhash.Sum64(append(bytes.TrimRight(p.hex, "0 "), text...))
	p.listing[p.pkg], p.hex, p.relocations = append(p.listing[p.pkg], s), nil, nil
}

// qualified returns the symbol of a package's function. The compiler escapes the dots after the last slash.
func qualified(pkg, function string) string {
	last := strings.LastIndex(pkg, "/") + 1
	return pkg[:last] + strings.ReplaceAll(pkg[last:], ".", "%2e") + "." + function
}

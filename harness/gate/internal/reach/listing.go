package reach

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/cespare/xxhash/v2"
)

// A Listing has the symbols of some packages. Its keys are import paths as go list -test prints them.
type Listing map[string][]*symbol

// A symbol is a function, a variable, a constant or a type descriptor.
type symbol struct {
	name    string
	sum     uint64   // of its attributes, bytes and relocations
	targets []string // of its relocations, in the order of their offsets

	function, wrapper bool
}

var (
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
			return nil, fmt.Errorf("unknown line %.60q", lines.Text())
		}
	}
	return p.listing, lines.Err()
}

type parser struct {
	listing Listing
	pkg     string
	symbol  *symbol
	hash    xxhash.Digest // of symbol so far
	names   map[string]target
}

// A target is the name of a symbol, with and without the compiler's number.
type target struct{ name, stable string }

func (p *parser) line(line []byte) (understood bool) {
	switch {
	case len(line) == 0:
		return true
	case bytes.HasPrefix(line, []byte("# ")):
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
	p.symbol = &symbol{name: string(line[:at]), function: bytes.HasPrefix(line[at:], []byte(" STEXT"))}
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
		return bytes.HasPrefix(after, []byte("("))
	}
	hex, _, ok := bytes.Cut(rest, []byte("  "))
	p.add(hex)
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
	if bytes.HasSuffix(fields[1], []byte("+0")) { // it writes no address, and only informs the linker
		return true
	}
	to, known := p.names[string(fields[3][:addend])]
	if !known {
		to.name = string(fields[3][:addend])
		to.stable = numbered.ReplaceAllString(to.name, "$1")
		p.names[to.name] = to
	}
	p.symbol.targets = append(p.symbol.targets, to.name)
	p.add(fmt.Appendf(nil, "\n%s %s %s%s", fields[1], fields[2], to.stable, fields[3][addend:]))
	return true
}

// qualified returns the symbol of a package's function. The compiler escapes the dots after the last slash.
func qualified(pkg, function string) string {
	last := strings.LastIndex(pkg, "/") + 1
	return pkg[:last] + strings.ReplaceAll(pkg[last:], ".", "%2e") + "." + function
}

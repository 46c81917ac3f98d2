package compiled

import (
	"debug/elf"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/arch/x86/x86asm"
)

// A text is the machine code of this program.
type text struct {
	start uint64
	bytes []byte
}

var ownText = sync.OnceValues(func() (*text, error) {
	path, err := os.Executable()
	if err != nil {
		return nil, err
	}
	f, err := elf.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if f.Type != elf.ET_EXEC {
		return nil, errors.New("the test needs fixed addresses; build it with -buildmode=exe")
	}
	section := f.Section(".text")
	bytes, err := section.Data()
	return &text{section.Addr, bytes}, err
})

// An instruction is one instruction of this program.
type instruction struct {
	x86asm.Inst // Op is 0 if the decoder does not know the instruction
	pc          uint64
	frames      []frame // the compiled function first, then the calls that were inlined into it
}

// A frame is a line of a function.
type frame struct {
	function, file string
	line           int
}

func (f frame) String() string {
	return fmt.Sprintf("%s (%s:%d)", filepath.Base(f.function), filepath.Base(f.file), f.line)
}

// at decodes the instruction at pc. Outside Go code, such as in the vDSO, the result has no frames.
func (t *text) at(pc uint64) instruction {
	in := instruction{pc: pc}
	if pc-t.start >= uint64(len(t.bytes)) {
		return in
	}
	in.Inst, _ = x86asm.Decode(t.bytes[pc-t.start:], 64)
	// CallersFrames expects return addresses, and adds the outer frames only if another address follows.
	for frames, more := runtime.CallersFrames([]uintptr{uintptr(pc + 1), 0}), true; more; {
		var f runtime.Frame
		if f, more = frames.Next(); f.Function != "" {
			in.frames = append(in.frames, frame{f.Function, f.File, f.Line})
		}
	}
	slices.Reverse(in.frames)
	return in
}

// function names the compiled function that contains the instruction.
func (in instruction) function() string {
	if len(in.frames) == 0 {
		return ""
	}
	return in.frames[0].function
}

func (in instruction) String() string {
	s := x86asm.GoSyntax(in.Inst, in.pc, nil)
	for _, f := range slices.Backward(in.frames) {
		s += "\n\tin " + f.String()
	}
	return s
}

// These instructions do not write to a first operand in memory.
var onlyReads = []x86asm.Op{
	x86asm.CMP, x86asm.TEST, x86asm.BT, x86asm.NOP, x86asm.CALL, x86asm.JMP, x86asm.PUSH, x86asm.MUL, x86asm.IMUL,
	x86asm.DIV, x86asm.IDIV, x86asm.PREFETCHT0, x86asm.PREFETCHNTA,
}

// writes reports whether the instruction may write memory outside its stack frame.
func (in instruction) writes() bool {
	outside := func(a x86asm.Arg) bool {
		m, ok := a.(x86asm.Mem)
		return ok && m.Base != x86asm.RSP
	}
	return in.Op == 0 || outside(in.Args[0]) && !slices.Contains(onlyReads, in.Op) ||
		in.Op == x86asm.XCHG && outside(in.Args[1])
}

func (in instruction) isAtomicLoad() bool {
	m, loads := in.Args[1].(x86asm.Mem)
	return loads && m.Base != x86asm.RSP && in.Op == x86asm.MOV && len(in.frames) > 0 &&
		strings.HasPrefix(in.frames[len(in.frames)-1].function, "sync/atomic.")
}

func hasPrefix(name string, prefixes ...string) bool {
	return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(name, p) })
}

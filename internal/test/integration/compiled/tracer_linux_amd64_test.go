package compiled

import (
	"bytes"
	"encoding/binary"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"os"
	"reflect"
	"runtime"
	"slices"

	"golang.org/x/arch/x86/x86asm"
	"golang.org/x/sys/unix"
)

// A tracer controls one thread of its parent, which runs the same program. It single-steps a call once to list its
// stops. To reach one of them later, it uses a hardware breakpoint, which affects no other thread.
type tracer struct {
	id       int
	regs     unix.PtraceRegs // at the latest trap
	code     *text
	omitted  []uint64
	requests *gob.Decoder
	replies  *gob.Encoder
}

var endOfCall = uint64(reflect.ValueOf(returned).Pointer())

// trace is the main function of the tracer. It returns nil when the parent has ended.
func trace(id int) error {
	runtime.LockOSThread() // the kernel accepts requests only from the thread that has attached
	code, err := ownText()
	if err != nil {
		return err
	}
	t := tracer{id: id, code: code, requests: gob.NewDecoder(os.Stdin), replies: gob.NewEncoder(os.Stdout)}
	err = t.attach()
	for err == nil {
		err = t.serve()
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

func (t *tracer) attach() error {
	if err := t.requests.Decode(new(request)); err != nil {
		return err
	}
	if err := unix.PtraceSeize(t.id); err != nil {
		return fmt.Errorf("ptrace: %w", err)
	}
	return t.replies.Encode(reply{})
}

// serve handles one call.
func (t *tracer) serve() (err error) {
	var r request
	var answer reply
	if err := t.awaitTrap(unix.PTRACE_CONT); err != nil {
		return err
	}
	if err := errors.Join(t.requests.Decode(&r), t.omit(r.Omit)); err != nil {
		return err
	}
	if r.At == (stop{}) {
		answer.Stops, err = t.list()
	} else {
		answer.Paused, err = t.reach(r.At)
	}
	if err != nil {
		return err
	}
	if err := errors.Join(t.replies.Encode(answer), t.requests.Decode(new(request))); err != nil {
		return err
	}
	return t.ptrace(unix.PTRACE_CONT, 0, 0)
}

// omit restores the instructions that were omitted so far, and overwrites the given ones.
func (t *tracer) omit(addresses []uint64) (err error) {
	for _, pc := range slices.Concat(t.omitted, addresses) {
		code := t.code.bytes[pc-t.code.start:][:t.code.at(pc).Len]
		if slices.Contains(addresses, pc) {
			code = bytes.Repeat([]byte{0x90}, len(code)) // NOP
		}
		if _, err := unix.PtracePokeText(t.id, uintptr(pc), code); err != nil {
			return err
		}
	}
	t.omitted = addresses
	return nil
}

// list single-steps the call to its end, and returns the stops before and after each write of the product.
func (t *tracer) list() (stops []stop, err error) {
	executed := map[uint64]int{}
	for err == nil && t.regs.Rip != endOfCall {
		in := t.code.at(t.regs.Rip)
		if isProduct(in.function()) && in.writes() {
			stops = append(stops, stop{in.pc, executed[in.pc], false}, stop{in.pc, executed[in.pc], true})
			executed[in.pc]++
		}
		if err = t.step(); err == nil && in.Op == x86asm.CALL {
			err = t.leaveRuntime()
		}
	}
	return stops, err
}

// isProduct reports whether the thread may pause in a function. A pause in the runtime could block the whole process.
func isProduct(function string) bool {
	return hasPrefix(function, "xidlab/", "slices.", "sync/atomic.", "sync.(", "internal/sync.(*Mutex)") &&
		!hasPrefix(function, "xidlab/harness/check/internal/record.", "xidlab/internal/onerow.", "xidlab/internal/sched.",
			"xidlab/internal/test/")
}

// leaveRuntime follows a CALL. It completes a function of the runtime at full speed, unless that calls the product.
func (t *tracer) leaveRuntime() error {
	f := t.code.at(t.regs.Rip).function()
	if !hasPrefix(f, "runtime.", "internal/runtime/") || f == "runtime.deferreturn" {
		return nil
	}
	var back [8]byte
	if _, err := unix.PtracePeekData(t.id, uintptr(t.regs.Rsp), back[:]); err != nil {
		return err
	}
	return t.runTo(binary.LittleEndian.Uint64(back[:]))
}

// reach runs the call to a stop. It reports false if the call has taken another path to its end.
func (t *tracer) reach(s stop) (bool, error) {
	for n := 0; ; n++ {
		if err := t.runTo(s.Write); err != nil || t.regs.Rip == endOfCall {
			return false, err
		}
		if n < s.Skip || s.After {
			if err := t.step(); err != nil {
				return false, err
			}
		}
		if n == s.Skip {
			return true, nil
		}
	}
}

// debugRegisters is the offset of u_debugreg in the kernel's struct user.
const debugRegisters = 848

// runTo runs the thread until it is about to execute the instruction at pc, or until the call ends.
func (t *tracer) runTo(pc uint64) error {
	set := func(register, value uint64) error {
		return t.ptrace(unix.PTRACE_POKEUSR, debugRegisters+8*register, value)
	}
	how := unix.PTRACE_CONT
	if errors.Join(set(0, pc), set(1, endOfCall), set(7, 0b101)) != nil { // register 7 enables 0 and 1
		how = unix.PTRACE_SINGLESTEP // the machine has no hardware breakpoints; this only takes longer
	}
	defer set(7, 0)
	for t.regs.Rip != pc && t.regs.Rip != endOfCall {
		if err := t.run(how); err != nil {
			return err
		}
	}
	return nil
}

// step completes one instruction. A single step may end before that, as it does for each round of a REP.
func (t *tracer) step() (err error) {
	for pc := t.regs.Rip; err == nil && t.regs.Rip == pc; {
		err = t.run(unix.PTRACE_SINGLESTEP)
	}
	return err
}

// run lets the thread go on until the next trap.
func (t *tracer) run(how int) error {
	if err := t.ptrace(how, 0, 0); err != nil {
		return err
	}
	return t.awaitTrap(how)
}

// awaitTrap waits until the thread has reached a breakpoint or ended a step. After any other signal, the thread goes
// on in the same way. It does not get the runtime's signal for preemption, so that no step enters that handler.
func (t *tracer) awaitTrap(how int) error {
	for {
		var status unix.WaitStatus
		switch _, err := unix.Wait4(t.id, &status, unix.WALL, nil); {
		case errors.Is(err, unix.EINTR):
			continue
		case err != nil:
			return err
		case !status.Stopped():
			return io.EOF
		}
		signal := status.StopSignal()
		switch signal {
		case unix.SIGTRAP:
			return unix.PtraceGetRegs(t.id, &t.regs)
		case unix.SIGURG:
			signal = 0
		}
		if err := t.ptrace(how, 0, uint64(signal)); err != nil {
			return err
		}
	}
}

func (t *tracer) ptrace(request int, address, data uint64) error {
	_, _, errno := unix.Syscall6(unix.SYS_PTRACE, uintptr(request), uintptr(t.id), uintptr(address), uintptr(data), 0, 0)
	if errno != 0 {
		return fmt.Errorf("ptrace request %d: %w", request, errno)
	}
	return nil
}

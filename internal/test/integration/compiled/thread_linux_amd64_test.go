package compiled

import (
	"encoding/gob"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strconv"

	"golang.org/x/sys/unix"
)

// A stop is a place at which a call can pause.
type stop struct {
	Write uint64 // the address of an instruction that writes memory
	Skip  int    // how often the call has executed that instruction before
	After bool   // the pause follows the write
}

// A request tells the tracer what to do with the next call.
type request struct {
	At   stop     // the zero stop asks for the list of all stops
	Omit []uint64 // the addresses of instructions that become NOPs until the next request, in all threads
}

// A reply comes when the thread has paused, or at the end of the call.
type reply struct {
	Paused bool   // false at the end of the call
	Stops  []stop // if the request has asked for them
}

// A thread runs calls that a second process, the tracer, can pause. A process cannot trace its own threads.
type thread struct {
	calls    chan func()
	requests *gob.Encoder
	replies  *gob.Decoder
}

// tracedEnv has the id of the thread in the environment of the tracer.
const tracedEnv = "XIDLAB_TRACED_THREAD"

// startThread starts the thread and its tracer. Both end with this process.
func startThread() (*thread, error) {
	t, id := &thread{calls: make(chan func())}, make(chan int)
	go func() {
		runtime.LockOSThread()
		id <- unix.Gettid()
		var ballast [80 << 10]byte
		t.serve(&ballast)
	}()
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	tracer := exec.Command(self)
	tracer.Env, tracer.Stderr = append(os.Environ(), tracedEnv+"="+strconv.Itoa(<-id)), os.Stderr
	in, inErr := tracer.StdinPipe()
	out, outErr := tracer.StdoutPipe()
	if err := errors.Join(inErr, outErr, tracer.Start()); err != nil {
		return nil, err
	}
	t.requests, t.replies = gob.NewEncoder(in), gob.NewDecoder(out)
	_ = unix.Prctl(unix.PR_SET_PTRACER, uintptr(tracer.Process.Pid), 0, 0, 0) // fails if the kernel does not need it
	if _, err := t.ask(request{}); err != nil {
		return nil, fmt.Errorf("the tracer did not attach (%w); allow ptrace, and use no debugger", err)
	}
	return t, nil
}

// serve is the thread's loop. Some managers choose a shard by the address of the stack, so a call repeats its path only
// if the stack stays in place. With the ballast on it, the stack neither grows nor shrinks.
//
//go:noinline
func (t *thread) serve(_ *[80 << 10]byte) {
	for call := range t.calls {
		call()
	}
}

// returned shows the tracer the end of a call.
//
//go:noinline
func returned() {}

// run makes the call on the thread, without the tracer.
func (t *thread) run(call func()) {
	done := make(chan struct{})
	t.calls <- func() { call(); close(done) }
	<-done
}

// start makes the call on the thread, which stays stopped from the reply until resume.
func (t *thread) start(call func(), r request) (reply, error) {
	t.calls <- func() {
		runtime.Breakpoint() // the tracer waits for a request here
		call()
		returned()
	}
	return t.ask(r)
}

func (t *thread) resume() error { return t.requests.Encode(request{}) }

func (t *thread) ask(r request) (answer reply, err error) {
	if err = t.requests.Encode(r); err == nil {
		err = t.replies.Decode(&answer)
	}
	return answer, err
}

//go:build unix

package command

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"

	"xidlab/internal/test/repotest"
	"xidlab/internal/test/testsize"
)

// A grandchild of the gate holds a pipe open until it ends. If it outlives the gate, the test waits until its timeout.
func TestNoProcessOutlivesTheGate(t *testing.T) {
	testsize.Compiles(t)
	const holder = `(echo started; exec sleep 3600) >"$HELD" 2>&1`
	const benchmark = "package scratch\nimport (\"os/exec\"; \"testing\")\n" +
		"func BenchmarkHolds(*testing.B) { exec.Command(\"sh\", \"-c\", `" + holder + "; true`).Run() }"
	type gateCase struct {
		files  repotest.Files
		flags  []string
		killed bool
	}
	cases := map[string]gateCase{
		"-setup that ends its jobs": {nil, []string{"-setup", "trap '' TERM; kill 0; " + holder + "; true"}, true},
		"-setup":                    {nil, []string{"-setup", holder + "; true"}, true},
		"git hook":                  {repotest.Files{".git/hooks/post-checkout": "#!/bin/sh\n" + holder + "; true"}, nil, true},
		"benchmark":                 {repotest.Files{"holds_test.go": benchmark}, []string{"-bench", "Holds"}, true},
		"server of -setup":          {nil, []string{"-setup", "exec 3>\"$HELD\"; echo started >&3; sleep 3600 >&3 2>&3 & exit 1"}, false},
	}
	if runtime.GOOS == "linux" {
		cases["another group"] = gateCase{nil, []string{"-setup", "timeout 1h sh -c '" + holder + "'; true"}, true}
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			c.files.Write(t, inScratch(t))
			temp := t.TempDir()
			held := filepath.Join(temp, "pipe")
			if err := syscall.Mkfifo(held, 0o600); err != nil {
				t.Fatal(err)
			}
			self, err := os.Executable()
			if err != nil {
				t.Fatal(err)
			}
			gate := exec.CommandContext(t.Context(), self, gateArgs(c.flags...)...)
			gate.Env, gate.Stderr = append(os.Environ(), asProgram+"=1", "HELD="+held, "TMPDIR="+temp), t.Output()
			if err := gate.Start(); err != nil {
				t.Fatal(err)
			}
			pipe, err := os.Open(held)
			if err != nil {
				t.Fatal(err)
			}
			defer pipe.Close()
			if line, err := bufio.NewReader(pipe).ReadString('\n'); line != "started\n" {
				t.Fatalf("%q, %v", line, err)
			}
			if c.killed {
				_ = gate.Process.Kill() // the exit code shows whether it worked
			}
			if err := gate.Wait(); (gate.ProcessState.ExitCode() == -1) != c.killed {
				t.Errorf("the gate ended with %v", err)
			}
			if _, err := io.Copy(io.Discard, pipe); err != nil {
				t.Error(err)
			}
		})
	}
}

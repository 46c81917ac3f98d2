package gotool

import (
	"regexp"
	"syscall"

	"xidlab/internal/foreign"
)

var (
	// offline matches a download that got no whole answer, or whose server has failed or refused it. "404 Not Found"
	// counts only for a module's sources, since a query for a version that does not exist gets that answer too.
	offline = regexp.MustCompile(`(?m)module lookup disabled by GOPROXY=off|GOPROXY list .* contains no entries` +
		`|: (Get|read) "https?://[^"]*": |: reading https?://\S+(: (40[1378]|429|5\d\d)|\.zip: (404|410)) ` +
		`|^\s*fatal: unable to access 'https?://.*(Could not resolve|Failed to connect)` +
		`|^\s*ssh: (Could not resolve|connect to)`)
	// killed matches a compiler or linker that got SIGKILL, which is how Linux enforces a memory limit.
	killed = regexp.MustCompile(`(?m)(compile|link|asm|cgo): signal: killed\s*$`)
)

// Refusal returns the cause and the remedy if the go command's log says that the system has refused it room, a file,
// memory or a download. Otherwise it returns "", and it is the sources that are wrong.
func Refusal(log foreign.Text) string {
	for _, e := range []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT, syscall.EROFS, syscall.EACCES} {
		if log.Matches(regexp.MustCompile(`(?m): ` + regexp.QuoteMeta(e.Error()) + `\s*$`)) {
			return e.Error() + "; the log names the file"
		}
	}
	switch {
	case log.Matches(killed):
		return "the compiler or linker was killed, so the machine probably lacks memory: allow more, or set GOFLAGS=-p=1"
	case log.Contains("cannot find module providing package"): // go.mod lacks it, or it is a typo
	case log.Matches(offline):
		return "a Go module cannot be downloaded (the log has the reason); connect to the network, set GOPROXY to a " +
			"proxy that this machine can reach, or fill the module cache with go mod download"
	}
	return ""
}

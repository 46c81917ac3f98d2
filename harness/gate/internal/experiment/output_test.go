package experiment

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"xidlab/internal/test/testfile"
	"xidlab/internal/test/testsize"
	"xidlab/internal/test/testtext"
)

// Each benchmark prints a secret in another way. The log has it unchanged, and nothing else has any part of it.
func TestOutputOfBenchmarksIsOnlyInTheLog(t *testing.T) {
	testsize.Compiles(t)
	o := change(t, map[string]string{
		"p_test.go": testFile(`const changed = «false|true»
func BenchmarkFatal(b *testing.B) { b.Fatal("SECRET1  <a>\t#b %0A") }
func BenchmarkPanic(b *testing.B) { panic("SECRET2") }
func BenchmarkStderr(b *testing.B) { println("SECRET3\n::error::SECRET4\r::x"); os.Exit(1) }
func BenchmarkStdout(b *testing.B) { os.Stdout.WriteString("SECRET5\n"); os.Exit(0) }
func BenchmarkSkips(b *testing.B) { b.Skip("SECRET6") }
func BenchmarkNowSkips(b *testing.B) { if takes(b, 1000); changed { b.Skip("SECRET7") } }
func BenchmarkRepaired(b *testing.B) { if takes(b, 1000); !changed { b.Fatal("SECRET8") } }
func BenchmarkLate(b *testing.B) { if takes(b, 1000); changed && b.N > 1 { b.Fatal("SECRET9") } }
func BenchmarkLong(b *testing.B) { if takes(b, 1000); b.N > 9000 { b.Fatal("SECRET10") } }
func BenchmarkChatty(b *testing.B) { os.Stdout.WriteString("CHATTER\n"); takes(b, 1000) }
func BenchmarkSilent(b *testing.B) { b.FailNow() }`),
		"main/p_test.go": testFile(`func TestMain(*testing.M) { println("SECRET11") }
func BenchmarkX(*testing.B) {}
func BenchmarkY(*testing.B) {}`),
	})
	o.AllowNew, o.Long = true, 30*time.Millisecond
	log := logOf(&o)
	e, s := mustMeasure(t, o)
	r, state := e.Result(s), filepath.Join(t.TempDir(), "state.json")
	if err := s.Save(state); err != nil {
		t.Fatal(err)
	}
	reports := printed(t, r) + reportText(t, r.WriteMarkdown) + reportText(t, r.WriteJUnit) + reportText(t, r.WriteJSON) +
		r.Cause() + testfile.Read(t, state)
	if strings.Contains(reports, "SECRET") {
		t.Errorf("a secret is outside the log:\n%s", reports)
	}
	testtext.Matches(t, reports, `Panic.* \(ERROR\): the working tree: `+crashed, `Silent \(ERROR\): the working tree: it failed;`,
		`Long: short samples only: a long one fails`, `Repaired counts as new`)
	for _, secret := range []string{"1  <a>\t#b %0A", "2", "3\n| ::error::SECRET4\r| ::x", "5", "6", "7", "8", "9", "10", "11"} {
		if n := strings.Count(log.String(), "SECRET"+secret+"\n"); n != 1 {
			t.Errorf("the log has SECRET%s %d times, want once:\n%s", secret, n, log)
		}
	}
	if strings.Contains(log.String(), "CHATTER") {
		t.Errorf("the log has the output of a benchmark that works:\n%s", log)
	}

	for _, b := range s.Subjects { // as release 0.9.0 stored them
		b.Error, b.Long.Obstacle = "SECRET", "SECRET"
	}
	if err := e.Calibrate(t.Context(), s); err != nil {
		t.Fatal(err)
	}
	if text := reportText(t, e.Result(s).WriteJSON); strings.Contains(text, "SECRET") {
		t.Errorf("a resumed run reports what its state has quoted:\n%s", text)
	}
}

package pglog

import (
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"xidlab/harness/trace"
	"xidlab/harness/trace/internal/tally"
	"xidlab/internal/spill"
	"xidlab/internal/test/testsize"
)

// generated returns n lines. The template has the line's number at #, and its statement at SQL.
func generated(template string, n int, sql func(i int) string) io.Reader {
	var b strings.Builder
	for i := 1; i <= n; i++ {
		b.WriteString(strings.ReplaceAll(strings.ReplaceAll(template, "SQL", sql(i)), "#", fmt.Sprint(i)) + "\n")
	}
	return strings.NewReader(b.String())
}

// A heapWatch records the largest live heap, near the end of each stage.
type heapWatch struct {
	stage string
	most  int64
}

func liveHeap() int64 {
	var m runtime.MemStats
	runtime.GC() // the first collection keeps the contents of pools
	runtime.GC()
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc)
}

func (w *heapWatch) Advance(stage string, done, total int64) {
	if stage != w.stage && total > 0 && 8*done >= 7*total {
		w.stage, w.most = stage, max(w.most, liveHeap())
	}
}

// TestMemoryDoesNotFollowTheLog: messages that add nothing to the trace take no memory.
func TestMemoryDoesNotFollowTheLog(t *testing.T) {
	const plain = "2026-03-01 10:00:00.000 UTC [1] LOG:  SQL"
	n := testsize.Pick(2000, 100_000)
	for _, c := range []struct {
		template, message string
		buffers           int // KiB that do not depend on the log
	}{
		{plain, "statement: set a = #", 128},
		{plain, "notice #", 128},
		{`{"insertId":"#","timestamp":"2026-03-01T10:00:00Z","textPayload":"[1]: [#-1] LOG:  SQL"}`, "statement: set a = #", 352},
		{"Mar  1 10:00:00 db postgres[1]: [#-1] LOG:  SQL", "statement: set a = #", 352},
	} {
		log := generated(c.template, n, func(i int) string {
			if i == 1 {
				return "statement: select 1"
			}
			return c.message
		})
		knownPrefixes()
		before, watch := liveHeap(), &heapWatch{}
		_, report, err := newImporter(32<<10).importFiles(Options{Stdin: log, Progress: watch}, []string{"-"})
		if err != nil || report.records != n || watch.stage != "building the trace" {
			t.Fatal(c, report, err, watch.stage)
		}
		runtime.KeepAlive(log)
		most := int64(c.buffers<<10 + 32*n) // the store numbers its blocks, which are tiny here
		if used := watch.most - before; used > most {
			t.Errorf("%v: %d bytes for %d messages, want at most %d", c, used, n, most)
		}
	}
}

// TestSpillingChangesNothing uses a store so small that every queue and sort needs the file.
func TestSpillingChangesNothing(t *testing.T) {
	for _, files := range [][]string{{"testdata/two-phase.csv", "testdata/connections.csv"}, {"testdata/rotated-2.log", "testdata/rotated-1.log"}} {
		want, wantReport, err := importValues(Options{}, files...)
		if err != nil {
			t.Fatal(err)
		}
		if got, report, err := newImporter(1).importFiles(Options{}, files); err != nil || !reflect.DeepEqual(got, want) || !reflect.DeepEqual(report, wantReport) {
			t.Errorf("%v: %v, %+v", files, err, report)
		}
	}
}

func TestUnusableTemporaryFolder(t *testing.T) {
	missing := filepath.Join(t.TempDir(), "missing")
	t.Setenv("TMPDIR", missing)
	t.Setenv("TMP", missing)
	log := hosts["rsyslog"].log()
	if _, err := importWith(Options{}, log); err != nil {
		t.Errorf("a short log needs no file: %v", err)
	}
	// The file is first needed at a different stage for each size of the store.
	log = strings.Repeat(stderrOf("1 LOG: statement: table a"), 20)
	for _, log := range []string{log, strings.ReplaceAll(log, "2026", "db | 2026")} {
		refused := 0
		for memory := 256; memory <= 4096; memory += 256 {
			tr, _, err := newImporter(memory).importFiles(Options{Stdin: strings.NewReader(log)}, []string{"-"})
			if err != nil || totals(tr) != "20/0/0" {
				t.Errorf("%d bytes: a part of the log was lost: %v", memory, err)
			}
			limited := Options{Stdin: strings.NewReader(log), MaxMemory: 500}
			_, _, err = newImporter(memory).importFiles(limited, []string{"-"})
			if errors.Is(err, spill.ErrFile) && !strings.Contains(err.Error(), "copy the log") {
				refused++
			} else if !errors.Is(err, errLimit) {
				t.Errorf("%d bytes: a wrong cause: %v", memory, err)
			}
		}
		if refused == 0 {
			t.Error("no store needed the file")
		}
	}
}

func TestMaxMemory(t *testing.T) {
	const n, limit = 100, 20 << 10
	for sql, want := range map[string]error{
		"prepare p# as select 1": errLimit,
		"select 1":               nil,
		"select 1; select 2; select 3; select 4; select 5; select 6; select 7": errLimit,
		"select * from t where id = '#" + strings.Repeat("k", limit/n) + "'":   errLimit,
	} {
		log := generated("2026-03-01 10:00:00.000 UTC [1] LOG:  statement: SQL", n, func(int) string { return sql })
		if _, _, err := (Options{Stdin: log, MaxMemory: limit}).Import("-"); !errors.Is(err, want) || err != nil && !strings.Contains(err.Error(), "memory") {
			t.Errorf("%.40s: %v", sql, err)
		}
	}
	// Processes count while the log is still being read.
	log := io.MultiReader(generated("2026-03-01 10:00:00.000 UTC [#] LOG:  SQL", 4*n, func(int) string { return "x" }), strings.NewReader("\x00"))
	if _, _, err := (Options{Stdin: log, MaxMemory: limit}).Import("-"); !errors.Is(err, errLimit) {
		t.Error(err)
	}
}

func TestEventsOfSeveralLinesAreLimited(t *testing.T) {
	for _, log := range []string{
		"db-1  | " + starts[stderrLog] + strings.Repeat("\n"+starts[stderrLog], 100) + "\n",
		"Mar  1 10:00:00 db cron[1]: x\n" + strings.Repeat(" 0123456789\n", 100) + "Mar  1 10:00:00 db postgres[1]: LOG:  statement: select 1\n",
	} {
		if _, err := importWith(Options{MaxRecord: 1000}, log); !errors.Is(err, errLimit) {
			t.Errorf("%.40s: %v", log, err)
		}
	}
}

// TestLongSessionsAreStored has a session whose operations go to the store, with corrections of
// isolation levels and prepared transactions that end late.
func TestLongSessionsAreStored(t *testing.T) {
	const n = 300
	log := generated("#.5 1 LOG:  statement: SQL", n, func(int) string {
		return "begin isolation level serializable; delete from t where id = #; prepare transaction 'g'; table u\n#.7 2 LOG:  statement: commit prepared 'g'"
	})
	im := newImporter(storeMemory)
	tr, _, err := im.importFiles(Options{Stdin: log, Prefix: "%n %p "}, []string{"-"})
	if err != nil {
		t.Fatal(err)
	}
	if st := tally.Of(tr); st.Commits != 2*n || st.ByIsolation[trace.Serializable] != n || st.Sessions != 3 || st.Longest != 200*time.Millisecond || len(tr.Objects) != n+1 {
		t.Errorf("%+v, %d objects", st, len(tr.Objects))
	}
	s := &session{im: newImporter(storeMemory), ops: &opList{}}
	for range 100_000 {
		s.ensureOpen()
		s.end(trace.Commit)
	}
	if len(s.ops.data) > 5<<10 || s.im.listMemory > 70<<10 {
		t.Errorf("%d bytes are held, and %d are counted", len(s.ops.data), s.im.listMemory)
	}
}

// TestSharedRecordsAcrossBatches has more shared messages than sharedRecords reads at once.
func TestSharedRecordsAcrossBatches(t *testing.T) {
	im := newImporter(storeMemory)
	for _, first := range []int{0, 100} {
		for i := range 700 {
			hash := (&entry{line: fmt.Sprint(first + i)}).hash()
			im.hashes.Append(hash[:])
		}
	}
	a, b := &logFile{to: 700}, &logFile{from: 700, to: 1400}
	if got := [...]int{im.sharedRecords(a, b), im.sharedRecords(b, a), im.sharedRecords(a, a)}; got != [...]int{600, 0, 0} {
		t.Error(got)
	}
}

package store

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"xidlab/core"
)

func skipSync(*os.File) error { return nil }

// awaitCheckpoint returns once no checkpoint runs in the background.
func (s *Store) awaitCheckpoint() error {
	s.checkpointing.Lock()
	defer s.checkpointing.Unlock()
	return s.checkpointErr
}

func TestLogStaysBounded(t *testing.T) {
	f := newFixture(t)
	want := state{}
	for i := range 5000 {
		if i%2000 == 0 {
			f.restart()
			f.log.sync = skipSync
		}
		key := strconv.Itoa(i % 10)
		want[key] = strconv.Itoa(i)
		f.put(key, want[key])
		f.must(f.awaitCheckpoint())
		info, err := os.Stat(f.path)
		f.must(err)
		if info.Size() > fewestBytes+2000 {
			t.Fatalf("the log has %d bytes after %d commits", info.Size(), i)
		}
	}
	f.restart()
	f.holds(want)
	if f.Position() != 5000 || !slices.Equal(f.files(), []string{"log"}) {
		t.Errorf("the position is %d, and the files are %v", f.Position(), f.files())
	}
}

// No run has enough writes for a checkpoint of its own.
func TestLogStaysBoundedOverShortRuns(t *testing.T) {
	f := newFixture(t)
	for range 10 {
		f.put("key", strings.Repeat("v", fewestBytes/4))
		f.restart()
		if n := len(f.readLog()); n > 2*fewestBytes {
			t.Fatalf("the log has %d bytes", n)
		}
	}
}

func TestRestartRestoresTheBound(t *testing.T) {
	f := newFixture(t)
	early := f.writer("early", "value") // Its record follows the checkpoint, with a low xid.
	for range 1000 {
		f.must(f.Begin().Commit())
	}
	f.put("late", "value")
	bound := f.m.PeekNext()
	f.must(f.Checkpoint(), early.Commit())
	f.restart()
	f.holds(state{"early": "value", "late": "value"})
	if txn := f.Begin(); txn.xid < bound {
		t.Errorf("the new xid %d is below the checkpoint's bound %d", txn.xid, bound)
	}
}

func TestCheckpointKeepsCommitThatIsNotYetVisible(t *testing.T) {
	f := newFixture(t)
	txn := f.writer("key", "value")
	reached, resume := f.stallNextSync()
	commit := start(txn.Commit)
	<-reached
	checkpoint := start(f.Checkpoint)
	awaitLocked("(*Store).checkpoint", checkpoint)
	resume()
	f.must(<-commit, <-checkpoint)
	f.restart()
	f.holds(state{"key": "value"})
}

func TestWritersGoOnDuringCheckpoint(t *testing.T) {
	f := newFixture(t)
	want := f.fill(10, "old")
	// The checkpoint stalls first in its scan, and then in the sync of its rows.
	latch := &f.shards[0].latch
	if f.shard("during the scan") == &f.shards[0] {
		latch = &f.shards[1].latch
	}
	latch.Lock()
	checkpoint := start(f.Checkpoint)
	awaitLocked("(*shard).collect", checkpoint)
	f.put("during the scan", "new")
	reached, resume := f.stallNextSync()
	latch.Unlock()
	<-reached
	f.put("during the sync", "new")
	resume()
	f.must(<-checkpoint)
	f.put("afterwards", "new")
	maps.Copy(want, state{"during the scan": "new", "during the sync": "new", "afterwards": "new"})
	f.restart()
	f.holds(want)
}

func TestEndedCheckpointKeepsTheLog(t *testing.T) {
	f := newFixture(t)
	f.fill(100, "old")
	f.shards[0].latch.Lock()
	checkpoint := start(f.Checkpoint)
	awaitLocked("(*shard).collect", checkpoint)
	holder := f.Holders()[0]
	err := holder.End()
	f.shards[0].latch.Unlock()
	f.must(err)
	f.fails(<-checkpoint, core.ErrTooOld, ErrEnded)
	if holder.Kind != KindCheckpoint || !slices.Equal(f.files(), []string{"log"}) {
		t.Errorf("the holder was a %s, and the files are %v", holder.Kind, f.files())
	}
	want := f.fill(100, "new")
	f.restart()
	f.holds(want)
}

// startingLogs returns a log of each version, which holds the key "key" with the value "value".
func startingLogs(t *testing.T) map[string]string {
	f := newFixture(t)
	f.put("key", "value")
	return map[string]string{"version 1": version1(1, "key", "value"), "version 2": f.readLog()}
}

// The test copies the folder at each sync, as a crash would leave it. It also checks the order of syncs and rename.
func TestCrashDuringCheckpoint(t *testing.T) {
	for name, content := range startingLogs(t) {
		t.Run(name, func(t *testing.T) {
			f := withLog(t, content)
			var crashes, steps []string
			var synced []byte
			f.log.sync = func(*os.File) error {
				crashes = append(crashes, t.TempDir())
				steps = append(steps, strings.Join(f.files(), " and "))
				if data, err := os.ReadFile(f.path + ".next-checkpoint"); err == nil {
					synced = data
				}
				return os.CopyFS(crashes[len(crashes)-1], os.DirFS(filepath.Dir(f.path)))
			}
			f.must(f.Checkpoint())
			f.log.sync = skipSync
			if string(synced) != f.readLog() {
				t.Error("the draft was renamed before all of it was synced")
			}
			if syncsFolders && steps[len(steps)-1] != "log" {
				t.Errorf("no sync followed the rename: %q", steps)
			}
			for _, dir := range crashes {
				crashed := &fixture{t: t, path: filepath.Join(dir, "log")}
				crashed.open()
				crashed.holds(state{"key": "value"})
				if files := crashed.files(); !slices.Equal(files, []string{"log"}) {
					t.Errorf("Open left the files %v", files)
				}
				crashed.must(crashed.Close())
			}
		})
	}
}

func TestFailedSyncOfCheckpoint(t *testing.T) {
	const folderSync = 3
	for failing := 1; failing < folderSync || failing == folderSync && syncsFolders; failing++ {
		t.Run(fmt.Sprint("sync ", failing), func(t *testing.T) {
			f := newFixture(t)
			f.put("key", "old")
			syncs := 0
			f.log.sync = func(*os.File) error {
				syncs++
				if syncs == failing {
					return errDisk
				}
				return nil
			}
			f.fails(f.Checkpoint(), errDisk)
			if files := f.files(); !slices.Equal(files, []string{"log"}) {
				t.Errorf("the checkpoint left the files %v", files)
			}
			want := state{"key": "old"}
			if failing == folderSync {
				f.fails(f.writer("key", "new").Commit(), errDisk)
			} else {
				f.put("key", "new")
				want["key"] = "new"
			}
			f.restart()
			f.holds(want)
		})
	}
}

func TestCloseReportsFailedBackgroundCheckpoint(t *testing.T) {
	f := newFixture(t)
	log, attempts := f.log.file, 0
	f.log.sync = func(file *os.File) error {
		if file == log {
			return nil
		}
		attempts++
		return errDisk
	}
	for range 2*fewestWrites - 1 {
		f.put("key", strings.Repeat("v", fewestBytes/fewestWrites))
		f.awaitCheckpoint()
	}
	f.fails(f.Close(), errDisk)
	if attempts != 1 {
		t.Errorf("the store made %d attempts", attempts)
	}
}

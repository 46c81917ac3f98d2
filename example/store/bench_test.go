package store

import (
	"errors"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

func openForBenchmark(b *testing.B, path string, sync func(*os.File) error) *Store {
	s, err := Open(path)
	if err != nil {
		b.Fatal(err)
	}
	s.log.sync = sync
	return s
}

// BenchmarkGroupCommit gives 200 writers a sync of 1 ms, with checkpoints and a vacuum. It alternates between group
// commit and a mutex around Commit, which gives each commit its own sync.
func BenchmarkGroupCommit(b *testing.B) {
	const writers, each = 200, 128
	var syncs atomic.Int64
	s := openForBenchmark(b, filepath.Join(b.TempDir(), "log"), func(*os.File) error {
		syncs.Add(1)
		time.Sleep(time.Millisecond)
		return nil
	})
	defer s.Close()
	// round returns the seconds for each commit.
	round := func(commits int, commit func(*Txn) error) float64 {
		began := time.Now()
		var all sync.WaitGroup
		for writer := range writers {
			all.Go(func() {
				for i := range commits {
					txn := s.BeginContext(b.Context())
					if err := errors.Join(txn.Put(strconv.Itoa(writer), strconv.Itoa(i)), commit(txn)); err != nil {
						b.Error(err)
					}
				}
			})
		}
		all.Wait()
		s.Vacuum()
		if err := s.awaitCheckpoint(); err != nil {
			b.Fatal(err)
		}
		return time.Since(began).Seconds() / float64(writers*commits)
	}
	var mu sync.Mutex
	commitAlone := func(txn *Txn) error {
		mu.Lock()
		defer mu.Unlock()
		return txn.Commit()
	}
	var grouped, alone float64
	var groupedSyncs int64
	for b.Loop() {
		syncs.Store(0)
		grouped += round(each, (*Txn).Commit)
		groupedSyncs += syncs.Load()
		alone += round(1, commitAlone)
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(float64(b.N)/grouped, "commits/s")
	b.ReportMetric(float64(b.N)/alone, "ungrouped-commits/s")
	b.ReportMetric(float64(b.N*writers*each)/float64(groupedSyncs), "commits/sync")
	b.ReportMetric(alone/grouped, "ratio")
}

// BenchmarkRestart compares the logs after 10,000 and 100,000 commits to the same 1,000 rows, under default options.
// A log grows and shrinks between checkpoints. So each figure is the mean of 50 logs, which a crash would have left
// during the last 5,000 commits. The worst ratio compares the largest late log with the smallest early one.
func BenchmarkRestart(b *testing.B) {
	const rows, early, late, window, logs = 1000, 10_000, 100_000, 5000, 50
	const value = "a value of 20 bytes."
	path := filepath.Join(b.TempDir(), "log")
	s := openForBenchmark(b, path, skipSync)
	defer s.Close()
	type series struct {
		paths                    []string
		bytes, smallest, largest int
		elapsed                  time.Duration
	}
	commits := 0
	runTo := func(end int) *series {
		r, dir := new(series), b.TempDir()
		for ; commits < end; commits++ {
			txn := s.Begin()
			if err := errors.Join(txn.Put(strconv.Itoa(commits%rows), value), txn.Commit()); err != nil {
				b.Fatal(err)
			}
			if commits < end-window || commits%(window/logs) != 0 {
				continue
			}
			s.Vacuum()
			saved := filepath.Join(dir, strconv.Itoa(commits))
			data, err := os.ReadFile(path)
			if err := errors.Join(err, os.WriteFile(saved, data, 0o600)); err != nil {
				b.Fatal(err)
			}
			if len(r.paths) == 0 || len(data) < r.smallest {
				r.smallest = len(data)
			}
			r.largest = max(r.largest, len(data))
			r.bytes += len(data)
			r.paths = append(r.paths, saved)
			openForBenchmark(b, saved, skipSync).Close() // The first Open also syncs the copy.
		}
		return r
	}
	first, second := runTo(early), runTo(late)
	for b.Loop() {
		for i := range logs {
			for _, r := range []*series{first, second} {
				began := time.Now()
				restarted := openForBenchmark(b, r.paths[i], skipSync)
				r.elapsed += time.Since(began)
				restarted.Close()
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(second.elapsed.Seconds()*1000/float64(b.N*logs), "ms/restart")
	b.ReportMetric(float64(second.bytes)/logs, "B/log")
	b.ReportMetric(float64(second.elapsed)/float64(first.elapsed), "time-ratio")
	b.ReportMetric(float64(second.bytes)/float64(first.bytes), "size-ratio")
	b.ReportMetric(float64(second.largest)/float64(first.smallest), "worst-size-ratio")
}

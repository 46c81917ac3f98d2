package store

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"xidlab/core"
)

// A History serves reads as of a recent time. It keeps a moving window of readers, and shares their snapshots.
type History struct {
	mu    sync.Mutex
	marks []*Reader // The oldest is first.
}

// KeepHistory takes a snapshot now and after each step, until ctx ends or the store is closed. It keeps those that
// reads as of the last span need, so the vacuum lags by up to span plus step. A restart keeps no history. KeepHistory
// panics if step is not positive.
func (s *Store) KeepHistory(ctx context.Context, span, step time.Duration) *History {
	ticker := time.NewTicker(step)
	h := &History{marks: []*Reader{s.read(ctx, KindHistory)}}
	go func() {
		defer ticker.Stop()
		defer h.clear()
		for {
			select {
			case <-ticker.C:
				h.advance(s.read(ctx, KindHistory), span)
			case <-ctx.Done():
				return
			case <-s.log.closed:
				return
			}
		}
	}()
	return h
}

func (h *History) advance(newest *Reader, span time.Duration) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.marks = append(h.marks, newest)
	h.drop(max(h.find(newest.time.Add(-span)), 0)) // The mark that serves the start of the span stays.
}

func (h *History) clear() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.drop(len(h.marks))
}

// drop closes and removes the n oldest marks.
func (h *History) drop(n int) {
	for _, mark := range h.marks[:n] {
		mark.Close()
	}
	h.marks = slices.Delete(h.marks, 0, n)
}

// find returns the index of the newest mark that was taken at or before t, or -1.
func (h *History) find(t time.Time) int {
	i, exact := slices.BinarySearchFunc(h.marks, t, func(mark *Reader, t time.Time) int { return mark.time.Compare(t) })
	if exact {
		return i
	}
	return i - 1
}

// ReadAsOf starts a reader with the newest snapshot that was taken at or before t. So the reader sees no commit after
// t, and may lack those of the last step before t. [Reader.Time] says when its snapshot was taken. If the history has
// no such snapshot, the error wraps [core.ErrTooOld].
func (h *History) ReadAsOf(ctx context.Context, t time.Time) (*Reader, error) {
	h.mu.Lock() // It keeps the mark from being dropped while it is shared.
	defer h.mu.Unlock()
	if len(h.marks) == 0 {
		return nil, fmt.Errorf("%w: the history has ended", core.ErrTooOld)
	}
	i := h.find(t)
	if i < 0 {
		return nil, fmt.Errorf("%w: the history starts %v after that time; ask for a later time, or keep a longer span",
			core.ErrTooOld, h.marks[0].time.Sub(t))
	}
	return h.marks[i].Share(ctx)
}

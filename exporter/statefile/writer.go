package statefile

import (
	"errors"
	"sync"
	"time"

	"kafka-retention-exporter/engine"
)

// writeTimeout is how long a write may run before it is reported as failing.
const writeTimeout = 5 * time.Minute

// writer writes the state file in the background, one write at a time. Only the poll loop calls it.
type writer struct {
	store *store
	done  sync.WaitGroup

	mu      sync.Mutex
	started time.Time // of the write in progress; zero if there is none
	last    result
}

// failing reports whether the last write failed or hangs, or the file is protected.
func (w *writer) failing() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.started.IsZero() { // otherwise the store belongs to the write
		return w.last != written || w.store.existing == fileProtected
	}
	return w.last != written || time.Since(w.started) > writeTimeout
}

// start begins to write the engine's state. It returns false if another write is in progress.
func (w *writer) start(e *engine.Engine) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.started.IsZero() {
		return false
	}
	w.started = time.Now()
	state := e.Save()
	w.done.Go(func() { w.finish(w.store.write(e, state)) })
	return true
}

// wait returns when no write is in progress.
func (w *writer) wait() { w.done.Wait() }

// finish logs the result of a write if it differs from the last.
func (w *writer) finish(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	result := resultOf(err)
	if result != w.last {
		switch logger := w.store.logger; result {
		case written:
			logger.Info("State file writes recovered", "file", w.store.path)
		case lockedOut:
			logger.Warn("State file is locked by another exporter; not writing it until that one exits", "file", w.store.path)
		case failed:
			logger.Warn("State file not written", "err", err)
		}
	}
	w.started, w.last = time.Time{}, result
}

// result is how a write ended.
type result uint8

const (
	written result = iota
	lockedOut
	refused // the file is protected; the store has logged why
	failed
)

func resultOf(err error) result {
	switch {
	case err == nil:
		return written
	case errors.Is(err, errLocked):
		return lockedOut
	case errors.Is(err, errProtected):
		return refused
	}
	return failed
}

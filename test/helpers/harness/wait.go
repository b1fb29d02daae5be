package harness

import (
	"context"
	"sync"
	"testing"
	"time"

	"kafka-retention-exporter/test/helpers/wait"
)

// WaitTimeout bounds every wait for a condition.
const WaitTimeout = 6 * time.Minute

// Must ends the test if err is not nil.
func Must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Await polls a condition until it holds, or ends the test after WaitTimeout.
func Await(t *testing.T, what string, done func() bool) {
	t.Helper()
	wait.Until(t, WaitTimeout, what, done)
}

// Every calls do in the background until the test ends. An error fails the test and ends the calls.
func Every(t *testing.T, interval time.Duration, do func(context.Context) error) {
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		for ctx, tick := t.Context(), time.Tick(interval); ctx.Err() == nil; <-tick {
			if err := do(ctx); err != nil && ctx.Err() == nil {
				t.Error(err)
				return
			}
		}
	})
}

// Scenarios are subtests, by name, that must run at the same time whatever -parallel is.
type Scenarios map[string]func(*testing.T)

// Run returns when all subtests have ended.
func (all Scenarios) Run(t *testing.T) {
	var running sync.WaitGroup
	for name, scenario := range all {
		running.Go(func() { t.Run(name, scenario) })
	}
	running.Wait()
}

// SleepUntil returns at once if the time has passed.
func SleepUntil(at time.Time) { time.Sleep(time.Until(at)) }

package execute

import (
	"context"
	"errors"
	"fmt"
	"time"

	"kafka-retention-exporter/model"
)

// Clock tells the time and waits.
type Clock interface {
	Now() model.Instant
	// Sleep waits for d. An error ends the run.
	Sleep(ctx context.Context, d time.Duration) error
}

// SystemClock is the [Clock] of this host.
type SystemClock struct{}

// Now returns the present time.
func (SystemClock) Now() model.Instant { return model.InstantOf(time.Now()) }

// Sleep waits for d, or until ctx ends.
func (SystemClock) Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// ErrInterrupted marks the error of a [Clock].
var ErrInterrupted = errors.New("the run was interrupted, and can be repeated")

// Sleep waits for d. Its error says that the run was interrupted.
func Sleep(ctx context.Context, clock Clock, d time.Duration) error {
	if err := clock.Sleep(ctx, d); err != nil {
		return fmt.Errorf("%w (%w)", ErrInterrupted, err)
	}
	return nil
}

package main

import (
	"context"
	"fmt"
	"time"
)

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// await calls done after every period until it returns true or an error, for at most two minutes.
func await(ctx context.Context, what string, period time.Duration, done func() (bool, error)) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	for {
		if err := sleep(ctx, period); err != nil {
			return fmt.Errorf("wait for %s: %w", what, err)
		}
		if ok, err := done(); ok || err != nil {
			return err
		}
	}
}

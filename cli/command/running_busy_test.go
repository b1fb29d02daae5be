package command

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestARequestObeysRetryAfter(t *testing.T) {
	errRefused := errors.New("503 Service Unavailable")
	const always = 1000
	for name, c := range map[string]struct {
		header   string
		refusals int
		took     time.Duration
		want     error
	}{
		"seconds":            {"7", 2, 14 * time.Second, nil},
		"zero":               {"0", 3, 3 * time.Second, nil},
		"for at most a time": {"1", always, time.Minute, errRefused},
		"too late":           {"3600", 1, 0, errRefused},
		"no header":          {"", 1, 0, errRefused},
		"an invalid header":  {"-1", 1, 0, errRefused},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, tries := time.Now(), 0
			err := whileBusy(t.Context(), func() error {
				if tries++; tries > c.refusals {
					return nil
				}
				return statusError{errRefused, c.header}
			})
			if fmt.Sprint(err) != fmt.Sprint(c.want) || time.Since(began) != c.took {
				t.Errorf("%s: %v after %v, want %v after %v", name, err, time.Since(began), c.want, c.took)
			}
		})
	}
}

func TestAnInterruptionEndsTheWaitForABusyExporter(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := whileBusy(ctx, func() error { return statusError{errors.New("busy"), "30"} }); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v", err)
	}
}

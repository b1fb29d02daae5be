package execute

import (
	"context"
	"errors"
	"time"

	"kafka-retention-exporter/model"
)

const (
	// maxPolls is how many polls a wait for the exporter may last.
	maxPolls = 3
	// A poll is given at least shortestPoll, because it can take longer than a short interval, and at most longestPoll.
	shortestPoll = 5 * time.Second
	longestPoll  = time.Hour
	// The pause between two requests to the exporter is a tenth of the poll interval, within these bounds.
	shortestPause = 50 * time.Millisecond
	longestPause  = time.Second
	// Kafka gets readLimit to answer or to show a change, and is asked again after each readPause.
	readLimit = 15 * time.Second
	readPause = 500 * time.Millisecond
)

var (
	errNoPoll = errors.New("the exporter has not finished a new poll in the time of three")
	// ErrNotShown says that new polls came, but none showed what the wait was for.
	ErrNotShown = errors.New("the exporter does not show them within three polls")
)

// AskExporter gets a new answer, and returns when its poll began and when it was given, both by the exporter's clock.
type AskExporter func() (started, now model.Instant, _ error)

// AwaitNewPoll asks until the answer is from a poll that began after this call, and isShown holds. It compares only times
// of the exporter's clock. A request that fails is repeated until the wait ends, and its error is then the result.
func AwaitNewPoll(ctx context.Context, clock Clock, interval time.Duration, ask AskExporter, isShown func() bool) error {
	deadline := clock.Now().Add(model.MillisOf(maxPolls * min(max(interval, shortestPoll), longestPoll)))
	pause := min(max(interval/10, shortestPause), longestPause)

	var since model.Maybe[model.Instant]
	newPolls := map[model.Instant]bool{}
	for {
		started, now, err := ask()
		if err == nil {
			since = model.Known(since.Or(now))
			err = errNoPoll
			if since.Or(0).Before(started) {
				if isShown() {
					return nil
				}
				newPolls[started] = true
				err = ErrNotShown
			}
		}
		if len(newPolls) >= maxPolls || deadline.Before(clock.Now().Add(model.MillisOf(pause))) {
			return err
		}
		if err := Sleep(ctx, clock, pause); err != nil {
			return err
		}
	}
}

// AwaitKafka calls read until that reports success, or for readLimit. Its error is only that of an interruption.
func AwaitKafka(ctx context.Context, clock Clock, read func() (ok bool)) error {
	deadline := clock.Now().Add(model.MillisOf(readLimit))
	for !read() && clock.Now().Before(deadline) {
		if err := Sleep(ctx, clock, readPause); err != nil {
			return err
		}
	}
	return nil
}

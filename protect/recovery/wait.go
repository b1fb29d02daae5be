package recovery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/protect"
	"kafka-retention-exporter/verdict"
)

const (
	// maxPolls is how many polls a wait for the exporter may last.
	maxPolls = 3
	// A poll is given at least shortestPoll, because it can take longer than a short interval, and at most longestPoll.
	shortestPoll = 5 * time.Second
	longestPoll  = time.Hour
	// The pause between two requests for the plan is a tenth of the poll interval, within these bounds.
	shortestPause = 50 * time.Millisecond
	longestPause  = time.Second
	// Kafka gets readLimit to answer or to show a change, and is asked again after each readPause.
	readLimit = 15 * time.Second
	readPause = 500 * time.Millisecond
)

var (
	errNoPoll   = errors.New("the exporter has not finished a new poll in the time of three")
	errNotShown = errors.New("the exporter does not show them within three polls")
)

// awaitPoll waits for the plan of a poll that began after this call, and for which isShown holds.
func (r *run) awaitPoll(ctx context.Context, isShown func() bool) error {
	if r.plan().HasGap(verdict.NoHistory) {
		r.report("Polling the cluster again.")
	} else {
		r.report("Waiting for the exporter's next poll.")
	}
	ask := func() (started, now model.Instant, _ error) {
		err := r.askForPlan(ctx)
		return r.result.Answer.PollStarted, r.result.Answer.Now, err
	}
	return awaitNewPoll(ctx, r.Clock, r.result.Answer.Interval, ask, isShown)
}

// askExporter gets a new answer, and returns when its poll began and when it was given, both by the exporter's clock.
type askExporter func() (started, now model.Instant, _ error)

// awaitNewPoll asks until the answer is from a poll that began after this call, and isShown holds. It compares only times
// of the exporter's clock. A request that fails is repeated until the wait ends, and its error is then the result.
func awaitNewPoll(ctx context.Context, clock Clock, interval time.Duration, ask askExporter, isShown func() bool) error {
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
				err = errNotShown
			}
		}
		if len(newPolls) >= maxPolls || deadline.Before(clock.Now().Add(model.MillisOf(pause))) {
			return err
		}
		if err := sleep(ctx, clock, pause); err != nil {
			return err
		}
	}
}

// awaitGroupRead waits for a new poll that has read the group. The exporter keeps the last members and offsets of a group that
// has vanished until a second poll confirms that, and a KIP-848 group with old commits vanishes when its members stop. If no
// poll reads the group, the run goes on with a plan that says so.
func (r *run) awaitGroupRead(ctx context.Context) error {
	isRead := func() bool { return r.watch.members.Exist || !r.plan().HasGap(verdict.ReadFailed) }
	if err := r.awaitPoll(ctx, isRead); !errors.Is(err, errNotShown) {
		return err
	}
	return nil
}

// awaitKafka calls read until that reports success, or for readLimit. Its error is only that of an interruption.
func awaitKafka(ctx context.Context, clock Clock, read func() (ok bool)) error {
	deadline := clock.Now().Add(model.MillisOf(readLimit))
	for !read() && clock.Now().Before(deadline) {
		if err := sleep(ctx, clock, readPause); err != nil {
			return err
		}
	}
	return nil
}

// isTransient reports whether a request has failed in a way that may pass. A write may then still take effect.
func isTransient(err error) bool {
	_, isRefused := errors.AsType[protect.RefusedError](err)
	isFinal := func(final error) bool { return errors.Is(err, final) }
	return err != nil && !isRefused && !slices.ContainsFunc([]error{ErrDenied, ErrHasMembers, ErrNotSent, protect.ErrNoTopic}, isFinal)
}

// errInterrupted marks the error of a [Clock].
var errInterrupted = errors.New("the run was interrupted, and can be repeated")

func sleep(ctx context.Context, clock Clock, d time.Duration) error {
	if err := clock.Sleep(ctx, d); err != nil {
		return fmt.Errorf("%w (%w)", errInterrupted, err)
	}
	return nil
}

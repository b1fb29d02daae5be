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

// awaitPoll waits for the plan of a poll that began after this call, and for which isShown holds. It compares only times
// of the exporter's clock. A request that fails is repeated until the wait ends, and its error is then the result.
func (r *run) awaitPoll(ctx context.Context, isShown func() bool) error {
	if r.plan().HasGap(verdict.NoHistory) {
		r.report("Polling the cluster again.")
	} else {
		r.report("Waiting for the exporter's next poll.")
	}
	interval := r.result.Answer.Interval
	deadline := r.Clock.Now().Add(model.MillisOf(maxPolls * min(max(interval, shortestPoll), longestPoll)))
	pause := min(max(interval/10, shortestPause), longestPause)

	var since model.Maybe[model.Instant]
	newPolls := map[model.Instant]bool{}
	for {
		err := r.askForPlan(ctx)
		if err == nil {
			answer := &r.result.Answer
			since = model.Known(since.Or(answer.Now))
			err = errNoPoll
			if since.Or(0).Before(answer.PollStarted) {
				if isShown() {
					return nil
				}
				newPolls[answer.PollStarted] = true
				err = errNotShown
			}
		}
		if len(newPolls) >= maxPolls || deadline.Before(r.Clock.Now().Add(model.MillisOf(pause))) {
			return err
		}
		if err := r.sleep(ctx, pause); err != nil {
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
func (r *run) awaitKafka(ctx context.Context, read func() (ok bool)) error {
	deadline := r.Clock.Now().Add(model.MillisOf(readLimit))
	for !read() && r.Clock.Now().Before(deadline) {
		if err := r.sleep(ctx, readPause); err != nil {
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

func (r *run) sleep(ctx context.Context, d time.Duration) error {
	if err := r.Clock.Sleep(ctx, d); err != nil {
		return fmt.Errorf("%w (%w)", errInterrupted, err)
	}
	return nil
}

package collector

import (
	"context"
	"errors"
	"time"
)

// waits is the one rule for how long a poll, a sample or a series of lookups waits for a broker:
//
//   - Each broker has a budget of BrokerDeadline.
//   - A broker that answers may also take until longUntil, whatever it has spent.
//   - A poll ends BrokerDeadline later, so a broker that has not spent its budget keeps it.
//   - A lookup then gets at most half of the time that is left, so that the lookups end before the next poll is due.
type waits struct {
	// longUntil is the zero time if there is no long wait.
	longUntil time.Time
	// pollEnd or lookupsEnd is when those must be over, if there is a long wait. Otherwise they are the zero time.
	pollEnd, lookupsEnd time.Time
	// answeredSince is the start of the previous poll. A broker answers if it has answered anything since, even a handshake.
	answeredSince time.Time
}

func (c Config) hasLongWait() bool { return c.SlowBrokerDeadline > c.BrokerDeadline }

// longestPoll returns the time within which a poll ends.
func (c Config) longestPoll() time.Duration {
	return max(c.SlowBrokerDeadline, c.BrokerDeadline) + c.BrokerDeadline
}

// waitsOfPoll returns the waits of a poll that begins now.
func (c Config) waitsOfPoll(previousPoll time.Time) waits {
	if !c.hasLongWait() {
		return waits{}
	}
	now := time.Now()
	return waits{longUntil: now.Add(c.SlowBrokerDeadline), pollEnd: now.Add(c.longestPoll()), answeredSince: previousPoll}
}

// waitsOfLookups returns the waits of some lookups. They leave the other brokers BrokerDeadline before ctx ends.
func (c Config) waitsOfLookups(ctx context.Context, previousPoll time.Time) waits {
	w := c.waitsOfPoll(previousPoll)
	if deadline, limited := ctx.Deadline(); limited && c.hasLongWait() {
		w.longUntil, w.lookupsEnd = earlier(w.longUntil, deadline.Add(-c.BrokerDeadline)), deadline
	}
	return w
}

// limit returns the context of one request. lastAnswer says when the broker has last answered. If the request takes too long,
// the context's cause is context.DeadlineExceeded.
func (w waits) limit(ctx context.Context, budget time.Duration, lastAnswer func() time.Time) (context.Context, context.CancelFunc) {
	if !w.lookupsEnd.IsZero() {
		budget = min(budget, max(time.Until(w.longUntil), time.Until(w.lookupsEnd)/2))
	}
	answers := func() bool { return hasAnsweredSince(w.answeredSince, lastAnswer()) }
	if time.Until(w.longUntil) <= budget || budget <= 0 && !answers() {
		return context.WithTimeout(ctx, budget)
	}
	ctx, endWait := context.WithDeadline(ctx, w.longUntil)
	ctx, giveUp := context.WithCancelCause(ctx)
	timer := time.AfterFunc(budget, func() {
		if !answers() { // The handshake for this very request counts, so it is asked only now.
			giveUp(context.DeadlineExceeded)
		}
	})
	return ctx, func() {
		timer.Stop()
		giveUp(nil)
		endWait()
	}
}

func hasAnsweredSince(since, lastAnswer time.Time) bool {
	return !lastAnswer.IsZero() && !lastAnswer.Before(since)
}

// causeOr returns why ctx has ended if err only says that it has, and otherwise err.
func causeOr(ctx context.Context, err error) error {
	if errors.Is(err, context.Canceled) && ctx.Err() != nil {
		return context.Cause(ctx)
	}
	return err
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	"kafka-retention-exporter/examples/world"
	"kafka-retention-exporter/model"
)

// leadTime is the age of the forecast that a loss is compared with.
const leadTime = 30 * time.Second

// monitor displays the forecasts and compares each loss with its forecast.
type monitor struct {
	api, url string
	world    *world.World
	out      *screen
	history  map[string][]sample
	lost     map[string]bool
	planned  string // the group whose plan is shown, or ""
	// wayBack is the dry run of rollback, once that is safe.
	wayBack string
}

// sample is a group's forecast loss time as of one moment.
type sample struct {
	at   model.Instant
	loss *instant
}

// run refreshes the screen every second until ctx ends.
func (w *monitor) run(ctx context.Context) error {
	w.history, w.lost = map[string][]sample{}, map[string]bool{}
	w.out.printLinks(w.url)
	kept := world.Retention
	for ctx.Err() == nil {
		pairs, err := fetchForecasts(ctx, w.api)
		if err != nil {
			return err
		}
		now := time.Now()
		for _, p := range pairs {
			w.record(p, model.InstantOf(now))
		}
		w.updatePlan(ctx, pairs)
		if len(pairs) > 0 {
			if err := w.updateWayBack(ctx); err != nil {
				return err
			}
		}
		if next := retention(pairs); next != kept {
			w.out.event(fmt.Sprintf("protect changed the retention from %s to %s; seen at %s", kept, next, formatTime(model.InstantOf(now))))
			kept = next
		}
		w.out.show(now, pairs, w.url)
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
	}
	return nil
}

// updatePlan shows the plan for one group that is below the log start, until that group reads again.
func (w *monitor) updatePlan(ctx context.Context, pairs []pair) {
	if w.lost[w.planned] {
		return
	}
	i := slices.IndexFunc(pairs, pair.lost)
	if i < 0 {
		w.planned = ""
		w.out.setPlan("")
		return
	}
	w.planned = pairs[i].Group
	w.out.setPlan(dryRun(ctx, w.url, "recover", w.planned))
}

// updateWayBack shows the dry run of rollback from the time at which that becomes safe.
func (w *monitor) updateWayBack(ctx context.Context) error {
	if w.wayBack != "" {
		return nil
	}
	isSafe, err := canRollBack(ctx, w.url)
	if isSafe {
		w.wayBack = dryRun(ctx, w.url, "rollback")
		w.out.setWayBack(w.wayBack)
	}
	return err
}

// record keeps a group's forecast and announces a new loss.
func (w *monitor) record(p pair, now model.Instant) {
	newLoss := p.lost() && !w.lost[p.Group]
	w.lost[p.Group] = p.lost()
	if newLoss && p.Committed != nil {
		if at, ok := w.world.Passed(model.Offset(*p.Committed)); ok {
			w.out.event(p.Group + " " + w.verdict(p.Group, at))
		}
	}
	if p.lost() {
		return
	}
	history := append(w.history[p.Group], sample{now, p.Loss})
	for len(history) > 0 && history[0].at < now.Add(-model.MillisOf(2*leadTime)) {
		history = history[1:]
	}
	w.history[p.Group] = history
}

// verdict compares the time of a loss with the forecast from leadTime earlier.
func (w *monitor) verdict(group string, at model.Instant) string {
	text := "lost at " + formatTime(at)
	var earlier *sample
	for i, s := range w.history[group] {
		if s.at <= at.Add(-model.MillisOf(leadTime)) {
			earlier = &w.history[group][i]
		}
	}
	switch {
	case earlier == nil:
		return text + ", less than 30 s after it was first seen"
	case earlier.loss == nil:
		return text + ", 30 s earlier there was no forecast yet"
	case earlier.loss.Instant == model.Forever:
		return text + ", forecast 30 s earlier saw no loss"
	}
	off := earlier.loss.Sub(at).Duration().Abs().Seconds()
	return fmt.Sprintf("%s, forecast 30 s earlier said %s (off by %.1f s)", text, formatTime(earlier.loss.Instant), off)
}

func formatTime(at model.Instant) string {
	return time.UnixMilli(int64(at)).Round(time.Second).Format("15:04:05")
}

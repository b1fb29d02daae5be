package random

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"kafka-retention-exporter/engine"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/test/helpers/sim"
	"kafka-retention-exporter/test/stories/judges"
	"kafka-retention-exporter/test/stories/player"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
)

// history is what the exporter said about a group with one consumer, until that consumer first lost records.
type history struct {
	polls        []polledVerdict
	pollInterval model.Millis
	// lostAt is when retention first deleted a record that it had not read, or an offset with unread records expired.
	// It is 0 if neither has happened.
	lostAt model.Millis
	// expired is the partition of that offset. It is unknown for a loss to retention.
	expired model.Maybe[int]
}

// polledVerdict is a verdict, with the true backlog at its time.
type polledVerdict struct {
	at       model.Millis
	critical bool
	timeLeft model.Maybe[model.Millis]
	unread   float64
}

// everyTick calls a function in each tick, after the retention check.
func everyTick(s *player.Story, do func()) {
	s.After(s.Tick/2-s.Elapsed(), func() { s.Every(s.Tick, do) })
}

// follow returns the history of a group on the topic orders, which fills as the story is played. It has the polls from a
// time on.
func follow(s *player.Story, group string, from model.Millis) *history {
	h := &history{}
	everyTick(s, func() { h.noteLoss(s.Consumer(group, "orders"), s.Elapsed()) })
	s.Exporter.Polled = append(s.Exporter.Polled, func(result *engine.Result) {
		i := slices.IndexFunc(result.Verdicts, func(v verdict.Verdict) bool { return v.Group == group })
		if s.Elapsed() < from || h.lostAt != 0 || i < 0 {
			return
		}
		h.pollInterval = s.Poll
		v := &result.Verdicts[i]
		deadline, known := v.Deadline.Get()
		unread := unreadOfBusiest(s.Consumer(group, "orders"))
		h.polls = append(h.polls, polledVerdict{
			at: s.Elapsed(), critical: v.Severity == alertconfig.Critical, timeLeft: model.MaybeOf(deadline.Sub(s.Now), known), unread: unread,
		})
	})
	return h
}

// untilFirstLoss plays a story without an exporter, and returns the history of billing up to its first loss.
func untilFirstLoss(text string) (*history, error) {
	s := player.New()
	s.Exporter.StartsLater = true
	billing := follow(s, "billing", 0)
	s.IsOver = func() bool { return billing.lostAt != 0 }
	if _, err := s.Play(text); err != nil {
		return nil, err
	}
	if billing.lostAt == 0 {
		return nil, errors.New("billing loses nothing")
	}
	return billing, nil
}

// unreadOfBusiest returns a consumer's backlog on partition 0, which no other partition exceeds in traffic.
func unreadOfBusiest(c *sim.Consumer) float64 {
	if c.Offsets == nil {
		return 0
	}
	return float64(c.Topic.Partitions[0].Log.End() - c.Offsets[0])
}

func (h *history) noteLoss(c *sim.Consumer, now model.Millis) {
	if h.lostAt != 0 || c == nil { // The group may appear later.
		return
	}
	if _, deleted := c.Unread(); deleted > 0 || c.Missed > 0 {
		h.lostAt = now
		return
	}
	for _, partition := range c.ExpiredPartitions() {
		if c.Offsets[partition] < c.Topic.Partitions[partition].Log.End() {
			h.lostAt, h.expired = now, model.Known(partition)
		}
	}
}

// firstPage returns the time of the first critical verdict, if there was one.
func (h *history) firstPage() (at model.Millis, paged bool) {
	i := slices.IndexFunc(h.polls, func(p polledVerdict) bool { return p.critical })
	if i < 0 {
		return 0, false
	}
	return h.polls[i].at, true
}

// lead returns for how long the verdict had been critical without a break when the consumer lost records.
func (h *history) lead() (lead model.Millis) {
	for _, p := range slices.Backward(h.polls) {
		if !p.critical {
			break
		}
		lead = h.lostAt - p.at
	}
	return lead
}

// checkHealthy fails if a group has lost records or has paged.
func (h *history) checkHealthy(group string) error {
	if h.lostAt != 0 {
		return fmt.Errorf("%s is not healthy: it loses records at %s", group, judges.Clock(h.lostAt))
	}
	if at, paged := h.firstPage(); paged {
		return fmt.Errorf("the healthy group %s pages at %s", group, judges.Clock(at))
	}
	return nil
}

// followHealthyGroups returns the histories of the healthyGroups, by name.
func followHealthyGroups(s *player.Story) map[string]*history {
	histories := map[string]*history{}
	for _, group := range healthyGroups {
		histories[group] = follow(s, group, 0)
	}
	return histories
}

func checkHealthyGroups(histories map[string]*history) (err error) {
	for _, group := range healthyGroups {
		err = errors.Join(err, histories[group].checkHealthy(group))
	}
	return err
}

// logFirstPage logs when a group first paged, so that the output of two commits can be compared.
func logFirstPage(t *testing.T, seed uint64, group string, h *history) {
	firstPage := "never"
	if at, paged := h.firstPage(); paged {
		firstPage = judges.Clock(at)
	}
	t.Logf("seed %d, group %s: first page %s, first loss %s", seed, group, firstPage, judges.Clock(h.lostAt))
}

// pagesSince returns for how long the verdict was critical from a time on, and the longest break in that page. The time
// in which no exporter ran counts as neither.
func (h *history) pagesSince(from model.Millis) (critical, longestBreak model.Millis) {
	var currentBreak model.Millis
	for _, p := range h.polls {
		switch {
		case p.at < from:
		case p.critical:
			critical += h.pollInterval
			currentBreak = 0
		case critical > 0:
			currentBreak += h.pollInterval
			longestBreak = max(longestBreak, currentBreak)
		}
	}
	return critical, longestBreak
}

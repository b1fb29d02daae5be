package verdict

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"kafka-retention-exporter/internal/engine/verdict/alertconfig"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor"
)

// Extension is a topic whose retention protect has raised. The original retention decides the severity of its
// verdicts, because a raise removes no cause and can be undone at any time.
type Extension struct {
	// Original forecasts the topic under that retention.
	Original *predictor.Report
	Groups   map[string]Protection
}

// Protection is what an extension does for one group.
type Protection struct {
	// Until is when the extension ends or the group loses records despite it.
	Until model.Maybe[model.Instant]
	// Quiet postpones the page for retention until Until is near.
	Quiet bool
}

// Cover is what protect can be counted on to do for a group on a topic, whether or not that is extended.
type Cover struct {
	Raises          bool // It will raise the retention in time.
	RestoresOffsets bool // It will commit the offsets again when they have expired.
	Quiet           bool // Its rule has page: false.
}

// mutesExpiry reports whether the expiry of the group's offsets only warns.
func (c Cover) mutesExpiry() bool { return c.RestoresOffsets && c.Quiet }

// useOriginal replaces a pair's forecast by that under the original retention. A real loss is reported as it is.
func (e Extension) useOriginal(f *predictor.Forecast) {
	if e.Original == nil || f.State == model.Known(predictor.Lost) {
		return
	}
	i, found := slices.BinarySearchFunc(e.Original.Pairs, f.Key, func(other predictor.Forecast, key model.PairKey) int {
		return cmp.Or(strings.Compare(other.Key.Group, key.Group), other.Key.PartitionKey.Compare(key.PartitionKey))
	})
	if found && e.Original.Pairs[i].LastLost == f.LastLost {
		*f = e.Original.Pairs[i]
	}
}

// deadlineOf returns when a condition takes records, which protection postpones.
func (s *subject) deadlineOf(c *condition) model.Maybe[model.Instant] {
	until, protected := s.protection.Until.Get()
	if at, known := c.deadline.Get(); protected && known && (c.risk == Retention || c.risk == RetentionUsed || c.risk == OffsetsExpired) {
		return model.Known(max(at, until))
	}
	return c.deadline
}

// postponePages leaves the warnings of a quiet group to the original retention, and its pages to the protected deadline.
func (s *subject) postponePages() {
	if !s.protection.Quiet {
		return
	}
	for i, c := range s.conditions {
		if c.risk == Retention && c.pageWithin > 0 {
			s.conditions[i].pageWithin = 0
			c.deadline = s.deadlineOf(&c)
			s.add(c)
		}
	}
}

// moreTime suggests no raise while protect covers the group, because it would take that for a foreign change.
func (s *subject) moreTime(c *condition) raise {
	if s.isCovered(c) {
		return raise{}
	}
	return s.raises.of(s.topic)
}

// isCovered reports whether protect keeps the group's records for longer than the page threshold, or will.
func (s *subject) isCovered(c *condition) bool {
	if !s.protection.Until.IsKnown() {
		return s.cover.Raises
	}
	return s.severityOf(s.protection.Until, c.pair) != alertconfig.Critical
}

func (s *subject) protectionText() string {
	until, protected := s.protection.Until.Get()
	if !protected {
		return ""
	}
	return "It is protected until " + Timestamp(until) + " by a raised retention."
}

// Timestamp writes an instant for a message.
func Timestamp(at model.Instant) string {
	return time.UnixMilli(int64(at)).UTC().Format("2006-01-02 15:04:05 UTC")
}

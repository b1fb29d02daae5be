package statuspage

import (
	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/disks"
	"kafka-retention-exporter/verdict/topicconfig"
)

// topicSummary says what a topic keeps. It returns nil if the exporter does not watch the topic.
func (s scene) topicSummary(name string) []input {
	if s.Report == nil {
		return nil
	}
	topic, watched := s.Snapshot.Topics[name]
	if !watched {
		return nil
	}
	var settings model.Maybe[model.Settings]
	var size, rate total[model.Bytes]
	var oldest total[model.Millis]
	sizesAt, rates := s.now, disks.TrafficOf(s.Habits.Traffic).Rates(s.Snapshot, s.Report, name)
	for number := range topic.Partitions {
		p := s.Snapshot.Partitions.Get(model.PartitionKey{Topic: name, Partition: number})
		if own, fresh := s.LeaderSettings(p); fresh && !settings.IsKnown() {
			settings = model.Known(own)
		}
		values := s.View.Partition(p)
		perSecond, measured := rates[number].Planned.Get()
		perHour := model.MaybeOf(model.Bytes(perSecond*3600), measured && values.Size.IsKnown())
		if at, read := p.Size.At(); read && values.Size.IsKnown() {
			sizesAt = min(sizesAt, at)
		}
		size.add(totalOf(values.Size), view.Sum)
		rate.add(totalOf(perHour), view.Sum)
		oldest.add(totalOf(s.oldestAge(values)), view.Max)
	}
	return []input{
		{"retention.ms", orUnknown(settings, timeLimitText)},
		{"retention.bytes", orUnknown(settings, sizeLimitText)},
		{"cleanup.policy", orUnknown(settings, func(own model.Settings) string { return own.Policy.String() })},
		{"Partitions", human.Int(int(topic.Partitions))},
		{"Size without replicas", size.text(human.Bytes) + s.sizeAge(sizesAt)},
		{"Written per hour", rate.text(human.Bytes)},
		{"Age of the oldest record", oldest.text(ageText)},
	}
}

// sizeAge follows a size that was read before the last poll.
func (s scene) sizeAge(readAt model.Instant) string {
	if age := s.now.Sub(readAt); age > max(s.poll, minute) {
		return ", read " + roundedUp(age) + " ago"
	}
	return ""
}

// oldestAge returns the age of a partition's first record, which is 0 for an empty log.
func (s scene) oldestAge(p view.Partition) model.Maybe[model.Millis] {
	if p.LogStart.IsKnown() && p.LogStart == p.HighWatermark {
		return model.Known[model.Millis](0)
	}
	age, plausible := model.RecordAge(p.Oldest.Or(0), s.now)
	return model.MaybeOf(max(0, age), plausible && p.Oldest.IsKnown())
}

func timeLimitText(settings model.Settings) string {
	if limit, applies := settings.TimeLimit(); applies {
		return topicconfig.RetentionText(limit)
	}
	return "no limit"
}

func sizeLimitText(settings model.Settings) string {
	if limit, applies := settings.SizeLimit(); applies {
		return human.Bytes(limit) + " per partition"
	}
	return "no limit"
}

package logs

import (
	"math"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/history"
	"kafka-retention-exporter/predictor/internal/logstate"
)

// Facts are the offsets, the limits and the traffic of a partition, which are the same for all groups.
type Facts struct {
	Start, End     model.Maybe[model.Offset] // These are the log start offset and the high watermark.
	Size           model.Maybe[model.Bytes]
	Leader         model.Maybe[model.BrokerID]
	RetentionMs    model.Maybe[model.Millis] // RetentionMs is unknown if retention.ms does not apply.
	RetentionBytes model.Maybe[model.Bytes]  // RetentionBytes is unknown if retention.bytes does not apply.
	// RetentionOffsets is the number of offsets for which RetentionBytes stands. It is known only under the basis Offsets.
	RetentionOffsets model.Maybe[model.Offset]
	// DeleteRetention is delete.retention.ms. It is known only if the topic is compacted.
	DeleteRetention model.Maybe[model.Millis]
	// CheckInterval is the time between two retention checks. It is known only for Apache Kafka.
	CheckInterval model.Maybe[model.Millis]
	// Lifetime is how long a record is kept at present: retention.ms, or the time to append retention.bytes if that is shorter.
	Lifetime model.Maybe[model.Millis]
	// UsualLifetime is that time at the mean traffic of about a week. It is known only if it is longer than Lifetime.
	UsualLifetime model.Maybe[model.Millis]
	ProduceRate   model.Maybe[float64] // ProduceRate is in offsets per second.
	ByteRate      model.Maybe[float64] // ByteRate is the produce rate in bytes per second.
	Basis         Basis                // Basis lists the ways in which missing inputs simplify the forecasts. It is 0 for the full model.
}

// Deletion is when retention deletes one offset. A time of model.Forever means never.
type Deletion struct {
	At model.Maybe[model.Instant] // At is the best estimate.
	// Floor is a lower bound. The clock tolerance is already subtracted from it. It is unknown if an input is missing, and
	// for an offset that has expired.
	Floor model.Maybe[model.Instant]
	Rule  model.Maybe[Rule] // Rule is the limit that deletes the offset. It is unknown if none does.
	// ByAge is when the record at the offset is as old as retention.ms, or else a record that arrives now. It may lie in the
	// past. Where Floor is withheld, as after an expiry, ByAge is never before that bound.
	ByAge model.Maybe[model.Instant]
	// DueByAge is ByAge, but is known only once that record is half as old.
	DueByAge model.Maybe[model.Instant]
	// ActiveSegmentExpires is when the newest record is as old as retention.ms. It is known only if the leader's files show that the
	// offset is in the active segment, which Kafka deletes then unless the producer goes on.
	ActiveSegmentExpires model.Maybe[model.Instant]
	// SegmentBase and SegmentEnd are the estimated base offsets of the segment that holds the offset, and of the next segment.
	SegmentBase, SegmentEnd model.Maybe[model.Offset]
	// SegmentsKnown is set if the leader's segments were read from disk, or its last deletion has confirmed their estimate. That
	// counts only if the record arrived after the first poll.
	SegmentsKnown bool
}

func factsOf(part *logstate.Partition, now model.Instant) Facts {
	log := part.Log()
	settings := log.Settings()
	size, sized := log.Bytes().Size()
	in := Facts{
		Start:          model.MaybeOf(log.StartRead().Get()),
		End:            model.MaybeOf(log.EndRead().Get()),
		Size:           model.MaybeOf(size.Bytes, sized),
		RetentionMs:    model.MaybeOf(settings.TimeLimit()),
		RetentionBytes: model.MaybeOf(settings.SizeLimit()),
		Lifetime:       history.Lifetime(log, now),
		// Only Apache Kafka is known to run periodic retention checks. Nominal marks any other broker.
		CheckInterval:   model.MaybeOf(part.Checks().Interval, !settings.Nominal),
		Leader:          part.Leader().ID,
		DeleteRetention: settings.TombstonesKept(),
		Basis:           basisOf(part),
	}
	in.ProduceRate, in.ByteRate = reportedRates(part)
	in.UsualLifetime = usualLifetime(part, in.Lifetime)
	if log.SizeIsEstimated() {
		in.replaceEstimatedBytes(log.Bytes().PerOffset())
	}
	return in
}

// replaceEstimatedBytes leaves out the bytes that are only estimated, and gives the limit in offsets.
func (in *Facts) replaceEstimatedBytes(perOffset float64) {
	in.Size, in.ByteRate = model.Maybe[model.Bytes]{}, model.Maybe[float64]{}
	if limit, sized := in.RetentionBytes.Get(); sized {
		in.RetentionOffsets = model.Known(max(1, model.Saturate[model.Offset](math.Round(float64(limit)/perOffset))))
	}
	// The thresholds shrink with the usual lifetime. A guess must not shorten the time that a page for retention.ms gives.
	if in.Basis.Has(Unconfirmed) && in.RetentionMs.Or(0) > in.Lifetime.Or(0) {
		in.UsualLifetime = in.RetentionMs
	}
}

// EstimatedBytes returns how much of retention.bytes a number of offsets takes up. It is known only under the basis Offsets.
func (in *Facts) EstimatedBytes(offsets float64) model.Maybe[float64] {
	limit, known := in.RetentionOffsets.Get()
	return model.MaybeOf(offsets/float64(max(1, limit))*float64(in.RetentionBytes.Or(0)), known)
}

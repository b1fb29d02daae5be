package engine

import "kafka-retention-exporter/predictor"

// ReasonText says in a sentence why a forecast has no loss time.
func ReasonText(r predictor.Reason) string {
	switch r {
	case predictor.NoCommit:
		return "The group has not committed an offset for the partition yet."
	case predictor.ExpiredPosition:
		return "The group's committed offset expired or was deleted."
	case predictor.Stale:
		return "The forecast's inputs could not be refreshed."
	case predictor.Unreadable:
		return "The partition's or the group's offsets could not be read."
	case predictor.ConfigUnreadable:
		return "The topic config could not be read."
	case predictor.SizeUnreadable:
		return "The topic has retention.bytes, but the log size could not be read."
	case predictor.NoTimestamps:
		return "The records have no timestamps."
	case predictor.NotEnoughHistory:
		return "The consumption rate is unknown until the committed offset has advanced twice."
	case predictor.BeyondEnd:
		return "The committed offset is beyond the end of the log."
	case predictor.Recreated:
		return "The offset was committed before the topic was recreated."
	case predictor.SingleOffsetGap:
		return "One unread offset was deleted, but it may have been a transaction marker."
	case predictor.UnsupportedGroup:
		return "The broker does not report this group's offsets, or whether it consumed the deleted records."
	case predictor.BrokerUnverified:
		return "The broker has not been observed to follow Kafka's retention rules."
	case predictor.Limit:
		return "An exporter limit was reached."
	}
	return "The reason is unknown."
}

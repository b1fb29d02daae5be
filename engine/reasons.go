package engine

import "kafka-retention-exporter/predictor/forecast"

// ReasonText says in a sentence why a forecast has no loss time.
func ReasonText(r forecast.Reason) string {
	switch r {
	case forecast.NoCommit:
		return "The group has not committed an offset for the partition yet."
	case forecast.ExpiredPosition:
		return "The group's committed offset expired or was deleted."
	case forecast.Stale:
		return "The forecast's inputs could not be refreshed."
	case forecast.Unreadable:
		return "The partition's or the group's offsets could not be read."
	case forecast.ConfigUnreadable:
		return "The topic config could not be read."
	case forecast.SizeUnreadable:
		return "The topic has retention.bytes, but the log size could not be read."
	case forecast.NoTimestamps:
		return "The records have no timestamps."
	case forecast.NotEnoughHistory:
		return "The consumption rate is unknown until the committed offset has advanced twice."
	case forecast.BeyondEnd:
		return "The committed offset is beyond the end of the log."
	case forecast.Recreated:
		return "The offset was committed before the topic was recreated."
	case forecast.SingleOffsetGap:
		return "One unread offset was deleted, but it may have been a transaction marker."
	case forecast.UnsupportedGroup:
		return "The broker does not report this group's offsets, or whether it consumed the deleted records."
	case forecast.Limit:
		return "An exporter limit was reached."
	}
	return "The reason is unknown."
}

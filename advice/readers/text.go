package readers

import (
	"fmt"
	"time"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

var standingTexts = map[Standing]string{
	FallsBehind: "it falls behind, so it may lose records. Ask again when it has caught up",
	Expired:     "its offsets have expired, so it may lose records. If it is retired, set required: false",
	Gone:        "its offsets are gone, but it may return. If it is retired, set required: false",
	Abandoned:   "it seems abandoned, but it may return. If it is retired, delete it or set required: false",
	Exempt:      "it is left out, because it need not read",
	Visitor:     "its lags are left out, because it has only read briefly. If it must read, set required: true",
	Replaced:    "its lags are left out, because another group has replaced it",
	Deleted:     "its lags are left out, because its offsets were deleted",
	Left:        "its lags are left out, because its members read other topics",
}

// Text says what the standing means for a group. The standing must not be Reads.
func (s Standing) Text() string { return standingTexts[s] }

// String returns the remark as a line that begins with its group.
func (r Remark) String() string {
	var text string
	switch r.reason {
	case recurs:
		text = "it " + r.Habit() + ", so it would lose records"
	case backlog:
		text = "it is " + r.amount(r.Backlog) + " behind now"
	case seenOnce:
		text = fmt.Sprintf("it was %s behind on %s, and may lose records if that happens again. Keep more, unless that was an accident",
			human.Duration(r.Time.Largest), Day(r.Time.At))
	case replayed:
		text = fmt.Sprintf("it replayed %s of records on %s, which is more than the topic would keep", human.Duration(r.Replay.Largest), Day(r.Replay.At))
	case unwatched:
		text = fmt.Sprintf("it seems to read with pauses, and was watched for only %s, so a pause may outlast the new retention. "+
			"Ask an exporter once it has watched it for %s, on its status page or with --from. If it is retired, set required: false",
			human.Duration(r.Watched), human.Duration(r.toWatch))
	case standing:
		text = r.Standing.Text()
	}
	return "group " + human.Name(r.Group) + ": " + text
}

// Kind names what remarks with the same text have in common, apart from their groups and figures.
func (r Remark) Kind() string {
	if r.reason == standing {
		return "standing_" + string(r.Standing)
	}
	return [...]string{recurs: "usual_lag", backlog: "backlog", seenOnce: "lag_seen_once", replayed: "replay", unwatched: "watched_briefly"}[r.reason]
}

// Habit describes the lag that recurs, as in "runs every 10m and is then 9m behind".
func (r Remark) Habit() string {
	if r.Period > 0 {
		return "runs every " + human.Duration(r.Period) + " and is then " + r.amount(r.Usual()) + " behind"
	}
	return "has repeatedly been " + r.amount(r.Usual()) + " behind"
}

func (r Remark) amount(lag topicconfig.Limits) string {
	if r.Key == topicconfig.RetentionBytes && lag.Size > 0 {
		return human.Bytes(lag.Size)
	}
	return human.Duration(lag.Age)
}

// Day returns the date of an instant in UTC.
func Day(at model.Instant) string { return time.UnixMilli(int64(at)).UTC().Format(time.DateOnly) }

package habits

import (
	"kafka-retention-exporter/advice"
	"kafka-retention-exporter/advice/readers"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict/topicconfig"
)

// followedFor is how long a group is expected back after its offsets have expired, as for its losses.
const followedFor = 30 * 24 * hour

// reader is a group that has been behind on a topic, or whose offsets there have expired.
type reader struct {
	Group  string                `json:"g"`
	Period reading[model.Millis] `json:"p,omitzero"`
	Time   peaks[model.Millis]   `json:"t,omitzero"`
	Bytes  peaks[model.Bytes]    `json:"b,omitzero"`
	// Replay is the largest lag of a replay. ReplaysSince is when the present one began, or 0.
	Replay       reading[model.Millis] `json:"r,omitzero"`
	ReplaysSince model.Instant         `json:"rs,omitempty"`
	Standing     readers.Standing      `json:"s,omitempty"`
	// SeenAt is the last poll that reported the group. Older state files lack it.
	SeenAt model.Instant `json:"a,omitempty"`
	// AlertedAt is the last poll in which the group had an alert about the retention of the topic, or 0.
	AlertedAt model.Instant `json:"al,omitempty"`
	// WatchedFrom is how long the topic had been watched when the group appeared on it. It is 0 if no poll saw that.
	WatchedFrom model.Millis `json:"wf,omitempty"`
}

func (r *reader) summary() readers.Behavior {
	out := readers.Behavior{
		Group: r.Group, Standing: r.Standing, Time: r.Time.summary(), Bytes: r.Bytes.summary(),
		Replay: readers.Peaks[model.Millis]{Largest: r.Replay.Value, At: r.Replay.At},
	}
	// A period counts only if records have waited about that long. On a quiet topic, it may be that of the producer.
	if !isWellBelow(out.Time.Largest, r.Period.Value) {
		out.Period = r.Period.Value
	}
	return out.WithDelay(0)
}

// isOfIncident reports whether a lag that was seen at some time began before the group's last alert ended.
func (r *reader) isOfIncident(at model.Instant, age model.Millis) bool {
	return r.AlertedAt != 0 && at.Add(-age) <= r.AlertedAt
}

// sinceIncident returns the reader without the lags that began before its last alert ended.
func (r reader) sinceIncident() reader {
	if r.AlertedAt != 0 {
		r.Time, r.Bytes = r.Time.without(r.isOfIncident), r.Bytes.without(r.isOfIncident)
	}
	return r
}

// raise makes lag that of this reader where its own is larger.
func (r *reader) raise(lag *advice.Lag, own topicconfig.Limits) {
	presence{group: r.Group, backlog: own, oldestOn: r.Time.largest().Partition, largestOn: r.Bytes.largest().Partition}.raise(lag)
}

// add takes the lag of one poll.
func (r *reader) add(lag groupLag, now model.Instant, week int32) {
	lag.time.At, lag.time.Age, lag.time.Week = now, lag.time.Value, week
	lag.bytes.At, lag.bytes.Age, lag.bytes.Week = now, lag.time.Value, week
	if r.ReplaysSince != 0 {
		if lag.time.Value > r.Replay.Value {
			r.Replay = lag.time
		}
		lag = groupLag{}
	}
	r.Time.add(lag.time, lag.partialTime)
	r.Bytes.add(lag.bytes, lag.partialTime || lag.partialBytes)
	if lag.period > 0 {
		r.Period = reading[model.Millis]{Value: lag.period, At: now, Week: week}
	}
}

// addReturn completes the lag of a group that has returned after its offsets expired. No poll has measured it since then.
func (r *reader) addReturn(now model.Instant, week int32) {
	lag := groupLag{time: r.Time.Turn, bytes: r.Bytes.Turn}
	if lag.time.Value == 0 {
		return
	}
	waited := lag.time.Value + now.Sub(lag.time.At)
	lag.bytes.Value = model.Saturate[model.Bytes](float64(lag.bytes.Value) * float64(waited) / float64(lag.time.Value))
	lag.time.Value = waited
	r.add(lag, now, week)
}

// forget drops the outdated readings, and reports whether nothing is left to remember.
func (r *reader) forget(week int32) (isEmpty bool) {
	for _, single := range []*reading[model.Millis]{&r.Period, &r.Replay} {
		if single.isOutdated(week) {
			*single = reading[model.Millis]{}
		}
	}
	noTime, noBytes := r.Time.forget(week), r.Bytes.forget(week)
	return noTime && noBytes && r.Replay.Value == 0 && r.ReplaysSince == 0 && r.Standing != readers.Expired
}

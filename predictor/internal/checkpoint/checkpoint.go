// Package checkpoint defines records of the state file. Each package saves and restores its own fields, and treats
// restored values as untrusted.
//
// Package predictor exports these structs as PhaseMemory, WidthMemory, GroupMemory, PartitionMemory and PaceMemory, so
// their field names, field order and JSON tags must not change. Where a name does not say what the field holds, the
// field's comment does.
package checkpoint

import "kafka-retention-exporter/model"

// Timing is what was learned about when a broker runs its retention checks.
type Timing struct {
	Broker model.BrokerID `json:"b"`
	// Period is the time from one retention check to the next.
	Period model.Millis `json:"p"`
	// Votes are the windows within the period in which checks were seen, each as its start and its width.
	Votes [][2]model.Millis `json:"v"`
	// Ahead is the lower and the upper bound on how far the exporter's clock is ahead of the broker's.
	Ahead [2]model.Millis `json:"a,omitzero"`
}

// Errors holds the errors of past forecasts for one class of partitions. Rule, Zone and Kin identify the class.
type Errors struct {
	Rule   uint8  `json:"r"`           // Rule is the retention.Rule under which the forecasts were made.
	Zone   uint8  `json:"z"`           // Zone is the calibration.Horizon: how far ahead the forecasts looked.
	Kin    uint8  `json:"k,omitempty"` // Kin is the number of decimal digits of retention.ms, or 0.
	Labels []byte `json:"l"`           // Labels are the errors, encoded as one byte each.
}

// Group holds the times that decide when a group's offsets expire.
type Group struct {
	Group string `json:"g"`
	// Busy is when the group last had members, or 0 if it was never seen with any.
	Busy model.Instant `json:"b"`
	// Began is when the group was created, or 0 if that was not seen.
	Began model.Instant `json:"n,omitempty"`
	// Expires is the earliest expiry of the group's offsets if its members left now: 0 if unknown, model.Forever if
	// never.
	Expires model.Instant `json:"x,omitempty"`
	// Gone is when the group was found removed with its offsets, or 0 while it exists.
	Gone model.Instant `json:"o,omitempty"`
	// Emptied is when the group was first seen without members after Busy, or 0 if it was not.
	Emptied model.Instant `json:"e,omitempty"`
}

// Partition is what was learned about one log. Timestamps are left out: the broker's time index has them.
type Partition struct {
	Topic     string         `json:"t"`
	Partition int32          `json:"p"`
	ID        model.TopicID  `json:"i"`
	At        model.Instant  `json:"a"` // At is when Start was read.
	Leader    model.BrokerID `json:"l"`
	Epoch     int32          `json:"e"`           // Epoch is the leader epoch.
	Start     model.Offset   `json:"s"`           // Start is the log start offset.
	End       model.Offset   `json:"n"`           // End is the high watermark.
	Base      bool           `json:"b,omitempty"` // Start is known to be the base offset of a segment.
	// LedFrom is the offset from which this leader has rolled segments by the current settings.
	LedFrom model.Offset `json:"f,omitempty"`
	// Most is the largest number of bytes that was appended within one poll interval.
	Most int64 `json:"m,omitempty"`
	// Poll is the poll interval with which Most and Brief were measured.
	Poll model.Millis `json:"o"`
	// Burst holds two upper bounds on the size of a record batch: in offsets, and in bytes.
	Burst [2]int64 `json:"u"`
	// Deprecated: Lack is no longer used.
	Lack [2]int64 `json:"k"`
	// Brief holds the most bytes that were appended within a window, for each of several window lengths.
	Brief []int64 `json:"q,omitempty"`
	// Watched is for how long the log was observed to find the peaks in Brief.
	Watched model.Millis `json:"d,omitempty"`
	// Strides holds five numbers on the learned segment length: the length in offsets, the number of samples, the
	// number of consecutive deletions that spanned several segments, and the errors of the learned and of the
	// configured length in thousandths of a segment.
	Strides []int64 `json:"h,omitempty"`
	// Ends holds earlier high watermarks, each as milliseconds before At and offsets before End.
	Ends [][2]int64 `json:"g,omitempty"`
	// Bytes maps offsets to the bytes appended before them.
	Bytes *model.ByteSketch `json:"c,omitempty"`
	// Arrivals dates records without timestamps. Each entry is an offset and an instant before that offset arrived.
	Arrivals [][2]int64 `json:"v,omitempty"`
	// Rule is the retention.Rule under which Errors were measured.
	Rule uint8 `json:"r,omitempty"`
	// Errors holds the encoded errors of this partition's past forecasts, by how far ahead they looked.
	Errors [][]byte `json:"w,omitempty"`
	// Appends dates the records of a compacted log that a group reads. Each entry is an offset and an instant before
	// that offset was appended.
	Appends [][2]int64 `json:"ap,omitempty"`
	// Horizons are the values of delete.retention.ms, each with the last instant at which it applied.
	Horizons [][2]int64 `json:"dr,omitempty"`
	// Stable is the last stable offset, if it was below End when last read.
	Stable *model.Offset `json:"ls,omitempty"`
	// UsualRate is the bytes per millisecond apart from surges, if retention.bytes applies.
	UsualRate *float64 `json:"ur,omitempty"`
	// PresentRate is the bytes per millisecond since PresentSince, if that is faster than the history predicts.
	PresentRate  float64       `json:"pr,omitempty"`
	PresentSince model.Instant `json:"ps,omitempty"`
}

// Consumer is the saved consumption history of one group on one partition. An age is the milliseconds before the last
// poll, and a distance is the number of offsets below the last committed offset.
type Consumer struct {
	// Trail holds earlier committed offsets, oldest first, each as its age and its distance.
	Trail [][2]int64 `json:"t"`
	// Waits are the latest commit intervals in milliseconds, oldest first.
	Waits []int32 `json:"w,omitempty"`
	// Runs are the latest batch runs, each as the age of its start, its length in milliseconds and its number of
	// advances.
	Runs [][3]int64 `json:"r,omitempty"`
	// Spells are the pauses of a consumer that keeps stopping. Each has the ages of its start and of its end, how far
	// the offset during the pause is below the last committed offset, and how many milliseconds old the record at that
	// offset was when the pause ended.
	Spells [][4]int64 `json:"q,omitempty"`
	// Swings holds the relative variance of the consumption rate and its number of samples, for each window length.
	Swings [][2]float32 `json:"s,omitempty"`
	// Lively is the milliseconds since the consumer last advanced or had no lag.
	Lively model.Millis `json:"l,omitempty"`
	// Regime is the milliseconds since the consumer's current rate began.
	Regime model.Millis `json:"g,omitempty"`
	// Behind is the milliseconds since the consumer last kept up.
	Behind model.Millis `json:"b,omitempty"`
	// Rewound is the milliseconds since the offset moved back. It is nil unless the new rate is still unknown.
	Rewound *model.Millis `json:"d,omitempty"`
	// Advances counts the increases of the committed offset at the current rate.
	Advances int `json:"n,omitempty"`
	// Stalled is set if the consumer has stood still with a lag for too long, and has not resumed reading.
	Stalled bool `json:"x,omitempty"`
	// Near is set if the consumer keeps up: its lag is no more than its commit interval explains.
	Near bool `json:"c,omitempty"`
	// Unmoved is set if the consumer has had the same offset, with a lag, since it was first seen.
	Unmoved bool `json:"u,omitempty"`
	// Left is set if the group was seen without its members since the consumer's last advance.
	Left bool `json:"e,omitempty"`
}

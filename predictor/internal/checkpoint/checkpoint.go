// Package checkpoint defines records of the state file. Each package saves and restores its own fields, and treats
// restored values as untrusted. Package predictor exports these structs: field names and JSON tags must not change.
package checkpoint

import "kafka-retention-exporter/model"

// Timing is when a broker runs its retention checks.
type Timing struct {
	Broker model.BrokerID    `json:"b"`
	Period model.Millis      `json:"p"`
	Votes  [][2]model.Millis `json:"v"`          // start and width of a window within the period
	Ahead  [2]model.Millis   `json:"a,omitzero"` // bounds on how far our clock is ahead of the broker's
}

// Errors holds the encoded forecast errors of one class of partitions.
type Errors struct {
	Rule   uint8  `json:"r"`
	Zone   uint8  `json:"z"`           // horizon bucket
	Kin    uint8  `json:"k,omitempty"` // retention class
	Labels []byte `json:"l"`
}

// Group is what decides when a group's offsets expire.
type Group struct {
	Group string        `json:"g"`
	Busy  model.Instant `json:"b"`           // when it last had members; 0 if never seen
	Began model.Instant `json:"n,omitempty"` // when it was created; 0 if that was not seen
	// Expires is the earliest expiry of its offsets if its members left now: 0 if unknown, model.Forever if never.
	Expires model.Instant `json:"x,omitempty"`
	Gone    model.Instant `json:"o,omitempty"` // when it was found removed with its offsets; 0 while it exists
	Emptied model.Instant `json:"e,omitempty"` // when it was first seen without members after Busy; 0 if it was not
}

// Partition is what was learned about one log. Timestamps are left out: the broker's time index has them.
type Partition struct {
	Topic     string         `json:"t"`
	Partition int32          `json:"p"`
	ID        model.TopicID  `json:"i"`
	At        model.Instant  `json:"a"`
	Leader    model.BrokerID `json:"l"`
	Epoch     int32          `json:"e"`
	Start     model.Offset   `json:"s"`
	End       model.Offset   `json:"n"`
	Base      bool           `json:"b,omitempty"` // Start is known to be a segment base
	LedFrom   model.Offset   `json:"f,omitempty"` // from here on, this leader rolled segments by the current settings
	Most      int64          `json:"m,omitempty"` // peak bytes appended within Poll
	Poll      model.Millis   `json:"o"`
	Burst     [2]int64       `json:"u"` // upper bounds on a batch: offsets, bytes
	// Deprecated: Lack is no longer used.
	Lack [2]int64 `json:"k"`
	// Brief holds the peak bytes per window, for a log that was observed for Watched.
	Brief   []int64      `json:"q,omitempty"`
	Watched model.Millis `json:"d,omitempty"`
	// Strides is the learned segment length: offsets, samples, consecutive multi-segment advances, and the errors of
	// the learned and the configured length in thousandths of a segment.
	Strides  []int64           `json:"h,omitempty"`
	Ends     [][2]int64        `json:"g,omitempty"` // log growth: milliseconds before At, offsets before End
	Bytes    *model.ByteSketch `json:"c,omitempty"`
	Arrivals [][2]int64        `json:"v,omitempty"` // for records without timestamps: offset, instant before it arrived
	Rule     uint8             `json:"r,omitempty"`
	Errors   [][]byte          `json:"w,omitempty"` // encoded forecast errors under Rule, by horizon bucket
	// Appends is like Arrivals, for a compacted log that a group reads.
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

// Consumer is a pair's consumption history. Times are milliseconds before the last poll, and offsets are distances
// below the last committed offset.
type Consumer struct {
	Trail    [][2]int64    `json:"t"`           // offset history: time, offset
	Waits    []int32       `json:"w,omitempty"` // commit intervals
	Runs     [][3]int64    `json:"r,omitempty"` // batch runs: start, duration, advances
	Spells   [][4]int64    `json:"q,omitempty"` // stop-start cycles: stopped, resumed, offset, age of that offset
	Swings   [][2]float32  `json:"s,omitempty"` // rate variance and sample count, by window
	Lively   model.Millis  `json:"l,omitempty"` // last advanced or had no lag
	Regime   model.Millis  `json:"g,omitempty"` // start of the current rate
	Behind   model.Millis  `json:"b,omitempty"` // last kept up
	Rewound  *model.Millis `json:"d,omitempty"`
	Advances int           `json:"n,omitempty"`
	Stalled  bool          `json:"x,omitempty"`
	Near     bool          `json:"c,omitempty"` // keeps up
	Unmoved  bool          `json:"u,omitempty"` // it has had the same offset, with a lag, since it was first seen
	Left     bool          `json:"e,omitempty"` // its group was seen without members since its last advance
}

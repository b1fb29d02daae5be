package statuspage

import (
	"cmp"
	"fmt"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
)

const (
	maxBoxes       = 240 // above this, adjacent segments share a box
	maxSegmentRows = 60  // rows of the segment table
)

// segmentChart draws a log segment by segment.
type segmentChart struct {
	Known     bool
	AtRisk    bool // The next deletion is marked only if the group is forecast to lose records soon.
	Label     string
	Boxes     []box
	Start     xLabel
	Committed xLabel
	Rows      []segmentRow
	More      int // segments omitted from the table
}

// box draws one segment, or several adjacent ones of the same class.
type box struct {
	X, Width float64
	Class    string // next, read, at, unread, or plain if the committed offset is unknown
}

type segmentRow struct {
	From, To, Size   string
	Newest, Deletion string
}

// scale maps offsets to x coordinates.
type scale struct{ from, to model.Offset }

func (s scale) x(o model.Offset) float64 {
	if s.to <= s.from {
		return 0
	}
	return round(chartWidth * float64(min(max(o, s.from), s.to)-s.from) / float64(s.to-s.from))
}

func newSegmentChart(f forecast.Pair, log forecast.Log, now model.Instant, topic *row) segmentChart {
	start, end := log.Marks.Start, log.Marks.HighWatermark
	s := scale{start, end}
	committed, ok := f.Position.Committed().Get()
	if ok {
		s = scale{min(start, committed), max(end, committed)}
	}
	p := segmentChart{Known: true, Start: labelAt(s.x(start), "log start "+human.Int(start))}
	deadline := f.Assess(now).Deadline
	if f.Position.HasExpired() {
		deadline = cmp.Or(f.IfStopped.At, deadline)
	}
	p.AtRisk = topic.isAtRisk() && deadline.Or(model.Forever) != model.Forever
	if ok {
		p.Committed = labelAt(s.x(committed), "committed offset "+human.Int(committed))
	}
	for i := range log.Segments {
		from, to := segmentRange(log, i)
		class := segmentClass(log, i, f.Position.Committed())
		if p.AtRisk && isDeletedNext(log, i) {
			class = "next"
		}
		p.Boxes = append(p.Boxes, box{s.x(from), round(s.x(to) - s.x(from)), class})
		if len(p.Rows) < maxSegmentRows {
			p.Rows = append(p.Rows, newSegmentRow(log, i, now))
		}
	}
	p.More = len(log.Segments) - len(p.Rows)
	p.Boxes = mergeBoxes(p.Boxes)
	p.Label = fmt.Sprintf("%s from offset %s to %s; the committed offset is %s.",
		human.Count(len(log.Segments), "segment"), human.Int(start), human.Int(end), orUnknown(f.Position.Committed(), human.Int))
	return p
}

// segmentRange returns the readable offsets [from, to) of segment i. Its base may be below the log start.
func segmentRange(log forecast.Log, i int) (from, to model.Offset) {
	from = max(log.Marks.Start, log.Segments[i].Base)
	return from, max(from, model.Upper(log.Segments, i, log.Marks.HighWatermark))
}

func isDeletedNext(log forecast.Log, i int) bool {
	return log.Goes != nil && log.Goes[i] != model.Forever && log.Goes[i] == log.Goes[0]
}

func segmentClass(log forecast.Log, i int, offset model.Maybe[model.Offset]) string {
	from, to := segmentRange(log, i)
	committed, known := offset.Get()
	switch {
	case !known:
		return "plain"
	case committed >= to:
		return "read"
	case committed >= from:
		return "at"
	}
	return "unread"
}

func newSegmentRow(log forecast.Log, i int, now model.Instant) segmentRow {
	from, to := segmentRange(log, i)
	seg := log.Segments[i]
	l := segmentRow{From: human.Int(from), To: human.Int(to - 1), Size: "unknown", Newest: "unknown", Deletion: "unknown"}
	if to == from {
		l.To = "empty"
	}
	if log.Sized {
		l.Size = human.Bytes(seg.Size)
	}
	if seg.HasTimestamp {
		l.Newest = formatTime(seg.Largest).Text
	}
	if log.Goes != nil {
		l.Deletion = deletionText(log.Goes[i], now)
	}
	return l
}

func deletionText(at, now model.Instant) string {
	switch {
	case at == model.Forever:
		return "never"
	case at <= now:
		return "at the next retention check"
	}
	return "in " + human.Duration(at.Sub(now))
}

// mergeBoxes joins adjacent boxes of the same class if there are more than maxBoxes.
func mergeBoxes(boxes []box) []box {
	if len(boxes) <= maxBoxes {
		return boxes
	}
	out := boxes[:1:1]
	for _, b := range boxes[1:] {
		if last := &out[len(out)-1]; last.Class == b.Class {
			last.Width = round(b.X + b.Width - last.X)
		} else {
			out = append(out, b)
		}
	}
	return out
}

package statuspage

import (
	"fmt"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/predictor/forecast"
)

// barWidth is the width of the bar's SVG viewBox.
const barWidth = 1000

// bar draws a log as a read and an unread part, split at the committed offset.
type bar struct {
	Known        bool
	Read, Unread int    // widths that sum to barWidth
	Lost         bool   // the committed offset is below the log start
	Label        string // for screen readers
	Start, End   string // offsets
}

func barOf(f forecast.Pair) bar {
	start, s := f.Log.Start.Get()
	end, e := f.Log.End.Get()
	committed, p := f.Position.Committed().Get()
	if !s || !e || !p || start > end {
		return bar{}
	}
	at := min(max(committed, start), end)
	b := bar{Known: true, Lost: committed < start, Start: human.Int(start), End: human.Int(end)}
	if start == end {
		b.Label = "The log is empty."
		b.Read = barWidth
		return b
	}
	b.Read = int(barWidth * float64(at-start) / float64(end-start))
	b.Unread = barWidth - b.Read
	b.Label = fmt.Sprintf("Log from offset %s to %s, committed offset %s: %.0f%% read.",
		b.Start, b.End, human.Int(committed), float64(b.Read)*100/barWidth)
	return b
}

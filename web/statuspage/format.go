package statuspage

import (
	"fmt"
	"math"
	"strings"

	"kafka-retention-exporter/engine/view"
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
)

// displayTime is a time formatted for display. The zero value is unknown.
type displayTime struct {
	Text string // "never" for model.Forever
	ISO  string // for the datetime attribute; may be empty
}

func formatTime(t model.Instant) displayTime {
	if t == model.Forever {
		return displayTime{Text: "never"}
	}
	iso := t.String()
	if len(iso) != len("2006-01-02T15:04:05.000Z") {
		return displayTime{Text: iso} // the year is out of range for datetime
	}
	return displayTime{Text: iso[:10] + " " + iso[11:19] + " UTC", ISO: iso}
}

func formatMaybeTime(m model.Maybe[model.Instant]) displayTime {
	if t, ok := m.Get(); ok {
		return formatTime(t)
	}
	return displayTime{Text: "unknown"}
}

// formatRate formats offsets per second. Low rates are shown per minute or per hour.
func formatRate(rate float64) string {
	switch {
	case rate >= 100:
		return human.Int(int64(math.Round(rate))) + " offsets/s"
	case rate >= 1 || rate == 0:
		return fmt.Sprintf("%.3g offsets/s", rate)
	case rate*60 >= 1:
		return fmt.Sprintf("%.3g offsets/min", rate*60)
	}
	return fmt.Sprintf("%.3g offsets/h", rate*3600)
}

func orUnknown[T any](m model.Maybe[T], text func(T) string) string {
	if v, ok := m.Get(); ok {
		return text(v)
	}
	return "unknown"
}

func limitText[T any](m model.Maybe[T], text func(T) string) string {
	if v, ok := m.Get(); ok {
		return text(v)
	}
	return "unlimited or unknown"
}

func percentText(ratio float64) string { return fmt.Sprintf("%.0f%%", ratio*100) }

// nameText returns a name as the metrics label it, with its invisible characters escaped.
func nameText(name string) string { return human.Escape(view.LabelValue(name)) }

// nameParts splits a name after its first dots and underscores, where browsers would not wrap it otherwise.
func nameParts(name string) (parts []string) {
	name = human.Name(name) // The link to a group whose ID is empty needs a text.
	for range 9 {
		end := strings.IndexAny(name, "._") + 1
		if end == 0 {
			break
		}
		parts, name = append(parts, name[:end]), name[end:]
	}
	return append(parts, name)
}

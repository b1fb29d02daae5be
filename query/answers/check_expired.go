package answers

import (
	"fmt"
	"slices"

	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
)

// ExpiredLoss is a range of offsets that were deleted unread, of a group that has not returned since its offset expired.
type ExpiredLoss struct {
	Group     string       `json:"consumergroup"` // Group is the group's ID.
	Topic     string       `json:"topic"`         // Topic is the topic's name.
	Partition int32        `json:"partition"`     // Partition is the partition's number.
	From      model.Offset `json:"from"`          // From is the first offset of the range.
	To        model.Offset `json:"to"`            // To is the first offset after the range.
	Records   int64        `json:"records"`       // Records counts the offsets that were deleted unread.
	Growing   bool         `json:"growing"`       // Growing is false once the exporter no longer tracks the group.
}

func expiredLosses(losses []losses.Record) (out []ExpiredLoss) {
	for i := range losses {
		if r := &losses[i]; r.Uncounted > 0 {
			a := r.Account()
			out = append(out, ExpiredLoss{r.Group, r.Topic, r.Partition, a.Certain.From, a.Certain.To, a.CertainRecords, a.Growing})
		}
	}
	return out
}

// expiredKind is what the ranges of one line share.
type expiredKind struct {
	group   string
	growing bool
}

func (l ExpiredLoss) kind() expiredKind { return expiredKind{l.Group, l.Growing} }

// writeExpiredLosses writes a line for each of the first rows.
func writeExpiredLosses(p *printer, rows [][]ExpiredLoss, limit int) {
	p.section()
	shown := rows[:min(limit, len(rows))]
	for _, ranges := range shown {
		state := "no longer followed"
		if ranges[0].Growing {
			state = "still growing"
		}
		p.linef("deleted unread after an expiry: %s on %s, %s", ranges[0].Group, rangesText(ranges), state)
	}
	if rest := slices.Concat(rows[len(shown):]...); len(rest) > 0 {
		p.linef("and %s", human.Count(len(rest), "more range"))
	}
}

func rangesText(ranges []ExpiredLoss) string {
	if only := ranges[0]; len(ranges) == 1 {
		return fmt.Sprintf("%s/%d, offsets %s to %s", only.Topic, only.Partition, human.Int(only.From), human.Int(only.To-1))
	}
	topics := human.Names(ranges, "topic", func(l ExpiredLoss) string { return l.Topic })
	records := human.Sum(ranges, func(l ExpiredLoss) int64 { return l.Records })
	return fmt.Sprintf("%s, %s in %s", topics, human.Count(records, "record"), human.Count(len(ranges), "range"))
}

package answers

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/losses"
)

// ExpiredLoss is a range of offsets that were deleted unread, of a group that has not returned since its offset expired.
type ExpiredLoss struct {
	Group     string       `json:"consumergroup"`
	Topic     string       `json:"topic"`
	Partition int32        `json:"partition"`
	From      model.Offset `json:"from"`
	To        model.Offset `json:"to"`
	Records   int64        `json:"records"`
	// Growing is false once the group is no longer followed.
	Growing bool `json:"growing"`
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

// writeExpiredLosses writes a line for each of the first ranges.
func writeExpiredLosses(p *printer, losses []ExpiredLoss, limit int) {
	p.section()
	for _, loss := range losses[:min(limit, len(losses))] {
		state := "no longer followed"
		if loss.Growing {
			state = "still growing"
		}
		p.linef("deleted unread after an expiry: %s on %s/%d, offsets %s to %s, %s",
			loss.Group, loss.Topic, loss.Partition, human.Int(loss.From), human.Int(loss.To-1), state)
	}
	if more := len(losses) - limit; more > 0 {
		p.linef("and %s", human.Count(more, "more range"))
	}
}

package wording_test

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/alertconfig"
	"kafka-retention-exporter/verdict/wording"
)

func TestLossAndTimeLeft(t *testing.T) {
	const now = model.Instant(1_760_000_000_000)
	soon, due, never := model.Known(now.Add(60_000)), model.Known(now), model.Known(model.Forever)
	lost := []verdict.Alert{{Name: verdict.RecordsLost}}
	skipped := []verdict.Alert{{Name: verdict.RecordsLost, Reason: "skipped"}}
	belowLogStart := forecast.Pair{State: model.Known(forecast.Lost)}
	for name, c := range map[string]struct {
		risk           verdict.Risk
		deadline       model.Maybe[model.Instant]
		alerts         []verdict.Alert
		pair           forecast.Pair
		loss, timeLeft string
	}{
		"a predicted loss":             {risk: verdict.Retention, deadline: soon, timeLeft: "1m"},
		"a loss whose alert has ended": {risk: verdict.Retention, deadline: soon, pair: forecast.Pair{Losses: forecast.LossCounts{Lost: 5}}, timeLeft: "1m"},
		"a loss before the first poll": {risk: verdict.Losing, deadline: soon, loss: "records lost", timeLeft: "next loss in 1m"},
		"the next deletion is due":     {risk: verdict.Losing, deadline: due, alerts: lost, loss: "records lost", timeLeft: "next loss at any time"},
		"the group has moved on":       {risk: verdict.Lost, deadline: never, alerts: lost, loss: "records lost"},
		"the offsets expire first":     {risk: verdict.OffsetsExpire, deadline: soon, pair: belowLogStart, loss: "records lost", timeLeft: "next loss in 1m"},
		"a jump without a deletion":    {risk: verdict.Skipped, deadline: never, alerts: skipped, loss: "records may be lost"},
		"a jump after a deletion":      {risk: verdict.Skipped, deadline: never, alerts: skipped, pair: forecast.Pair{Losses: forecast.LossCounts{Lost: 5}}, loss: "records lost"},
		"less than a second":           {risk: verdict.Losing, deadline: model.Known(now.Add(400)), alerts: lost, loss: "records lost", timeLeft: "next loss at any time"},
		"the last ten minutes":         {risk: verdict.Retention, deadline: model.Known(now.Add(599_999)), timeLeft: "9m 59s"},
		"more than ten minutes":        {risk: verdict.Retention, deadline: model.Known(now.Add(1_679_000)), timeLeft: "27m"},
		"a later next loss":            {risk: verdict.Losing, deadline: model.Known(now.Add(1_679_000)), alerts: lost, loss: "records lost", timeLeft: "next loss in 27m"},
		"a large lag":                  {risk: verdict.RetentionUsed, deadline: never, timeLeft: "far behind"},
		"skipped records are kept":     {risk: verdict.Skipped, deadline: never, timeLeft: "no deadline"},
	} {
		v := &verdict.Verdict{To: 1, Severity: alertconfig.Warning, Risk: c.risk, Deadline: c.deadline, Alerts: c.alerts}
		loss := verdict.LossOf(v, func(int) forecast.Pair { return c.pair })
		if left := wording.TimeLeft(v, loss, now); wording.Loss(loss) != c.loss || left != c.timeLeft {
			t.Errorf("%s: %q and %q, want %q and %q", name, wording.Loss(loss), left, c.loss, c.timeLeft)
		}
	}
}

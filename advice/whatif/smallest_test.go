package whatif_test

import (
	"strings"
	"testing"

	"kafka-retention-exporter/advice/whatif"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/forecast"
	"kafka-retention-exporter/query/answers"
)

func TestWhatIfNamesWhatDecidesTheSmallestRetention(t *testing.T) {
	const lag = (18*60 + 25) * second
	for name, c := range map[string]struct {
		rate   float64
		tiered bool
		want   string
	}{
		"a stopped group": {0, false, "retention.ms=88105000 (about 1d)|That is more than 2 x the largest lag (18m 25s, g):|" +
			"retention.ms covers the backlog of g, and adds 1 day because that group has stopped or was not seen to read."},
		"a very slow group": {0.0001, false, "retention.ms=88105000 |retention.ms covers the backlog of g, and adds 1 day because that group takes longer to read it."},
		"a slow group":      {0.01, false, "retention.ms=6705000 |retention.ms covers the backlog of g until that group has read it"},
		"a fast group":      {100, false, "at 2 x the largest lag (18m 25s, g): retention.ms=2210000 |That leaves no time for an outage."},
		"a local limit":     {100, true, "retention.ms=7200000 |retention.ms is the topic's local limit"},
	} {
		t.Run(name, func(t *testing.T) {
			r := reader("g", 950, lag)
			r.Rate = model.Known(c.rate)
			l := hourly(r)
			if c.tiered {
				l.Settings.Tiered, l.Settings.LocalRetentionMs, l.Settings.LocalRetentionBytes = true, 2*hour, model.SameAsTotal
			}
			outcome := whatif.WhatIf(propose(t, "retention.ms=1000"), []forecast.Log{l}, noon)
			var text strings.Builder
			if err := answers.NewWhatIf([]whatif.Outcome{outcome}, 2, false).Summary(&text, noon); err != nil {
				t.Fatal(err)
			}
			for want := range strings.SplitSeq(c.want, "|") {
				if !strings.Contains(text.String(), want) {
					t.Errorf("%q is not in:\n%s", want, &text)
				}
			}
		})
	}
}

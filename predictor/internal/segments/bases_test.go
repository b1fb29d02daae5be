package segments

import (
	"testing"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/predictor/internal/curve"
)

// The time curve drops points. Using an older one for a segment's first timestamp would roll the
// segment too early.
func TestFirstTimestampOutlivesTimeCurve(t *testing.T) {
	const base, begins = 1000, 50_000
	curveOf := func(known ...model.OffsetAndTimestamp) *curve.TimeCurve {
		c := &curve.TimeCurve{}
		for _, r := range known {
			c.LearnOldest(r)
		}
		return c
	}
	below := model.OffsetAndTimestamp{Offset: 900, Timestamp: 40_000, Found: true}
	lookedUp := roll{threshold: begins - 1, offset: base, timestamp: begins}
	for name, c := range map[string]struct {
		times *curve.TimeCurve
		bases Bases
		want  model.Instant
	}{
		"in the time curve":               {curveOf(below, model.OffsetAndTimestamp{Offset: base, Timestamp: begins, Found: true}), Bases{}, begins},
		"only in a lookup result":         {curveOf(below), Bases{rolls: []roll{lookedUp}}, begins},
		"lookup result of another offset": {curveOf(below), Bases{rolls: []roll{{1, base - 1, 2}}}, below.Timestamp},
		"deleted oldest record":           {curveOf(), Bases{oldest: model.OffsetAndTimestamp{Offset: base, Timestamp: begins, Found: true}}, begins},
	} {
		t.Run(name, func(t *testing.T) {
			if got, ok := c.bases.FirstTimestamp(c.times, base); !ok || got != c.want {
				t.Errorf("first timestamp is %d (known %t), want %d", got, ok, c.want)
			}
		})
	}
}

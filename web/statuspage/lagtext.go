package statuspage

import (
	"kafka-retention-exporter/internal/human"
	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
	"kafka-retention-exporter/verdict/wording"
)

// lagText is the cell "Behind by".
type lagText struct {
	Age, Margin string
	Trend       string
	Graph       lagGraph // zero unless the row is behind and has a history
}

// lagText formats the lag of a group or a topic. The graph of a group is that of the topic on which it is furthest behind.
func (s scene) lagText(r *row) lagText {
	text := ageOf(r.lag)
	if r.lag.IsBehind(s.poll) {
		series := s.lags.Of(r.Group, r.lagTopic)
		text.Trend, text.Graph = wording.Trend(r.lag.Trend), newLagGraph(series, s.now, s.poll)
	}
	return text
}

// ageOf formats an age with its precision.
func ageOf(l verdict.Lag) (text lagText) {
	age, known := l.BehindBy().Get()
	switch {
	case l.IsUpperBound() && !l.Partial:
		return lagText{Age: "under " + roundedUp(l.Age.Or(0)+l.Margin)}
	case !known:
		return lagText{Age: "unknown"}
	case l.Partial:
		return lagText{Age: "≥ " + ageText(age)}
	case age > 24*hour && l.Margin < hour: // Such an age is shown in whole hours.
	case l.Margin > 0:
		text.Margin = "± " + roundedUp(l.Margin)
	}
	text.Age = ageText(age)
	return text
}

const (
	second = model.Millis(1000)
	minute = 60 * second
	hour   = 60 * minute
)

// ageText rounds an age to seconds, and to minutes from ten minutes on.
func ageText(age model.Millis) string {
	unit := second
	if age >= 10*minute {
		unit = minute
	}
	return human.Duration((age + unit/2) / unit * unit)
}

// preciseAgeText is ageText with minutes even beyond a day, so that a small change of a large lag shows.
func preciseAgeText(age model.Millis) string {
	if minutes := (age + minute/2) % hour / minute * minute; age > 24*hour && minutes > 0 {
		return ageText(age) + " " + human.Duration(minutes)
	}
	return ageText(age)
}

// roundedUp formats a bound in a single unit.
func roundedUp(bound model.Millis) string {
	unit := second
	for _, larger := range []model.Millis{minute, hour, 24 * hour} {
		if bound >= larger {
			unit = larger
		}
	}
	return human.Duration((bound + unit - 1) / unit * unit)
}

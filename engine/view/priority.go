package view

import (
	"slices"

	"kafka-retention-exporter/model"
	"kafka-retention-exporter/verdict"
)

// A priority is the rank of a severity, from 0 to 3, plus less than three steps for the deadline and the lag.
const (
	priorityStep = 0.1
	visitorRank  = 0.5 // A visitor comes after the other groups with an alert.
	// setApartPenalty is above any priority, so that the rows of a group that is set apart are negative.
	setApartPenalty = 4
	// longestMillis is about 300 years. It exceeds any lag, and the Unix time of any deadline that matters.
	longestMillis = 1e13
)

// Priority is higher the sooner a row needs a person. It orders by severity, and then by deadline, with an unknown one
// after every time. A fresh loss only comes first among rows without a time, because a person can only save the records
// that are still there. Rows without an alert or a time go by their backlog, which is a result of [verdict.Lag.Backlog].
//
// The result depends neither on the clock nor on other rows, so those of different exporters can be compared.
func (r TopicRow) Priority(backlog model.Millis) float64 {
	rank := float64(r.SeverityRank())
	if r.Severity != "" && verdict.IsOfVisitor(r.Verdict) {
		rank = visitorRank
	}
	if r.FreshLoss {
		backlog = longestMillis
	} else if r.Severity != "" {
		backlog = 0
	}
	switch deadline, known := r.Deadline.Get(); {
	case !known:
		return rank + priorityStep*(1+fractionOf(backlog))
	case deadline != model.Forever:
		return rank + priorityStep*(3-fractionOf(deadline))
	}
	return rank + priorityStep*fractionOf(backlog)
}

// fractionOf maps a duration or a time to a number between 0 and 1, in the same order.
func fractionOf[T model.Millis | model.Instant](millis T) float64 {
	return float64(min(max(millis, 0), longestMillis-1)) / longestMillis
}

// Priorities returns the priority of each row of one group. The highest is that of the group on the status page, which
// goes by the group's worst lag on any topic.
func Priorities(group []TopicRow) []float64 {
	priorities := make([]float64, len(group))
	var worst verdict.Lag
	for i, r := range group {
		lag := verdict.LagOf(r.Verdict)
		worst.Add(lag)
		priorities[i] = r.Priority(lag.Backlog())
	}
	first := slices.Index(priorities, slices.Max(priorities))
	ofGroup := group[first].Priority(worst.Backlog())
	priorities[first] = ofGroup

	var penalty float64
	if IsSetApart(group) {
		penalty = setApartPenalty
	}
	for i := range priorities {
		priorities[i] = min(priorities[i], ofGroup) - penalty
	}
	return priorities
}

// Package score measures the recall and precision of alert rules against the losses that happened.
// It works on times and intervals only, without Prometheus or Kafka.
//
//	alarms := score.Alarms{pair: score.Spans(firingTimes, step)}
//	figures := score.Of(run, alarms, terms)
//
// An episode is a pair (a group on a partition) that loses records, up to its first loss. Losses
// after unforeseeable events, such as DeleteRecords or a topic deletion, are excluded. An episode is
// recalled if an alert is firing at some time between 2*Horizon and Notice before the loss.
//
// A firing is an interval in which any alert of a rule set fires for a pair. It is:
//
//   - right if the first loss follows within 2*Horizon of its start;
//   - early if the loss follows later;
//   - false if no loss follows;
//   - open if the end of the run or an unforeseeable event hides the outcome;
//   - after if it starts after the first loss.
//
// Precision is right / (right + early + false). Flaps are an episode's firings beyond the first.
// The lead is the time from the start of the recalling firing to the loss.
//
// Runs use compressed time. Terms and leads are given at scale 1, which is a retention of one day.
package score

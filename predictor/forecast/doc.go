// Package forecast holds the predictor's results, and computes them from the logs and the readers without changing either.
//
// The [Report] of a poll lists each [Reader], which is one group on one topic. A reader has a [Pair] for each partition, and each
// part of that answers one question. A value that cannot be computed is an unknown model.Maybe. A day after Kafka has dropped a
// group, its pairs leave the report unless it is required, and Report.Remembered has its offsets.
//
// Nothing outside the predictor changes a result. A method gives a variant of it instead, such as [Pair.WithoutStale] or
// [Pair.IfSurgeLasts]. Other methods draw the conclusions that several outputs share: [Pair.HasStopped] says whether a group has
// stopped, and [Pair.FirstLoss] and [Pair.LossIfStopped] give the time left that alerts and pages show.
//
// A report also sums up each reader that keeps up as a [Calm], so that a poll unpacks few of its forecasts.
//
// The predictor's [Maker] computes a report, or with [Maker.Under] the forecasts for a topic under other retention limits. A report stores its
// forecasts as rows of bytes, so a new field also needs a line in coders.go.
package forecast

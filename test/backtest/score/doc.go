// Package score compares the exporter's forecasts, an oracle and the baseline rules with true
// outcomes. These estimators ([Player]) all see the same polls. A [Scorer] takes one track at a
// time and keeps a bounded sample of each family.
//
// The deletion time is when retention deletes the record at the committed offset, which is the loss time if the group
// stopped now. A floor is a lower bound on the deletion time, and it is late if the deletion comes first.
//
// # Scoring rules
//
//   - An episode contributes at most 8 evenly spaced forecasts to a figure, because adjacent polls are correlated.
//     Confidence limits are bootstrapped over episodes.
//   - Times are fractions of the retention R. If R is a day, Near, Mid and Far are 0.5-2, 4-8 and 16-30 hours before
//     the outcome.
//   - Relative errors are divided by the true time left and capped at 9.99, which is also the error of forecasting
//     no loss.
//   - Absolute errors are in intervals of the retention check. Not knowing the timing of the checks costs a quarter
//     of an interval on average.
//   - Errors are not scored across an unpredictable event. Loss times are not scored across the onset of a consumer
//     fault either.
//   - A missing forecast has no error; availability is reported separately. A missing forecast counts as a
//     probability of 0.5 in Brier scores, and as an unbounded prediction interval.
//   - Compacted topics, and tiered topics with retention.bytes, are scored on floor, state and lost count only.
//
// # Probabilities
//
// P(T <= h) is interpolated through (now, 0), (earliest, 0.05), (loss, 0.5), (latest, 0.95) and
// (2*latest-loss, 1), and is constant after the last finite point. Estimators without a prediction
// interval give 0 or 1.
package score

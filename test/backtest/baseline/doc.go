// Package baseline implements common lag alerts and estimates for comparison with the predictor.
// Each rule takes polls in order and returns a loss time, a page, or both. Windows are fractions of
// the retention R, chosen to match their usual lengths when R is one day.
//
// Rules based on record age return nothing unless retention.ms is set.
package baseline

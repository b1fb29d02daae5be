// Package forecast holds the predictor's results: the [Report] of a poll, with a [Forecast] for each pair and an
// [Outlook] for each partition. The verdict and the outputs read them without importing the code that computes them.
package forecast

// Package curve keeps a bounded history of a partition across polls. [TimeCurve] relates its
// offsets to timestamps, [ByteCurve] relates them to bytes, and [Growth] tracks the rate of a counter.
package curve

// Package kinds creates a group of each kind on a real broker (classic, consumer, streams, share,
// and without members) and leaves it at a chosen offset.
package kinds

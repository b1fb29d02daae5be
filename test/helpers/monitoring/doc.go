// Package monitoring runs Debian's prometheus and prometheus-alertmanager on loopback for tests and
// examples/stack, and receives their notifications. It uses the shipped example configurations,
// changing only addresses and intervals.
package monitoring

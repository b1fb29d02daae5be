// Package commits tests commit times, offset expiry and offset history on real brokers, with and
// without reading __consumer_offsets.
package commits

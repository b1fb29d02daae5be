// Package pairs tests that the alert rules, check, whatif, the JSON API and the status page agree on every kind of pair.
package pairs

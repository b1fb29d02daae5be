// Package soak runs the exporter for a virtual week with topic and group churn. Its memory must
// depend on the current cluster, not on everything it has seen.
package soak

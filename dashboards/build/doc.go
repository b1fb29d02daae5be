// Command build generates the Grafana dashboards. Run "go run ." in this directory and commit the
// result. It is a separate module because the Grafana SDK is slow to compile.
//
// Queries follow these conventions:
//   - Exporter replicas are merged per kafka_cluster, with min for timestamps and time left, and max otherwise.
//   - Timestamps are never summed or averaged: one +Inf (no loss predicted) would hide the rest.
//   - An absent series is unknown and never becomes a healthy-looking number or a color.
//   - A function that appends an operator to an expression puts that expression in parentheses, unless the operator is "or".
//   - Open rows use only series that the default flags serve. Other panels are in collapsed rows.
//   - Histograms are read in both forms, native and classic.
//   - +Inf is mapped to text in tables and stats, and dropped from charts, where it would break the axis.
package main

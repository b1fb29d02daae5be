// Command demo runs the exporter on a simulated cluster: go run ./examples/demo
//
// The cluster (examples/world) has one minute of retention, six-second segments and a retention
// check every two seconds. One group keeps up, one is too slow, one catches up, one stops during the demo, and one
// is already stuck and loses records in the first minute. This repeats until Ctrl-C or --duration.
//
// The table comes from /api/v1/forecasts. Each loss is compared with the forecast from 30 seconds
// earlier. While a group is below the log start, the demo also shows the dry run of the command recover for it.
// On a second topic, someone raises the retention for a group that then catches up. The demo shows the dry run of rollback for that.
//
// The groups belong to the owners finance and data. /report?owner=finance has a group that seems dead after an hour, and
// /report?owner=data a topic that nobody reads.
//
// With --protect there are two groups. One stalls for longer than the retention and loses nothing, because protect
// raises the retention until it has caught up.
package main

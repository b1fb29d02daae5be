// Package plan works out the steps after which a group reads every unread record that is still in the log: the raises of the
// retention, the offsets, and the answer about the start. It takes the forecasts, the disks, and an [Asked] from the alerts of each
// topic. Package unread says which records a group may need, so no guess that keeps the pager quiet shortens a plan. It has no
// clock and does no I/O.
package plan

// Package command gets the answers of check, whatif, plan and recover from a cluster ([Look]) or a running
// exporter ([Ask]). It parses no flags, prints nothing and changes nothing.
//
// Look polls once a second: at least three times, because rates need several samples, and up to six
// times while a group's consumption rate is unknown. Only a running exporter knows what takes
// longer to learn, such as the timing of retention checks, batch schedules and the largest lag of
// recent days.
package command

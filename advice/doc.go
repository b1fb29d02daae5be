// Package advice judges topic configs, and not single incidents. It takes a snapshot, the forecasts and the verdicts, has no
// clock and does no I/O. Its answers decide the exit codes of check, whatif and plan, and whether protect may undo a raise.
//
// The root has what its packages share: a [Topic] with its partitions, a config [Change], and one pair's [Risk].
//
//	findings    what is odd about a topic's configs, files and timestamps
//	capacity    the outage that a group survives, a topic's disk space, and the limits that it needs
//	whatif      what a change deletes
//	lowering    whether a retention may be lowered
//	raised      the retentions that a person has raised
//	habits      how each topic was written and read in the last weeks
//	readers     whether those habits fit some limits
//	visibility  which groups and partitions the exporter cannot see
package advice

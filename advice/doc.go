// Package advice judges topic configs, and not single incidents. It takes a snapshot, the forecasts and the verdicts,
// and gives the topic findings, the disk forecast and the calculations of check, whatif and plan. Package lowering
// decides whether a retention may be lowered, and package raised follows those that a person has raised.
// Advice has no clock, does no I/O, and only suggests changes. Package query/answers renders its results.
//
// # Check
//
// [Risks] lists the pairs that have lost records or will within a horizon.
//
// [Findings] lists configs and states that make retention behave unexpectedly. Each has evidence, a
// consequence and alternative fixes. A fix that deletes records which the present config keeps names
// them in a comment. A finding whose inputs are missing is not reported, so its
// absence proves nothing.
//
//	inert_retention      retention is set, but the cleanup policy does not delete
//	outlives_retention   long segments keep records for three times retention.ms or more
//	future_stamp         a future timestamp blocks time retention
//	brokers_disagree     replicas apply different broker defaults
//	broker_default       retention.ms is not set on the topic
//	retention_short      retention is less than twice a lag that is no part of an incident
//	bytes_exceed_volume  the size limit of all replicas on a broker exceeds its disks
//	active_exceeds_cap   the active segment is or will be larger than retention.bytes
//	old_stamps           records arrive with timestamps older than half of retention.ms
//	replica_ahead        a follower has deleted records that its leader still serves
//	not_applied          a broker ignores the topic's config or has stopped deleting
//	uncovered            no known group reads the topic
//	broker_unverified    a broker may not follow Apache Kafka's retention rules
//	files_disagree       the leader's files do not match its responses
//
// # What-if
//
// [WhatIf] applies model.Decide with a proposed config to the estimated segments, and compares the
// result with the committed offsets. segment.bytes and segment.ms affect only future rolls. The
// estimate is exact for segments rolled by time once the [Cutoffs] have been looked up. It can be
// one segment off if they roll by size and batch sizes vary. For groups that survive the next
// retention check, WhatIf also looks for later losses and for compaction of unread records.
//
// # Plan
//
// [Plan] computes each replica's steady size (see package disks). A volume fills up if its logs, each
// growing to that size, need more than the free space. That counts as a risk only within Need.Within.
package advice

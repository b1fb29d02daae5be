// Package findings lists the configs, files and timestamps that make retention behave unexpectedly.
// Each finding has evidence, a consequence and alternative fixes. A fix that deletes records which the present config keeps names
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
package findings

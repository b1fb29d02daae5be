// Package player plays a story through the engine in virtual time, at the default timings: a poll every 30 s, a
// retention check every 5 minutes, and retentions of days. The cluster is that of test/helpers/sim.
//
// A line that starts with # is a comment, and one that starts with > is expected output. Every other line is a command.
// Commands without a time describe the cluster, which then runs for ten days before time 0. The others begin with
// their time, such as 2d6h, and must be in order. The exporter starts at time 0 unless a command starts it later.
//
//	topic NAME [KEY=VALUE...]     creates or changes a topic: partitions, rate (records a second on each partition,
//	                              1 by default), retention.ms (7d), retention.bytes, segment.ms (7d), segment.bytes (1GiB),
//	                              cleanup.policy (delete), delete.retention.ms (1d; with it, a new topic is compacted), delay (the age of a
//	                              timestamp on arrival), ahead (how fast the producer's clock is) and quiet (the partition that gets
//	                              no records). With transactional, a marker follows each batch, or N with transactional=N.
//	                              A record has 500 bytes, or those of size. With segment.jitter.ms, each replica has its own segments.
//	                              The value default removes the override of a retention, segment or cleanup config
//	defaults KEY=VALUE...         sets the brokers' defaults of retention.ms, retention.bytes, segment.ms, segment.bytes
//	                              and cleanup.policy
//	delete-topic TOPIC            deletes a topic, and ends its consumers
//	failover TOPIC                makes its followers lead
//	reassign TOPIC                copies it to new replicas, which then lead
//	notice GROUP[/TOPIC]          makes it find the partitions that were added since it began
//	recreate TOPIC                deletes a topic and creates it again
//	purge TOPIC                   deletes all but its newest records, as DeleteRecords does
//	purge-read GROUP N [EVERY]    deletes what a group has read but for N records, once or at that interval
//	offsets.retention DURATION    sets offsets.retention.minutes (7d)
//	group NAME TOPIC [OPTION...]  adds a consumer that keeps up. With latest, that is its auto.offset.reset; with assign,
//	                              it does not join its group; with lazy, it commits only just after a record that it has read;
//	                              with kip848, its offsets expire one by one; with only=N, it reads just that partition;
//	                              with noepoch, its commits have no leader epoch; with none, it stops when it is out of range;
//	                              with java, its commits after a reset have no leader epoch until it has read a record;
//	                              with checkpoint, it does not join, and starts from offsets of its own;
//	                              with by_duration=D, that is its auto.offset.reset; with silent, it is lazy even after a
//	                              reset; with kafkajs, it is lazy, and commits -1 when it is out of range;
//	                              with beyond=N, it is stopped, and has offsets that are N beyond the log ends;
//	                              with members=N, that many members share the partitions (by default each has its own)
//	external GROUP spark|file     makes it store its offsets in a Spark checkpoint, or in a file that becomes stale
//	produce TOPIC PARTITION N     appends N records
//	pulses TOPIC RATE FOR RATE FOR  makes its rate alternate between the two, each for that long
//	hot TOPIC PARTITION RATE      gives a partition that many more records a second
//	read GROUP[/TOPIC] RATE       makes it read that many records a second; with 0 it stays a member without committing
//	stop GROUP[/TOPIC]            makes it leave the group
//	commit GROUP[/TOPIC] EVERY    sets the time between its commits (10s)
//	commit-all GROUP[/TOPIC]      makes it commit once on the partitions where it has no offset
//	turns GROUP[/TOPIC] DURATION  makes it read one partition at a time, each for that long
//	pause GROUP[/TOPIC] PARTITION makes it stop reading a partition
//	batch GROUP[/TOPIC] EVERY [N] starts it now and at that interval; a run reads all there is, or N records in 10 s
//	crash GROUP[/TOPIC] EVERY     makes it join, read a little and die, at irregular times with that mean
//	fits GROUP[/TOPIC] RATE FOR RATE FOR  makes it alternate between reading at the two rates; the rate stop makes it leave
//	replay GROUP[/TOPIC]          stops it and resets it to the log start
//	shift GROUP[/TOPIC] N         stops it and moves its offsets by N, as an operator does
//	delete GROUP[/TOPIC]          deletes its committed offsets
//	retire GROUP[/TOPIC]          marks it, for the judge, as needing no more records, and changes nothing in the cluster
//	rewind GROUP[/TOPIC]          stops it and resets it to the offsets of the rewind in its plan
//	recover GROUP [FLAG...]       begins recover --execute, which waits for polls; it takes --rewind, --ignore-disk and
//	                              --auto-offset-reset=VALUE
//	rollback ARGUMENT...          begins rollback --execute with a group, --topic=NAME or --all; it takes --accept-loss=GROUP
//	rollback-dry ARGUMENT...      prints what rollback says without --execute
//	hide GROUP...                 makes the exporter's filters exclude these groups
//	fail CALL AFTER [TIMES]       makes a call of recover fail after that many more have succeeded, so often or for good:
//	                              ClusterID, Limits, Alter, Members, Commits, Pending, Logs or Commit
//	deny-raises                   takes from recover the ACL to change configs
//	undo-raises DELAY             undoes each raise of recover after that time, if it still runs
//	time-out-commit DELAY         makes the next commit of recover time out, and take effect after that time
//	purge-after-poll TOPIC        purges it just after the next poll during which recover runs
//	steps GROUP                   prints the steps of its status page
//	history GROUP                 prints its history
//	reset GROUP[/TOPIC]           stops it and moves the offsets that are below the log start to there
//	restore GROUP HOW             makes a job with a checkpoint start next "with earliest" or "without state"
//	backfill                      prints the account of each loss
//	overrides YAML                sets the content of the overrides file
//	policy YAML                   makes the exporter run protect from its next start, with this list of rules
//	deny GROUP...                 takes from protect the ACL to commit for these groups
//	status                        prints whether protect covers the groups that it names
//	exporter start|stop|restart   with its state file, unless "without state" follows
//	poll DURATION                 sets the poll interval, before time 0
//	large                         makes the exporter defer lookups, as it does above 200 partitions
//	sidecar                       makes the exporter read the segment files of the first broker
//	disks                         makes the brokers report their free disk space; each has 100 GiB
//	served                        prints the alerts that Prometheus gets, in place of those of each topic
//	delivered                     also prints what reaches a person, after the rules' waits and holds and the inhibitions
//	cap N                         sets the number of loss records above which they are merged (2,000)
//	unreadable WHAT               makes the polls fail to read: cluster, sizes, topic NAME, group NAME, or nothing
//	check [WITHIN]                prints the exit code and the last line of check
//	report [NAME=VALUE...]        prints the report on the last week, with filters such as owner=payments
//	plan [KEY=VALUE...]           prints the lines of plan that follow its tables
//	outage DURATION               prints plan --outage
//	whatif TOPIC KEY=VALUE        prints the exit code, the losing groups and the notes of whatif; --accept-loss=GROUP may follow
//	whatif-text TOPIC ARGUMENT... prints the whole answer of whatif, for the arguments of [Story.WhatIf]
//	file NAME [LINE]              appends a line to a file, with leading dots for spaces, or else empties the file
//	whatif-file NAME [FLAG...]    prints the exit code and the last line of whatif --from-file; it takes --before-file=NAME,
//	                              --outage and the two acceptances
//	end                           ends the story
//
// Each expected line has the time of a poll and what changed: an alert with its time left and message, a problem or a
// config change of protect, or the notice of a raise. When a message changes, "-" marks the start of the sentences that
// are gone and "+" the new ones. Lines with "Kafka:" are what truly happened in the cluster.
package player
